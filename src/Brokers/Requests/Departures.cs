namespace Compat.Brokers.Requests;

/// <summary>Differences from Apache Kafka that help some clients and can harm others. <see cref="TriedClients"/> says who gets them.</summary>
[Flags]
internal enum Departures
{
    None = 0,

    /// <summary>
    /// In a cluster, an unknown producer's batch above sequence 0 is refused once. Java's second batch would otherwise overtake its first at a
    /// change of leader. KafkaJS loses a record by the refusal.
    /// </summary>
    RefuseUnknownProducer = 1,

    /// <summary>A changing consumer or streams group has a short heartbeat interval. librdkafka uses that interval as the heartbeat's timeout.</summary>
    ShortHeartbeats = 2,

    /// <summary>A changing share group has a short heartbeat interval.</summary>
    ShortShareHeartbeats = 4,

    /// <summary>A former coordinator closes the connection at a consumer's OffsetFetch. librdkafka does not retry after NOT_COORDINATOR.</summary>
    DisconnectAtFormerCoordinator = 8,

    /// <summary>A consumer's first fetches wait less than it asks. librdkafka fetches some partitions before it knows the offsets of the others.</summary>
    ShortFirstWaits = 16,

    /// <summary>
    /// A write to a partition that its transaction lacks gets UNKNOWN_PRODUCER_ID. A power failure can cause that, and librdkafka then aborts
    /// and raises its epoch. After INVALID_TXN_STATE it fails for good.
    /// </summary>
    AbortAtMissingPartition = 32,

    /// <summary>
    /// The first ConsumerGroupHeartbeat waits for a killed member's removal, or briefly for further members of an empty group.
    /// librdkafka gets no short intervals, so it would learn of its partitions 5 s later.
    /// </summary>
    HeldJoins = 64,
}
