namespace Compat.Brokers.Logging;

/// <summary>
/// Kafka's logger names, which operators and runbooks use, and the classes of this broker that do the same job. They have to be listed, because
/// kafka-configs refuses a name that DescribeConfigs does not return.
/// </summary>
internal static class KafkaLoggers
{
    private static readonly (string[] Classes, string[] Loggers)[] Jobs =
    [
        (["Broker", "BrokerService", "StartProgress", "UnsupportedFeatures"],
            ["kafka.Kafka$", "kafka.server.BrokerServer", "kafka.server.ControllerServer", "kafka.server.KafkaRaftServer", "kafka.server.SharedServer"]),
        (["ConnectionServer"],
            [
                "kafka.request.logger", "kafka.server.KafkaApis", "kafka.server.ControllerApis", "kafka.server.KafkaRequestHandler", "kafka.network.SocketServer",
                "kafka.network.Processor", "kafka.network.RequestChannel$", "kafka.network.DataPlaneAcceptor", "kafka.network.ConnectionQuotas",
                "org.apache.kafka.common.network.Selector",
            ]),
        (["SecurityModule"],
            ["org.apache.kafka.common.security.authenticator.SaslServerAuthenticator", "org.apache.kafka.common.security.ssl.SslFactory", "org.apache.kafka.common.network.SslTransportLayer"]),
        (["AccessControl"], ["kafka.authorizer.logger", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"]),
        (["DynamicBrokerConfig", "TopicLogConfigs"], ["kafka.server.DynamicBrokerConfig", "kafka.server.KafkaConfig"]),
        (["BrokerLifecycle", "ControllerRegistrar"], ["kafka.server.BrokerLifecycleManager", "kafka.server.ControllerRegistrationManager"]),
        (["AutoTopicCreator"], ["kafka.server.DefaultAutoTopicCreationManager"]),
        (["PartitionRegistry", "IsrKeeper"], ["state.change.logger", "kafka.cluster.Partition", "kafka.server.ReplicaManager"]),
        (["FollowerFetchers"], ["kafka.server.ReplicaFetcherThread", "kafka.server.ReplicaFetcherManager"]),
        (["PartitionLog"],
            [
                "kafka.log.LogManager", "kafka.log.LogCleaner", "kafka.log.UnifiedLog", "org.apache.kafka.storage.internals.log.LogManager",
                "org.apache.kafka.storage.internals.log.LogCleaner", "org.apache.kafka.storage.internals.log.UnifiedLog", "org.apache.kafka.storage.internals.log.LogLoader",
                "org.apache.kafka.storage.internals.log.ProducerStateManager", "LogFutureTimestampLogger",
            ]),
        (["QuorumController"], ["kafka.controller", "org.apache.kafka.controller.QuorumController", "org.apache.kafka.controller.ReplicationControlManager"]),
        (["PartitionLog", "QuorumController"], ["kafka.raft.KafkaRaftManager", "org.apache.kafka.raft.KafkaRaftClient", "org.apache.kafka.raft.QuorumState"]),
        (["SnapshotGenerator"],
            ["kafka.server.metadata.BrokerMetadataPublisher", "org.apache.kafka.image.loader.MetadataLoader", "org.apache.kafka.image.publisher.SnapshotGenerator"]),
        (["GroupCoordinator"],
            [
                "kafka.coordinator.group.GroupCoordinator", "org.apache.kafka.coordinator.group.GroupCoordinatorService", "org.apache.kafka.coordinator.group.GroupMetadataManager",
                "org.apache.kafka.coordinator.group.OffsetMetadataManager", "org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime",
            ]),
        (["TransactionCoordinator"], ["kafka.coordinator.transaction.TransactionCoordinator", "kafka.coordinator.transaction.TransactionStateManager"]),
        (["TransactionMarkers"],
            ["kafka.coordinator.transaction.TransactionMarkerChannelManager", "kafka.coordinator.transaction.TransactionMarkerRequestCompletionHandler"]),
        (["ShareCoordinator"], ["org.apache.kafka.coordinator.share.ShareCoordinatorService"]),
        (["SharePartition", "DeadLetterQueue"], ["kafka.server.share.SharePartition", "kafka.server.share.SharePartitionManager"]),
    ];

    /// <summary>The loggers and the packages above them.</summary>
    public static IEnumerable<string> Names => Jobs.SelectMany(job => job.Loggers).SelectMany(LoggerLevels.WithAncestors).Distinct();

    /// <summary>Kafka's loggers for a category of this broker.</summary>
    public static IEnumerable<string> Of(string category) =>
        Jobs.Where(job => category.StartsWith("Compat.", StringComparison.Ordinal) && job.Classes.Contains(category[(category.LastIndexOf('.') + 1)..])).SelectMany(job => job.Loggers);
}
