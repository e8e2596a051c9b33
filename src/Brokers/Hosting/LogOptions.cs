using System.Collections.Immutable;
using Compat.Brokers.Configuration;
using Compat.Client.Peers;
using Compat.Log;
using Compat.Replication.Brokers;
using Compat.Replication.Controller;
using Compat.Replication.Following;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Wire;

namespace Compat.Brokers.Hosting;

/// <summary>What the lower layers want to know of the configuration, in their own words.</summary>
internal static class LogOptions
{
    public static LogManagerOptions From(BrokerConfig config, string clusterId, bool isEphemeral) => new()
    {
        LogDirs = config.Storage.LogDirs,
        MetadataLogDir = config.Metadata.LogDir,
        IsAmongOthers = config.Quorum.HasOthers,
        ClusterId = clusterId,
        NodeId = config.Node.NodeId,
        InitialTaskDelayMs = Milliseconds(config.Storage.InitialTaskDelay),
        RetentionCheckIntervalMs = Milliseconds(config.Storage.RetentionCheckInterval),
        FlushOffsetCheckpointIntervalMs = Milliseconds(config.Storage.RecoveryPointInterval),
        FlushStartOffsetCheckpointIntervalMs = Milliseconds(config.Storage.LogStartOffsetInterval),
        HighWatermarkCheckpointIntervalMs = Milliseconds(config.Storage.HighWatermarkInterval),
        ProducerIdExpirationCheckIntervalMs = Milliseconds(config.Producers.ExpirationCheckInterval),
        Cleaner = config.Cleaner,
        FlushOnClose = !isEphemeral,
    };

    /// <param name="config">The configuration.</param>
    /// <param name="clusterId">The cluster.</param>
    /// <param name="directory">Where the metadata log is.</param>
    /// <param name="controllers">Where this node listens for controllers and brokers.</param>
    public static MetadataQuorumOptions Quorum(
        BrokerConfig config, string clusterId, LogDirectory directory, ImmutableArray<BrokerEndpoint> controllers) => new()
        {
            NodeId = config.Node.NodeId,
            LogDirectory = directory.Path,
            DirectoryId = directory.DirectoryId,
            ClusterId = clusterId,
            Endpoints = controllers,
            Voters = [.. config.Quorum.Voters.Select(voter => new Voter(
                voter.NodeId, Uuid.Zero, [new BrokerEndpoint(config.Quorum.ListenerName, voter.Host, voter.Port, (short)config.Listeners.ControllerProtocol)])
            {
                // It says more once it runs.
                KRaftVersions = new VersionRange(0, 0),
            })],
            BootstrapServers = [.. config.Quorum.BootstrapServers],
            HasUnknownVoters = config.Quorum.HasUnknownVoters,
            CanBeVoter = config.Node.IsController,
            JoinsByItself = config.Quorum.JoinsByItself,
            ControllerListener = config.Quorum.ListenerName,
            ControllerProtocol = (short)config.Listeners.ControllerProtocol,
            ElectionTimeoutMs = config.Quorum.ElectionTimeoutMs,
            FetchTimeoutMs = config.Quorum.FetchTimeoutMs,
            ElectionBackoffMaxMs = config.Quorum.ElectionBackoffMaxMs,
            RequestTimeoutMs = config.Quorum.RequestTimeoutMs,
            RetryBackoffMs = config.Quorum.RetryBackoffMs,
            FetchMaxBytes = config.Quorum.FetchMaxBytes,
            FetchSnapshotMaxBytes = config.Quorum.FetchSnapshotMaxBytes,
            SegmentBytes = config.Metadata.SegmentBytes,
            SegmentMs = config.Metadata.SegmentMs,
            MaxRetentionBytes = config.Metadata.RetentionBytes,
            MaxRetentionMs = config.Metadata.RetentionMs,
        };

    public static ControllerOptions Controller(BrokerConfig config, string clusterId) => new()
    {
        NodeId = config.Node.NodeId,
        IsBroker = config.Node.IsBroker,
        ClusterId = clusterId,
        DefaultPartitions = config.Topics.NumPartitions,
        DefaultReplicationFactor = (short)config.Topics.ReplicationFactor,
        OffsetsTargetReplicationFactor = config.Values.IsSet("offsets.topic.replication.factor") ? (short)0 : InternalTopic.MostReplicas,
        DeleteTopicEnable = config.Topics.DeleteEnable,
        MinInsyncReplicas = config.Topics.Log.MinInsyncReplicas,
        UncleanLeaderElectionEnable = config.Topics.Log.UncleanLeaderElectionEnable,
        SessionTimeout = config.Brokers.SessionTimeout,
        Tokens = config.Tokens,
        LeaderBalanceInterval = config.Brokers.LeaderBalanceInterval,
        UncleanElectionInterval = config.Brokers.UncleanElectionInterval,
    };

    public static BrokerLifecycleOptions Lifecycle(
        BrokerConfig config, string clusterId, Uuid incarnationId, LogManager logs, ImmutableArray<BrokerEndpoint> endpoints) => new()
        {
            BrokerId = config.Node.NodeId,
            ClusterId = clusterId,
            IncarnationId = incarnationId,
            Endpoints = endpoints,
            Directories = [.. logs.Directories.Where(directory => directory.IsOnline).Select(directory => directory.DirectoryId)],
            Rack = config.Node.Rack,
            PreviousBrokerEpoch = logs.PreviousBrokerEpoch,
            HeartbeatInterval = config.Brokers.HeartbeatInterval,
            RegistrationTimeout = config.Brokers.RegistrationTimeout,
        };

    public static ReplicaFetchOptions Followers(BrokerConfig config) => new()
    {
        BrokerId = config.Node.NodeId,
        MaxWaitMs = config.Replication.FetchWaitMaxMs,
        MinBytes = config.Replication.FetchMinBytes,
        MaxBytes = config.Replication.FetchResponseMaxBytes,
        PartitionMaxBytes = config.Replication.FetchMaxBytes,
        BackoffMs = config.Replication.FetchBackoffMs,
        SocketTimeoutMs = config.Replication.SocketTimeoutMs,
    };

    public static SnapshotOptions Snapshots(BrokerConfig config) =>
        new(config.Metadata.MaxBytesBetweenSnapshots, config.Metadata.MaxSnapshotInterval ?? TimeSpan.Zero);

    private static long Milliseconds(TimeSpan time) => (long)time.TotalMilliseconds;
}
