using System.Globalization;
using Compat.Brokers.Configuration;
using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Consumer;
using Compat.Coordination.Groups.Streams;
using Compat.Replication.Metadata;
using ShareGroupConfig = Compat.Coordination.Groups.Share.ShareGroupConfig;

namespace Compat.Brokers.Hosting;

/// <summary>
/// What groups have set for themselves in the metadata log, and the broker's configuration where they have not. A value that the broker has other bounds for by
/// now counts as the nearest one within them.
/// </summary>
internal sealed class EffectiveGroupConfigs(Func<BrokerConfig> broker, Func<MetadataImage> image) : IGroupConfigs
{
    private readonly PerGroup<Effective> _configs = new(broker, image, static (broker, own) => new Effective(broker, own));

    /// <inheritdoc/>
    public ConsumerGroupConfig Consumer(string groupId) => _configs.Of(groupId).Consumer;

    /// <inheritdoc/>
    public ShareGroupConfig Share(string groupId) => _configs.Of(groupId).Share;

    /// <inheritdoc/>
    public StreamsGroupConfig Streams(string groupId) => _configs.Of(groupId).Streams;

    private sealed class Effective(BrokerConfig broker, IReadOnlyDictionary<string, string> own)
    {
        public ConsumerGroupConfig Consumer { get; } = GroupOptions.Consumer(broker.ConsumerGroups) with
        {
            SessionTimeoutMs = Time(own, "consumer.session.timeout.ms", broker.ConsumerGroups.SessionTimeout),
            HeartbeatIntervalMs = Time(own, "consumer.heartbeat.interval.ms", broker.ConsumerGroups.HeartbeatInterval),
            AssignmentIntervalMs = Time(own, "consumer.assignment.interval.ms", broker.ConsumerGroups.AssignmentInterval),
        };

        public ShareGroupConfig Share { get; } = ShareOptions.Groups(broker.Shares) with
        {
            SessionTimeoutMs = Time(own, "share.session.timeout.ms", broker.Shares.SessionTimeout),
            HeartbeatIntervalMs = Time(own, "share.heartbeat.interval.ms", broker.Shares.HeartbeatInterval),
            AssignmentIntervalMs = Time(own, "share.assignment.interval.ms", broker.Shares.AssignmentInterval),
        };

        public StreamsGroupConfig Streams { get; } = new()
        {
            SessionTimeoutMs = Time(own, "streams.session.timeout.ms", broker.StreamsGroups.SessionTimeout),
            HeartbeatIntervalMs = Time(own, "streams.heartbeat.interval.ms", broker.StreamsGroups.HeartbeatInterval),
            AssignmentIntervalMs = Time(own, "streams.assignment.interval.ms", broker.StreamsGroups.AssignmentInterval),
            TaskOffsetIntervalMs = Time(own, "streams.task.offset.interval.ms", broker.StreamsGroups.TaskOffsetInterval),
            InitialRebalanceDelayMs = (int)Number(own, "streams.initial.rebalance.delay.ms", broker.StreamsGroups.InitialRebalanceDelayMs),
            StandbyReplicas = (int)Math.Min(Number(own, "streams.num.standby.replicas", broker.StreamsGroups.StandbyReplicas), broker.StreamsGroups.MaxStandbyReplicas),
            WarmUpReplicas = (int)Math.Min(Number(own, "streams.num.warmup.replicas", broker.StreamsGroups.WarmUpReplicas), broker.StreamsGroups.MaxWarmUpReplicas),
            AcceptableRecoveryLag = Number(own, "streams.acceptable.recovery.lag", broker.StreamsGroups.AcceptableRecoveryLag),
            RackAwareTags = own.TryGetValue("streams.rack.aware.assignment.tags", out string? tags)
                ? tags.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                : broker.StreamsGroups.RackAwareTags,
            MaxSize = broker.StreamsGroups.MaxSize,
        };

        private static int Time(IReadOnlyDictionary<string, string> own, string name, in BoundedTime time) =>
            own.ContainsKey(name) ? (int)Math.Clamp(Number(own, name, time.Ms), time.MinMs, time.MaxMs) : time.Ms;

        // What another broker has accepted and is no number counts as not set.
        private static long Number(IReadOnlyDictionary<string, string> own, string name, long otherwise) =>
            own.TryGetValue(name, out string? text) && long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long value) ? value : otherwise;
    }
}
