using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Coordination.Shares.Delivery;

/// <summary>The settings that limit how a share group receives the records of a partition.</summary>
public sealed record DeliveryLimits(SettingReader Read = default) : SettingSet
{
    public int DeliveryCount { get; init; } = Read.PerGroup(
            min: Bound("group.share.min.delivery.count.limit", 2, Between(2, 5), "Minimum delivery count limit that a group can set."),
            max: Bound("group.share.max.delivery.count.limit", 10, Between(5, 25), "Maximum delivery count limit that a group can set."))
        .Int("group.share.delivery.count.limit", 5, Between(2, 10),
            "Maximum number of delivery attempts for a record.");

    public int LockMs { get; init; } = Read.PerGroup(
            min: Bound("group.share.min.record.lock.duration.ms", 15_000, Between(1000, 30000), "Minimum lock duration in milliseconds that a group can set."),
            max: Bound("group.share.max.record.lock.duration.ms", 60_000, Between(30000, 3600000), "Maximum lock duration in milliseconds that a group can set."))
        .Int("group.share.record.lock.duration.ms", 30_000, Between(1000, 3600000),
            "Time in milliseconds that a member holds the lock on a delivered record.");

    /// <summary>Counts all records from the first unfinished one to the last delivered one.</summary>
    public int Records { get; init; } = Read.PerGroup(
            min: Bound("group.share.min.partition.max.record.locks", 100, Between(100, 2000), "Minimum record lock limit that a group can set."),
            max: Bound("group.share.max.partition.max.record.locks", 4000, Between(2000, 10000), "Maximum record lock limit that a group can set."))
        .Int("group.share.partition.max.record.locks", 2000, Between(100, 10000),
            "Maximum number of locked records per partition.");

    public bool CanRenew { get; init; } = Read.Group().Bool("share.renew.acknowledge.enable", true,
        "Whether members may renew the lock of a record.");

    private readonly (long Ms, bool Grows) _pause = PauseOf(
        Read.Group().Text("share.release.backoff.mode", "none", OneOf("none", "fixed", "exponential"), "Backoff before a released record is redelivered: none, fixed, or exponential. Not in Apache Kafka."),
        Read.Group().Int("share.release.backoff.ms", 1000, AtLeast(1), "Redelivery backoff in milliseconds. In exponential mode, it is the initial backoff. Not in Apache Kafka."));

    public long MaxPauseMs { get; init; } = Read.Group().Int("share.release.backoff.max.ms", 60_000, AtLeast(1),
        "Maximum redelivery backoff in milliseconds. Not in Apache Kafka.");

    /// <summary>Whether undeliverable records go to a dead-letter topic.</summary>
    public bool HasDeadLetters { get; init; }

    /// <summary>How long a released record waits for its next delivery; 0 for no wait.</summary>
    public long PauseMs { get => _pause.Ms; init => _pause.Ms = value; }

    /// <summary>Whether the pause doubles with each delivery, up to <see cref="MaxPauseMs"/>.</summary>
    public bool PauseGrows { get => _pause.Grows; init => _pause.Grows = value; }

    /// <summary>The pause after so many deliveries.</summary>
    public long PauseAfter(int deliveries) => Math.Min(MaxPauseMs, PauseGrows && deliveries > 1 ? PauseMs << Math.Min(deliveries - 1, 30) : PauseMs);

    /// <summary>
    /// How many records of a batch are delivered together after so many deliveries. From half of the limit on there are fewer each time, and the last
    /// time each is alone: one record that kills its consumer does not take others with it.
    /// </summary>
    public long BatchLimitAfter(int deliveries, long batchLength)
    {
        int wholeUntil = Math.Max(2, (DeliveryCount + 1) / 2);
        return deliveries < wholeUntil ? long.MaxValue
            : deliveries >= DeliveryCount - 1 ? 1
            : Math.Max(1, batchLength >> (deliveries - wholeUntil + 1));
    }

    private static (long Ms, bool Grows) PauseOf(string mode, int ms) => (mode == "none" ? 0 : ms, mode == "exponential");
}
