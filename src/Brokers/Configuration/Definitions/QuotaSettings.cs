using Compat.Log.Configuration;
using static Compat.Brokers.Configuration.Definitions.Definition;
using static Compat.Log.Configuration.ConfigRule;

namespace Compat.Brokers.Configuration.Definitions;

/// <summary>Limits on what clients and replication may use.</summary>
internal static class QuotaSettings
{
    /// <summary>The heading of the group in the documentation.</summary>
    public const string Title = "Quotas";

    /// <summary>The settings of the group.</summary>
    public static ConfigDefinition[] All() =>
    [
        Int("quota.window.num", "11", AtLeast(1), "Number of samples kept for client quotas."),
        Int("quota.window.size.seconds", "1", AtLeast(1), "Length in seconds of a client quota sample."),
        Int("controller.quota.window.num", "11", AtLeast(1), "Number of samples over which unused quota for topic changes accumulates."),
        Int("controller.quota.window.size.seconds", "1", AtLeast(1), "Length in seconds of a quota sample for topic changes."),
        Int("replication.quota.window.num", "11", AtLeast(1), "Number of samples kept for replication throttles."),
        Int("replication.quota.window.size.seconds", "1", AtLeast(1), "Length in seconds of a replication throttle sample."),
        Int("alter.log.dirs.replication.quota.window.num", "11", AtLeast(1), "Number of samples kept for throttles on moves between log directories.").WithoutEffect(Reasons.EvenMoves),
        Int("alter.log.dirs.replication.quota.window.size.seconds", "1", AtLeast(1), "Length in seconds of a throttle sample for moves between log directories.").WithoutEffect(Reasons.EvenMoves),
        Class("client.quota.callback.class", null, "Class that determines a client's quota.").OnlyDefault(Reasons.JavaPlugin),
        Long("leader.replication.throttled.rate", "9223372036854775807", AtLeast(0), "Maximum bytes per second that leaders send for throttled replicas. It can be set only at run time.").ClusterWide().DynamicOnly(),
        Long("follower.replication.throttled.rate", "9223372036854775807", AtLeast(0), "Maximum bytes per second that followers fetch for throttled replicas. It can be set only at run time.").ClusterWide().DynamicOnly(),
        Long("replica.alter.log.dirs.io.max.bytes.per.second", "9223372036854775807", AtLeast(0), "Maximum bytes per second copied between log directories. It can be set only at run time.").ClusterWide().DynamicOnly(),
    ];
}
