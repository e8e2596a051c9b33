using Compat.Brokers.Clients;
using Compat.Brokers.Cluster;
using Compat.Brokers.Configuration;
using Compat.Brokers.Producing;
using Compat.Client.Peers;
using Compat.Coordination;
using Compat.Coordination.Connections;
using Compat.Coordination.Groups;
using Compat.Coordination.Logs;
using Compat.Coordination.Runtime;
using Compat.Coordination.Shares;
using Compat.Coordination.Transactions;
using Compat.Coordination.Transactions.Migration;
using Compat.Replication.Brokers;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Replication.Recovery;
using Compat.Wire;

namespace Compat.Brokers.Hosting.Modules;

/// <summary>The group, transaction and share coordinators, with their connections to other brokers.</summary>
internal sealed class CoordinationModule
{
    private readonly BrokerChannels _markers;
    private readonly BrokerChannels _participation;
    private readonly BrokerChannels _shareStates;
    private readonly BrokerChannels _logs;

    // Offset requests must not queue behind questions about transactions, which can wait for their log.
    private readonly BrokerChannels _offsetLogs;
    private readonly ProcessConnections _connections;
    private CoordinatedClients? _clients;

    public CoordinationModule(
        NodeContext node,
        StorageModule storage,
        MetadataModule metadata,
        BrokerLifecycle lifecycle,
        RunRecorder run,
        PartitionLookup lookup,
        PartitionRegistry replicas,
        ShareLeaderNotifier notifyShareLeaders)
    {
        BrokerOptions options = node.Options;
        BrokerConfig config = node.Config;
        _connections = options.Connections ?? new ProcessConnections();
        ProducerIds = ProducerIdManager.Of(metadata.Channel, node.NodeId, () => lifecycle.BrokerEpoch);
        var shares = new ShareCoordinatorConfig(config.Read);
        var topics = new AutoTopicOptions
        {
            Partitions = config.Values.IsSet("num.partitions") ? config.Topics.DefaultPartitions : null,
            ReplicationFactor = config.Values.IsSet("default.replication.factor") ? config.Topics.DefaultReplicationFactor : null,
            Voters = config.Quorum.Voters.Count,
            InternalTopics = [config.Groups.DescribeTopic(), config.Transactions.DescribeTopic(), shares.DescribeTopic(), SchemasTopic.Describe(config.Groups.OffsetsTopicReplicationFactor)],
        };
        GroupConfigs = new GroupConfigs(() => node.Settings.Current, () => metadata.Image);
        TopicCreator = new AutoTopicCreator(metadata.Channel, metadata.Loader, topics, node.Time, node.Logger<AutoTopicCreator>());
        Shares = new ShareCoordinator(
            shares,
            metadata.Loader,
            (partition, offset) => PruneShareState(lookup, partition, offset),
            node.Time,
            options.CreateRandom(),
            node.Logger<ShareCoordinator>());
        _shareStates = new BrokerChannels(node.Peers, metadata.AddressOfBroker);
        ShareStates = new ShareStates(node.NodeId, Shares, TopicCreator, _shareStates, config.Brokers.RequestTimeout, node.Time);
        _logs = new BrokerChannels(node.Peers, metadata.AddressOfBroker);
        var logs = new ClusterLogs(node.NodeId, replicas, metadata.Loader, _logs, node.Time);
        _offsetLogs = new BrokerChannels(node.Peers, metadata.AddressOfBroker);
        Groups = new GroupCoordinator(
            config.Groups,
            metadata.Loader,
            ShareStates,
            options.GroupTime ?? node.Time,
            options.CreateRandom(),
            node.Logger<GroupCoordinator>(),
            GroupConfigs.Of)
        {
            NotifyShareLeaders = notifyShareLeaders,
            Connections = (_connections, node.Time),
            Logs = options.Repairs.HasFlag(Repairs.Offsets) ? new ClusterLogs(node.NodeId, replicas, metadata.Loader, _offsetLogs, node.Time) : null,
        };
        RepairSchedules.Add(new RepairSchedule(Groups.Topic, Groups.RepairOffsetsAsync, node.Time, node.Logger<GroupCoordinator>()));
        _markers = new BrokerChannels(node.Peers, metadata.AddressOfBroker);
        _participation = new BrokerChannels(node.Peers, metadata.AddressOfBroker);
        Endings = new TransactionEndings(lookup, () => Coordinators!, config.Brokers.RequestTimeout);
        Markers = new TransactionMarkers(
            node.NodeId, metadata.Loader, Endings.AppendAsync, _markers, config.Brokers.RequestTimeout, node.Time, node.Logger<TransactionMarkers>());
        Transactions = new TransactionCoordinator(
            config.Transactions with { CommitTimeoutMs = (int)config.Brokers.RequestTimeout.TotalMilliseconds },
            ProducerIds,
            Markers,
            metadata.Loader,
            node.Time,
            options.CreateRandom(),
            node.Logger<TransactionCoordinator>())
        {
            Migration = new CommitMigration(logs, metadata.Quorum.ReplayLog),
            ReportTimeout = (transactionalId, timeoutMs) => _clients?.ReportTimeout(transactionalId, timeoutMs),
            Search = options.Repairs.HasFlag(Repairs.ProducerEpochs) ? new ProducerSearch(logs) : null,
        };
        var participation = new TransactionParticipation(node.NodeId, Transactions, _participation, config.Brokers.RequestTimeout);
        LostTransactions? lost = null;
        if (options.Repairs.HasFlag(Repairs.Transactions))
        {
            lost = new LostTransactions(Transactions, logs, Endings.AppendAsync, () => storage.Context.VerifiesTransactions, node.Logger<TransactionCoordinator>())
            {
                WasFlushed = run.HasFlushedTransactions,
            };
            RepairSchedules.Add(new RepairSchedule(Transactions.Topic, lost.RepairAsync, node.Time, node.Logger<TransactionCoordinator>()));
        }

        TransactionGate = new TransactionGate(
            participation,
            node.Time,
            () => storage.Context.VerifiesTransactions,
            config.Transactions.AddRetryPause,
            config.Transactions.AddRetryFor)
        {
            Lost = lost,
        };
        Coordinators = new CoordinatorList(Groups, Transactions, Shares);
    }

    public ProducerIdManager ProducerIds { get; }

    public AutoTopicCreator TopicCreator { get; }

    public GroupConfigs GroupConfigs { get; }

    public GroupCoordinator Groups { get; }

    public TransactionCoordinator Transactions { get; }

    public TransactionMarkers Markers { get; }

    public ShareCoordinator Shares { get; }

    /// <summary>Reads and writes share group state on whichever broker coordinates it.</summary>
    public ShareStates ShareStates { get; }

    /// <summary>All coordinators of this broker. They serve partitions of their topics as soon as it leads them.</summary>
    public CoordinatorList Coordinators { get; }

    public TransactionGate TransactionGate { get; }

    public TransactionEndings Endings { get; }

    public List<RepairSchedule> RepairSchedules { get; } = [];

    /// <summary>Lets the coordinators see this broker's clients, whose read model depends on them.</summary>
    public void Observe(int nodeId, CoordinatedClients clients)
    {
        _clients = clients;
        _connections.Add(nodeId, clients.ReadUses);
    }

    private static void PruneShareState(PartitionLookup lookup, int partition, long offset)
    {
        if (lookup.Find(TopicName.ShareGroupState, partition, out Partition? found) != ErrorCode.None || offset <= found!.Log.LogStartOffset)
        {
            return;
        }

        // A power failure must not keep the deletion and lose the snapshots that replace the records.
        found.Log.Flush();
        found.DeleteRecordsBefore(offset);
        try
        {
            found.Log.DeleteOldSegments();
        }
        catch (ObjectDisposedException)
        {
            // The replica has left this broker meanwhile.
        }
    }

    public async Task StopAsync()
    {
        RepairSchedules.ForEach(schedule => schedule.Dispose());
        Coordinators.Dispose();
        await _logs.DisposeAsync();
        await _offsetLogs.DisposeAsync();
        await _markers.DisposeAsync();
        await _participation.DisposeAsync();
        await _shareStates.DisposeAsync();
    }
}
