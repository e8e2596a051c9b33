using Compat.Coordination.Shares.Delivery;
using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Coordination.Groups.Share;

/// <summary>The settings of a share group (KIP-932).</summary>
public sealed record ShareGroupConfig(SettingReader Read = default) : SettingSet
{
    public const string DeadLetterTopicSetting = "errors.deadletterqueue.topic.name";
    public const string DeadLetterPrefixSetting = "errors.deadletterqueue.topic.name.prefix";

    private const string ByDuration = "by_duration:";

    public int SessionTimeoutMs { get; init; } = Read.PerGroup(
            min: Bound("group.share.min.session.timeout.ms", 45_000, AtLeast(1), "Minimum session timeout in milliseconds that a group can set."),
            max: Bound("group.share.max.session.timeout.ms", 60_000, AtLeast(1), "Maximum session timeout in milliseconds that a group can set."))
        .Int("group.share.session.timeout.ms", 45_000, AtLeast(1),
            "Time in milliseconds without a heartbeat after which a member is removed from its group.");

    public int HeartbeatIntervalMs { get; init; } = Read.PerGroup(
            min: Bound("group.share.min.heartbeat.interval.ms", 5000, AtLeast(1), "Minimum heartbeat interval in milliseconds that a group can set."),
            max: Bound("group.share.max.heartbeat.interval.ms", 15_000, AtLeast(1), "Maximum heartbeat interval in milliseconds that a group can set."))
        .Int("group.share.heartbeat.interval.ms", 5000, AtLeast(1),
            "Interval in milliseconds between a member's heartbeats.");

    public int MaxSize { get; init; } = Read.Int("group.share.max.size", 200, Between(1, 1000),
        "Maximum number of members in a group.");

    public int AssignmentIntervalMs { get; init; } = Read.ClusterWide.PerGroup(
            min: Bound("group.share.min.assignment.interval.ms", 0, AtLeast(0), "Minimum assignment interval in milliseconds that a group can set."),
            max: Bound("group.share.max.assignment.interval.ms", 15_000, AtLeast(0), "Maximum assignment interval in milliseconds that a group can set."))
        .Int("group.share.assignment.interval.ms", 1000, AtLeast(0),
            "Minimum time in milliseconds between computations of a group's assignment.");

    public int MaxSessions { get; init; } = Read.Int("group.share.max.share.sessions", 2000, AtLeast(1),
        "Maximum number of share sessions on the broker.");

    public DeliveryLimits Delivery { get; init; } = new(Read);

    public string OffsetReset { get; init; } = Read.Group().Text("share.auto.offset.reset", "latest", OffsetResetRule,
        "Start position of a share group in a partition that it reads for the first time.");

    public bool IsReadCommitted { get; init; } = Read.Group().Text("share.isolation.level", "read_uncommitted", OneOf("read_committed", "read_uncommitted"),
        "Whether a share group receives records of aborted transactions.") == "read_committed";

    public bool CreatesDeadLetterTopics { get; init; } = Read.ClusterWide.Bool("errors.deadletterqueue.auto.create.topics.enable", false,
        "Whether a missing dead-letter topic is created (KIP-1191).");

    public string DeadLetterPrefix { get; init; } = Read.ClusterWide.Text(DeadLetterPrefixSetting, "dlq.", null,
        "Required prefix for the names of dead-letter topics; empty allows any name.");

    public string DeadLetterTopic { get; init; } = Read.Group().Text(DeadLetterTopicSetting, "", null,
        "Dead-letter topic for a share group's undeliverable records; empty disables it.");

    public bool KeepsDeadLetters { get; init; } = Read.Group().Bool("errors.deadletterqueue.keep.record.enable", false,
        "Whether a dead letter preserves the original record, including its headers and timestamp. Not in Apache Kafka.");

    /// <summary>Keeping a record implies copying it.</summary>
    public bool CopiesDeadLetters { get => field || KeepsDeadLetters; init; } = Read.Group().Bool("errors.deadletterqueue.copy.record.enable", false,
        "Whether a dead letter includes the original key and value. If false, it only identifies the record.");

    /// <summary>The maximum age of the first record that a new group reads; null if it starts at either end of the log.</summary>
    public TimeSpan? ResetDuration => DurationOf(OffsetReset);

    private static ConfigRule OffsetResetRule => new("[latest, earliest, by_duration:PnDTnHnMn.nS]", value =>
        value is "latest" or "earliest" || (value is string text && DurationOf(text) is not null)
            ? null
            : $"Invalid value `{value}` for configuration share.auto.offset.reset. "
                + "The value must be either 'earliest', 'latest' or of the format 'by_duration:<PnDTnHnMn.nS>'.");

    private static TimeSpan? DurationOf(string reset) =>
        reset.StartsWith(ByDuration, StringComparison.Ordinal) && IsoDuration.TryRead(reset[ByDuration.Length..], out TimeSpan age) ? age : null;

    /// <summary>The default prefix is "dlq.", and a single dead-letter topic is commonly named "dlq", so that name counts too.</summary>
    public static bool HasDeadLetterPrefix(string topic, string prefix) => $"{topic}.".StartsWith(prefix, StringComparison.Ordinal);
}
