using Compat.Brokers.Clients;
using Compat.Brokers.Handlers;
using Compat.Brokers.Peers;
using Compat.Brokers.Sharing;
using Compat.Brokers.Views;
using Compat.Client.Peers;

namespace Compat.Brokers.Hosting.Modules;

/// <summary>The read model. It has its own connections to other brokers, so that its short deadlines never close one that carries writes.</summary>
internal sealed class ViewModule
{
    private readonly BrokerChannels _leaders;
    private readonly PeerClient _coordinators;
    private readonly ForeignShareOffsets _foreignShares;

    public ViewModule(
        NodeContext node,
        PeerDirectory peers,
        MetadataModule metadata,
        ReplicationModule replication,
        RequestModule requests,
        CoordinationModule coordination,
        SharingModule sharing)
    {
        // A scrape must not wait behind a slow request to a coordinator.
        _leaders = new BrokerChannels(node.Peers, metadata.AddressOfBroker);
        _coordinators = new PeerClient(peers);
        _foreignShares = new ForeignShareOffsets(peers, node.Time);
        var ends = new LogEnds(requests.Lookup, _leaders, BrokerView.LeaderTimeout);
        var sources = new ClientSources(node.NodeId, requests.Lookup, coordination.Groups, node.Settings, node.Time);
        Clients = new ConnectedClients(sources);
        coordination.Observe(node.NodeId, new CoordinatedClients(Clients, sources));
        var local = new LocalSources(
            node.NodeId,
            coordination.Groups,
            coordination.Transactions,
            sharing.Partitions,
            groupId => coordination.GroupConfigs.Of(groupId),
            group => new DescribeShareGroupOffsetsHandler(coordination.Groups, () => metadata.Image, ends).DescribeAsync(group, withLag: true),
            () => PeerApis.DescribeClients(Clients.Connections));
        View = new BrokerView(metadata.Loader, replication.Partitions, local, _coordinators, _foreignShares, ends, node.Time);
    }

    public BrokerView View { get; }

    public ConnectedClients Clients { get; }

    public async Task StopAsync()
    {
        await _leaders.DisposeAsync();
        await _coordinators.DisposeAsync();
        await _foreignShares.DisposeAsync();
    }
}
