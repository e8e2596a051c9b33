namespace Compat.Sequences.Tests;

/// <summary>Every tolerated difference with its reason. The first that matches applies. The other parts of this class have the conditions.</summary>
internal static partial class Tolerances
{
    private const string None = "NONE";
    private const string OutOfOrder = "OUT_OF_ORDER_SEQUENCE_NUMBER";

    public static IReadOnlyList<Tolerance> All { get; } = [.. Documented, .. KafkaIsWorse, .. Equivalent];

    private static string[] Deliveries => ["take", "acknowledge", "stall", "drain"];

    private static string[] Memberships => ["advance", "leave", "start", "expel"];

    /// <summary>docs/reference/COMPATIBILITY.md lists these.</summary>
    private static Tolerance[] Documented =>
    [
        new(FiveBatchesSurviveARestart, ["retry", "repeat"], Ends: false,
            "After a restart, Compat still recognizes a retry of a producer's last five batches."),
        new(LatestSkipsNoLaterRecord, Deliveries, Ends: true,
            "Kafka finds the latest offset again for a new partition, and whenever it loads a partition without acknowledgements."),
        new(WriteOfAnEndedTransactionIsNoDuplicate, ["repeat"], Ends: false,
            "Compat refuses a late write of an ended transaction, instead of comparing it with the producer's earlier batches."),
        new(PartitionNamedAgainIsIncluded, ["poll", "wake"], Ends: false,
            "Compat's response includes a partition that the consumer has dropped and then named again."),
        new(MemberOfAMissingGroupRejoins, ["advance"], Ends: false,
            "Compat gives the member of a missing group the error that makes it join again."),
        new(ReplacedProducerAbortsNothing, ["recover", "repeat"], Ends: true,
            "Compat fences a replaced producer and leaves its successor's transaction open."),
        new(StaticMemberMayRepeatItsJoin, ["advance"], Ends: true,
            "Kafka refuses a static member that joins again after a lost response."),
        new(StaticMemberWithOtherTopicsRebalances, ["advance"], Ends: true,
            "Kafka keeps the assignment of a static member that returns with other topics."),
        new(UnconfirmedPartitionStaysWithItsMember, ["advance"], Ends: true,
            "Compat keeps a partition with a member that has not yet confirmed its assignment."),
        new(StartStaysBeforeCompactedOffsets, ["clean"], Ends: true,
            "Kafka's retention moves the log start over offsets that compaction has removed, which resets a consumer there."),
    ];

    private static Tolerance[] KafkaIsWorse =>
    [
        new(DuplicateHasNoAppendTime, ["retry"], Ends: false,
            "Kafka returns the batch's CreateTime as its LogAppendTime."),
        new(SearchByTimeContinuesInTheNextSegment, ["list_offset"], Ends: false,
            "Kafka finds nothing if the first segment's matches are all below the log's start."),
        new(StableOffsetIsNeverBelowTheStart, ["consume", "trim", "clean", "list_offset", "poll", "wake"], Ends: false,
            "Kafka's last stable offset is below the log's start after records of an open transaction were deleted."),
        new(ProducerOutlivesItsRecords, ["append", "write", "retry", "describe_producers"], Ends: true,
            "At a restart, Kafka forgets a producer whose last batch was deleted or has no timestamp. It then duplicates a retry, or rejects the next write."),
        new(LateWriteBlocksNothing, ["write"], Ends: true,
            "Kafka rejects a write that arrives after its transaction, and then also the producer's next valid write."),
        new(PreviousEpochSurvivesARestart, ["recover", "repeat"], Ends: true,
            "Kafka fences a producer that recovers from a timeout, or retries its recovery, after a restart. No other producer has taken over."),
        new(DeletedTopicLeavesNoSettings, ["produce", "fetch"], Ends: true,
            "After a restart, Kafka gives a recreated topic the settings of the deleted one."),
        new(EmptiedSegmentDelaysNoExpiry, ["clean"], Ends: true,
            "Kafka keeps expired records behind a segment that compaction has emptied."),
        new(DeletedRecordIsNotDelivered, Deliveries, Ends: true,
            "Kafka delivers the deleted part of a batch to a share group."),
        new(ByDurationAlwaysFindsAStart, Deliveries, Ends: true,
            "Kafka's group gets only errors while the search by time finds nothing."),
        new(KafkaFailsInternally, [.. Memberships, .. Deliveries], Ends: true,
            "Kafka answers with UNKNOWN_SERVER_ERROR."),
    ];

    /// <summary>Either answer serves a client equally.</summary>
    private static Tolerance[] Equivalent =>
    [
        new(OtherErrorForADeletedTopic, ["poll", "wake"], Ends: false,
            "Each of these errors makes the client refresh its metadata."),
        new(OtherOfTwoRefusals, ["commit", "commit_in_transaction"], Ends: false,
            "The commit has both too much metadata and an old epoch."),
        new(OtherLeader, Memberships, Ends: true,
            "Kafka's choice of a successor depends on the members' random ids."),
        new(ProducerContinuesInARecreatedTopic, ["write", "repeat"], Ends: true,
            "With protocol 2, Kafka makes the producer abort. Accepting any sequence has a cost: a later batch can overtake the first."),
        new(MixedGroupRebalancesSooner, ["advance", "describe"], Ends: true,
            "After a change of topics, a restart or a change of protocol, a classic member may have to rejoin where Kafka lets it continue."),
        new(UpgradedGroupIsAssignedAgain, ["advance"], Ends: true,
            "A static member has changed its protocol. Kafka keeps the classic leader's assignment, even if it leaves a partition unread."),
        new(DescriptionOfADowngradedGroup, ["describe"], Ends: false,
            "Until the group's rebalance, Kafka shows the target assignment instead of the current one, and no protocol type if it is empty."),
        new(ProgressIsStoredAtOtherMoments, ["progress"], Ends: false,
            "Both report their stored state. Kafka has none before the first acknowledgement. Markers and deleted records count until they are stored as done."),
        new(DrainedQueueHasLessLag, ["drain"], Ends: false,
            "Kafka's lag is unknown, or still counts deleted records."),
        new(AcknowledgementBelowTheStartIsIgnored, ["acknowledge", "acknowledge_again"], Ends: true,
            "Both ignore it, but Kafka's group starts earlier while a worker holds deleted records."),
        new(DeletingAbsentOffsetsSucceeds, ["erase"], Ends: false,
            "The group has no offsets for the topic after either answer."),
    ];
}
