using Compat.Text.Settings;

namespace Compat.Brokers.Configuration;

/// <summary>The constraints between settings that Apache Kafka checks at startup and at each dynamic change.</summary>
internal static class BrokerConfigRules
{
    private const long MinDedupeBytesPerThread = 1024 * 1024;

    /// <summary>Checks all constraints.</summary>
    /// <exception cref="ConfigException">A rule is violated.</exception>
    public static void Check(ConfigValues values)
    {
        RequireAtMost(values, "replica.fetch.wait.max.ms", "replica.socket.timeout.ms");
        RequireAtMost(values, "replica.fetch.wait.max.ms", "replica.lag.time.max.ms");
        RequireAtMost(values, "log.cleaner.min.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms");
        foreach (ConfigDefinition setting in BrokerConfigs.Declarations)
        {
            RequireAtMost(values, setting.Minimum?.Name, setting.Name);
            RequireAtMost(values, setting.Name, setting.Maximum?.Name);
        }

        RequireAtMost(values, "group.share.max.size", "group.share.max.share.sessions");
        foreach (string protocol in (string[])["consumer", "share", "streams"])
        {
            (string heartbeat, string session) = ($"group.{protocol}.heartbeat.interval.ms", $"group.{protocol}.session.timeout.ms");
            Require(values.Number(heartbeat) < values.Number(session), values, heartbeat, $"must be less than {session} ({values.Text(session)})");
        }

        CheckLogs(values);
        CheckConnections(values);
        CheckGroups(values);
    }

    private static void CheckLogs(ConfigValues values)
    {
        Require(values.Number("log.retention.ms") is null or -1 or >= 1, values, "log.retention.ms", "must be -1 (no limit) or at least 1");
        foreach (string name in new[] { "log.retention.minutes", "log.retention.hours" })
        {
            Require(values.Number(name) is null or not 0, values, name, "must be negative (no limit) or at least 1");
        }

        Require(values.Number("log.roll.ms") is null or >= 1, values, "log.roll.ms", "must be at least 1");
        Require(values.Number("log.roll.jitter.ms") is null or >= 0, values, "log.roll.jitter.ms", "must be at least 0");
        long threads = Math.Max(1, values.Number("log.cleaner.threads") ?? 1);
        Require(values.Number("log.cleaner.dedupe.buffer.size") / threads > MinDedupeBytesPerThread, values, "log.cleaner.dedupe.buffer.size",
            "must be more than 1 MiB for each of log.cleaner.threads");
    }

    private static void CheckConnections(ConfigValues values)
    {
        long? queuedBytes = values.Number("queued.max.request.bytes");
        Require(queuedBytes <= 0 || queuedBytes >= values.Number("socket.request.max.bytes"), values, "queued.max.request.bytes",
            "must be at least socket.request.max.bytes");
        Require(values.Number("max.connections.per.ip") > 0 || !string.IsNullOrWhiteSpace(values.Text("max.connections.per.ip.overrides")),
            values, "max.connections.per.ip", "can be 0 only if max.connections.per.ip.overrides is set");
        long? maxIdleMs = values.Number("connections.max.idle.ms");
        Require(maxIdleMs < 0 || values.Number("connection.failed.authentication.delay.ms") < maxIdleMs, values,
            "connection.failed.authentication.delay.ms", "must be less than connections.max.idle.ms");
    }

    private static void CheckGroups(ConfigValues values)
    {
        Require(values.List("group.coordinator.rebalance.protocols").Contains("classic"), values, "group.coordinator.rebalance.protocols", "the classic protocol cannot be left out");
        Require(values.List("group.share.assignors").Length == 1, values, "group.share.assignors", "must name exactly one assignor");
        Require(values.Number("offsets.topic.compression.codec") is >= 0 and <= 4, values, "offsets.topic.compression.codec", "must be the number of a codec, 0 to 4");
    }

    private static void RequireAtMost(ConfigValues values, string? lower, string? upper)
    {
        if (lower is not null && upper is not null && values.Number(lower) > values.Number(upper))
        {
            throw new ConfigException(lower, values.Text(lower), $"must be less than or equal to {upper} ({values.Text(upper)})");
        }
    }

    private static void Require(bool holds, ConfigValues values, string name, string problem)
    {
        if (!holds)
        {
            throw new ConfigException(name, values.Text(name), problem);
        }
    }
}
