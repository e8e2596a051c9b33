namespace Compat.Simulation.Choosing;

/// <summary>Unusual values for settings of the brokers. None changes what a client may expect.</summary>
internal static class HarmlessSettings
{
    private const int Percent = 25;

    private static readonly Choice ImbalanceCheck = new("leader.imbalance.check.interval.seconds", Percent, "1", "5");

    private static readonly Choice[] All =
    [
        new("log.index.interval.bytes", Percent, "0", "200"),
        new("log.index.size.max.bytes", Percent, "48", "240"),
        new("log.roll.ms", Percent, "300", "3000"),
        new("log.segment.delete.delay.ms", Percent, "0", "1000"),
        new("log.flush.interval.ms", Percent, "50", "2000"),
        new("log.flush.offset.checkpoint.interval.ms", Percent, "200", "3000"),
        new("log.flush.start.offset.checkpoint.interval.ms", Percent, "200", "3000"),
        new("log.retention.check.interval.ms", 100, "100", "700", "3000"),
        new("replica.high.watermark.checkpoint.interval.ms", Percent, "200", "60000"),
        new("num.replica.fetchers", Percent, "2", "3"),
        new("compression.type", Percent, "lz4", "snappy", "gzip", "zstd"),
        new("max.incremental.fetch.session.cache.slots", Percent, "0", "1"),
        new("internal.metadata.log.segment.bytes", Percent, "16384"),
        new("controller.quorum.fetch.snapshot.max.bytes", Percent, "500"),
        ImbalanceCheck,
        new("share.coordinator.snapshot.update.records.per.snapshot", Percent, "0", "5"),
        new("share.coordinator.state.topic.prune.interval.ms", Percent, "500", "3000"),
    ];

    /// <summary>How long after its recovery a cluster may still elect preferred leaders. A new coordinator starts all sessions again.</summary>
    public static TimeSpan LongestRebalancing(Choices choices) => TimeSpan.FromSeconds(choices.Number(ImbalanceCheck) ?? 0);

    public static IEnumerable<string> Of(Choices choices) => All.Where(choices.Has).Select(setting => $"{setting.Name}={choices.Pick(setting)}");
}
