namespace Compat.Simulation;

/// <summary>The log messages of the broker that a long run need not reach.</summary>
internal static class Unreached
{
    /// <summary>Why the simulation does not reach a message, by the declaring type and the name of its method.</summary>
    public static IReadOnlyDictionary<string, string> Reasons { get; } = new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["TopicPatterns.PatternTooSlow"] = "A broker matches patterns on the thread pool, which is outside the timeline.",
        ["ConsumerGroupLog.PatternTooWide"] = "A broker matches patterns on the thread pool, which is outside the timeline.",
        ["RepairSchedule.LogFailed"] = "It needs an exception in a repair, whose requests report failures as values.",
        ["SharePartition.LogRetrying"] = "It needs an exception in background work, whose requests report failures as values.",
        ["RuntimeLog.DecisionFailed"] = "It needs an exception in a coordinator's decision, which is a bug; ShardFailureTests throws such exceptions.",
        ["RuntimeLog.WorkFailed"] = "It needs an exception in work after a commit, which only a rare coincidence of faults causes; PostCommitWorkTests covers it.",
        ["RuntimeLog.AppendFailed"] = "A partition reports a failed disk as an error code and not as an exception; ShardFailureTests covers it.",
        ["RuntimeLog.OffsetMismatch"] = "Another thread must append to a coordinator's log in the middle of a turn; ShardFailureTests covers it.",
        ["TransactionCoordinatorLog.CommitRecovered"] = "It needs the data of an earlier release; InterruptedCommitTests has such archives.",
        ["VoterKeeper.LogAdded"] = "It needs brokers that find each other without listed controllers; the simulation always lists them.",
        ["VoterKeeper.LogRemoved"] = "It needs brokers that find each other without listed controllers; the simulation always lists them.",
        ["LeaderRecovery.LogElectedUnasked"] = "It needs an active broker that the controller cannot ask for a whole grace period.",
        ["DamageTolerance.LogWholeCopy"] = "It needs a whole log that appears after all replicas were damaged, as from a backup.",
        ["ReplicaCopies.LogNoRoom"] = "It needs a full disk and a leader that cannot verify its log, such as Apache Kafka.",
        ["ReplicaCopies.LogOldRecordsStay"] = "It needs a replica that is elected or damaged again during its copy, which only a rare coincidence of faults causes.",
        ["ReplicaHealer.LogFailed"] = "It needs a disk that fails within a step of healing, which only a rare coincidence of faults causes.",
        ["RuntimeLog.BatchCorrupt"] = "It needs a malformed batch with a valid checksum, which no broker writes.",
        ["FollowedPartitions.LogRepeatedTruncation"] = "It needs a leader whose epochs contradict its batches, and each start corrects those; DivergenceTests covers the refusal.",
        ["LogMessages.LossesUnreadable"] = "It needs damage to the file that lists an earlier damage; UnknownResultTests and ReplayDamageTests cover it.",
        ["KRaftQuorum.LogBusy"] = "A node must win an election while it opens its logs, which takes no virtual time.",
        ["HungDiskMonitor.LogHung"] = "A file operation must block its thread, and the simulation has only one; HungDiskTests covers it.",
        ["HungDiskMonitor.LogResponds"] = "A file operation must block its thread, and the simulation has only one; HungDiskTests covers it.",
    };
}
