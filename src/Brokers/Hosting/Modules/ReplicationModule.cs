using Compat.Brokers.Configuration;
using Compat.Replication.Brokers;
using Compat.Replication.Following;
using Compat.Replication.Partitions;
using Compat.Replication.Recovery;
using Compat.Replication.Throttling;

namespace Compat.Brokers.Hosting.Modules;

/// <summary>This broker's leader and follower replicas.</summary>
internal sealed class ReplicationModule
{
    private readonly NodeContext _node;
    private readonly IsrKeeper _isrKeeper;

    public ReplicationModule(NodeContext node, StorageModule storage, MetadataModule metadata, BrokerLifecycle lifecycle, RunRecorder run)
    {
        _node = node;
        ReplicationConfig config = node.Config.Replication;
        var fetches = new ReplicaFetchOptions(node.Config.Read) { BrokerId = node.NodeId };
        _isrKeeper = new IsrKeeper(node.NodeId, () => lifecycle.BrokerEpoch, () => metadata.Channel, node.Time, node.Logger<IsrKeeper>());
        var handovers = new Lazy<LeaderHandovers>(
            () => new LeaderHandovers(node.NodeId, () => lifecycle.BrokerEpoch, metadata.Channel, node.Time, node.Logger<LeaderHandovers>()));
        var logConfigs = new TopicLogConfigs(node.Settings, node.Logger<TopicLogConfigs>());
        Partitions = new PartitionRegistry(
            new PartitionRegistryOptions(node.NodeId, node.IncarnationId, config.LagTimeMaxMs, fetches.MaxWaitMs)
            {
                MetadataStaleUntil = () => metadata.Quorum.MetadataStaleUntil,
                IsMetadataCurrent = () => metadata.Quorum.IsCurrent,
                HandOver = handover => handovers.Value.Request(handover),
            },
            storage.Logs,
            (image, topic) => run.Observe(topic, storage.Prepare(topic, node.Options.AdaptLog(topic, logConfigs.Of(image, topic)))),
            _isrKeeper,
            node.Time,
            node.Logger<PartitionRegistry>());
        Isolation = new IsolationMonitor(
            () => metadata.Quorum.Contact, Partitions, metadata.Controller.SessionTimeout, node.Time, node.Logger<IsolationMonitor>());
        Directories = new DirectoryAssignments(node.NodeId, () => lifecycle.BrokerEpoch, storage.Logs, metadata.Channel, node.Time) { OnLossReported = lifecycle.SendNow };
        Vanished = new VanishedBrokers(metadata.Loader, node.Time);
        Throttle = new ReplicationThrottle(node.NodeId, NewQuota(config), NewQuota(config));
        Followers = new FollowerFetchers(
            fetches with { Throttle = Throttle, OnCorruptFetch = partition => CorruptFetch?.Invoke(partition), OnOutdated = partition => Outdated?.Invoke(partition) },
            node.ConnectLeaders(),
            metadata.AddressOfBroker,
            () => lifecycle.BrokerEpoch,
            node.Time,
            node.Logger<FollowerFetchers>(),
            Vanished.Add);
        storage.Logs.Mover.OnAssignment = (log, directory) => Directories.Assign(log.TopicPartition, log.TopicId, directory.DirectoryId);
        storage.Logs.OnDirectoryOffline = new DirectoryFailures(node, storage.Logs, lifecycle, Followers).OnOffline;
    }

    /// <summary>Raised while a follower keeps getting corrupt records from its leader.</summary>
    public event Action<Partition>? CorruptFetch;

    /// <summary>Raised while a follower has less than it had confirmed, until it is withdrawn.</summary>
    public event Action<Partition>? Outdated;

    public PartitionRegistry Partitions { get; }

    public FollowerFetchers Followers { get; }

    public IsolationMonitor Isolation { get; }

    /// <summary>Tells the controller in which log directory each replica is.</summary>
    public DirectoryAssignments Directories { get; }

    /// <summary>Dead brokers that the metadata still lists as alive.</summary>
    public VanishedBrokers Vanished { get; }

    /// <summary>Limits the traffic to and from throttled replicas.</summary>
    public ReplicationThrottle Throttle { get; }

    public void Start()
    {
        if (_node.Config.Node.IsBroker)
        {
            Directories.Start();
        }

        Isolation.Start();
        _isrKeeper.Start(Partitions, _node.Config.Replication.LagTimeMaxMs);
    }

    public async Task StopAsync()
    {
        Partitions.Dispose();
        Directories.Dispose();
        await Followers.DisposeAsync();
        await _isrKeeper.DisposeAsync();
    }

    public void Apply(BrokerConfig config)
    {
        Followers.FetchersPerLeader = new ReplicaFetchOptions(config.Read) { BrokerId = _node.NodeId }.FetchersPerLeader;
        Throttle.Leader.BytesPerSecond = config.Replication.LeaderThrottledRate;
        Throttle.Follower.BytesPerSecond = config.Replication.FollowerThrottledRate;
    }

    private ReplicationQuota NewQuota(ReplicationConfig config) => new(_node.Time, config.QuotaSamples, config.QuotaSample);
}
