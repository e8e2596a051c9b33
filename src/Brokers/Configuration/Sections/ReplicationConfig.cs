using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;
using static Compat.Text.Settings.ConfigTime;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Brokers.Configuration;

/// <summary>The settings of the ISR, replica selection and replication throttles.</summary>
public sealed class ReplicationConfig(SettingReader read)
{
    private const string LeaderSelector = "org.apache.kafka.common.replica.LeaderSelector";
    private const string RackAwareSelector = "org.apache.kafka.common.replica.RackAwareReplicaSelector";

    public long LagTimeMaxMs { get; } = TimerMs(read.Long("replica.lag.time.max.ms", 30_000, null,
        "Maximum time in milliseconds that a follower can lag before it is removed from the ISR."));

    public bool SelectsByRack { get; } = read.Text("replica.selector.class", null, OneOf("", LeaderSelector, RackAwareSelector),
        "Selects the replica that a consumer reads from: the leader, or a replica in the consumer's rack.") == RackAwareSelector;

    public int QuotaSamples { get; } = read.Int("replication.quota.window.num", 11, AtLeast(1),
        "Number of samples kept for replication throttles.");

    public TimeSpan QuotaSample { get; } = Milliseconds(1_000L * read.Int("replication.quota.window.size.seconds", 1, AtLeast(1),
        "Length in seconds of a replication throttle sample."));

    public long LeaderThrottledRate { get; } = read.ClusterWide.DynamicOnly.Long("leader.replication.throttled.rate", long.MaxValue, AtLeast(0),
        "Maximum bytes per second that leaders send for throttled replicas. It can be set only at run time.");

    public long FollowerThrottledRate { get; } = read.ClusterWide.DynamicOnly.Long("follower.replication.throttled.rate", long.MaxValue, AtLeast(0),
        "Maximum bytes per second that followers fetch for throttled replicas. It can be set only at run time.");
}
