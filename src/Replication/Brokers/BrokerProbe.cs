using Compat.Client.Peers;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire.Messages;

namespace Compat.Replication.Brokers;

/// <summary>
/// Probes the brokers that a new controller only assumes to be alive. Live ones send it a heartbeat at once; where nothing
/// listens the process is gone, perhaps with the former controller, and its leaderships need not wait for its session to end.
/// </summary>
/// <param name="controller">This node's controller, which is told which brokers were not found.</param>
/// <param name="peers">The other nodes.</param>
/// <param name="listenerName">inter.broker.listener.name: the listener that brokers have for other nodes.</param>
public sealed class BrokerProbe(QuorumController controller, IPeers peers, string listenerName)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>Looks for all brokers but this node's own that are not fenced. Completes when each is found or was given up.</summary>
    public Task RunAsync(MetadataImage image) => Task.WhenAll(image.Cluster.Brokers.Values
        .Where(broker => !broker.Fenced && broker.Id != controller.NodeId)
        .Select(ProbeAsync));

    private async Task ProbeAsync(BrokerRegistration broker)
    {
        if (broker.Endpoint(listenerName) is not { } endpoint)
        {
            return;
        }
        await using IPeerConnection connection = peers.Open(endpoint);
        using PeerAnswer<ApiVersionsResponse> answer = await connection.SendAsync(
            PeerRequest.Of(new ApiVersionsRequest { ClientSoftwareName = "compat", ClientSoftwareVersion = "1" }, Timeout)).ConfigureAwait(false);
        if (answer.Failure == PeerFailure.Unreachable)
        {
            await controller.BrokerNotFoundAsync(broker.Id, broker.Epoch).ConfigureAwait(false);
        }
    }
}
