using Compat.Brokers.Configuration.Definitions;
using Compat.Log.Configuration;
using static Compat.Brokers.Configuration.Definitions.Definition;
using static Compat.Log.Configuration.ConfigRule;

namespace Compat.Brokers.Configuration;

/// <summary>The settings a group may have of its own (KIP-848, KIP-932, KIP-1071), with the broker settings behind them.</summary>
public static class GroupConfigs
{
    /// <summary>All of them. Each can be changed at any time.</summary>
    public static ConfigCatalog Catalog { get; } = new(new[] { Consumer(), Share(), Streams() }.SelectMany(group => group).Select(definition => definition.ClusterWide()));

    private static ConfigRule OffsetReset => new("[latest, earliest, by_duration:PnDTnHnMn.nS]", value =>
        value is "latest" or "earliest" || (value is string text && ShareGroupConfig.TryReadDuration(text, out _))
            ? null
            : $"Invalid value `{value}` for configuration share.auto.offset.reset. "
                + "The value must be either 'earliest', 'latest' or of the format 'by_duration:<PnDTnHnMn.nS>'.");

    /// <summary>The broker setting of the same type, default and least value that holds for groups that do not set this one.</summary>
    private static ConfigDefinition From(ConfigDefinition[] broker, string name, string brokerName, ConfigRule? rule)
    {
        ConfigDefinition definition = broker.First(definition => definition.Name == brokerName);
        return definition with
        {
            Name = name,
            Rule = rule,
            Synonyms = [new ConfigSynonym(brokerName)],
        };
    }

    private static ConfigDefinition[] Consumer()
    {
        ConfigDefinition[] broker = GroupSettings.All();
        return
        [
            From(broker, "consumer.session.timeout.ms", "group.consumer.session.timeout.ms", AtLeast(1)),
            From(broker, "consumer.heartbeat.interval.ms", "group.consumer.heartbeat.interval.ms", AtLeast(1)),
            From(broker, "consumer.assignment.interval.ms", "group.consumer.assignment.interval.ms", AtLeast(0)),
            From(broker, "consumer.assignor.offload.enable", "group.consumer.assignor.offload.enable", null),
        ];
    }

    private static ConfigDefinition[] Share()
    {
        ConfigDefinition[] broker = ShareGroupSettings.All();
        return
        [
            From(broker, "share.session.timeout.ms", "group.share.session.timeout.ms", AtLeast(1)),
            From(broker, "share.heartbeat.interval.ms", "group.share.heartbeat.interval.ms", AtLeast(1)),
            From(broker, "share.record.lock.duration.ms", "group.share.record.lock.duration.ms", AtLeast(1000)),
            From(broker, "share.delivery.count.limit", "group.share.delivery.count.limit", AtLeast(2)),
            From(broker, "share.partition.max.record.locks", "group.share.partition.max.record.locks", AtLeast(100)),
            From(broker, "share.assignment.interval.ms", "group.share.assignment.interval.ms", AtLeast(0)),
            From(broker, "share.assignor.offload.enable", "group.share.assignor.offload.enable", null),
            Text("share.auto.offset.reset", "latest", OffsetReset, "Start position of a share group in a partition that it reads for the first time."),
            Text("share.isolation.level", "read_uncommitted", OneOf("read_committed", "read_uncommitted"), "Whether a share group receives records of aborted transactions."),
            Bool("share.renew.acknowledge.enable", "true", "Whether members may renew the lock of a record."),
            Text("errors.deadletterqueue.topic.name", "", null, "Dead-letter topic for a share group's undeliverable records; empty disables it."),
            Bool("errors.deadletterqueue.copy.record.enable", "false", "Whether a dead letter includes the original key and value. If false, it only identifies the record."),
            Bool("errors.deadletterqueue.keep.record.enable", "false", "Whether a dead letter preserves the original record, including its headers and timestamp. Not in Apache Kafka."),
            Text("share.release.backoff.mode", "none", OneOf("none", "fixed", "exponential"), "Backoff before a released record is redelivered: none, fixed, or exponential. Not in Apache Kafka."),
            Int("share.release.backoff.ms", "1000", AtLeast(1), "Redelivery backoff in milliseconds. In exponential mode, it is the initial backoff. Not in Apache Kafka."),
            Int("share.release.backoff.max.ms", "60000", AtLeast(1), "Maximum redelivery backoff in milliseconds. Not in Apache Kafka."),
        ];
    }

    private static ConfigDefinition[] Streams()
    {
        ConfigDefinition[] broker = StreamsGroupSettings.All();
        return
        [
            From(broker, "streams.session.timeout.ms", "group.streams.session.timeout.ms", AtLeast(1)),
            From(broker, "streams.heartbeat.interval.ms", "group.streams.heartbeat.interval.ms", AtLeast(1)),
            From(broker, "streams.num.standby.replicas", "group.streams.num.standby.replicas", AtLeast(0)),
            From(broker, "streams.initial.rebalance.delay.ms", "group.streams.initial.rebalance.delay.ms", AtLeast(0)),
            From(broker, "streams.assignment.interval.ms", "group.streams.assignment.interval.ms", AtLeast(0)),
            From(broker, "streams.assignor.offload.enable", "group.streams.assignor.offload.enable", null),
            From(broker, "streams.task.offset.interval.ms", "group.streams.task.offset.interval.ms", AtLeast(1)),
            From(broker, "streams.num.warmup.replicas", "group.streams.num.warmup.replicas", AtLeast(0)),
            From(broker, "streams.rack.aware.assignment.tags", "group.streams.rack.aware.assignment.tags", ListOf(true, false)),
            From(broker, "streams.acceptable.recovery.lag", "group.streams.acceptable.recovery.lag", AtLeast(0)),
            Text("streams.assignor.name", null, null, "Task assignor of the group, from group.streams.assignors. The default is the first in that list.")
                .WithoutEffect(Reasons.OneAssignor) with { Synonyms = [new ConfigSynonym("group.streams.assignors", IsFirstOfList: true)] },
        ];
    }
}
