using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Assignors;
using Compat.Log.Configuration;
using Compat.Text.Patterns;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration.Resources;

/// <summary>Validates all values that a topic, group or client-metrics subscription would have. Each check returns the first problem, or null.</summary>
public static class ResourceConfigChange
{
    private const int MinIntervalMs = 100;
    private const int MaxIntervalMs = 3_600_000;

    private static readonly string[] MatchNames =
        ["client_instance_id", "client_id", "client_software_name", "client_software_version", "client_source_address", "client_source_port"];

    /// <summary>The problem with the settings of a topic, or null.</summary>
    public static ConfigProblem? CheckTopic(IReadOnlyDictionary<string, string> values, BrokerConfig broker)
    {
        LogConfig config = broker.OfTopic(values);
        return CheckEach(TopicConfigs.Catalog, values, name => ConfigProblem.Config($"Unknown topic config name: {name}"))
            ?? Refuse(config.MinCompactionLagMs > config.MaxCompactionLagMs,
                $"min.compaction.lag.ms ({config.MinCompactionLagMs}) is greater than max.compaction.lag.ms ({config.MaxCompactionLagMs})")
            ?? Refuse(TopicConfigs.WantRemoteStorage(values), "Tiered storage is disabled in the broker, so a topic cannot use remote storage");
    }

    /// <summary>The problem with the settings of a group, or null.</summary>
    public static ConfigProblem? CheckGroup(string group, IReadOnlyDictionary<string, string> values, BrokerConfig broker)
    {
        if (group.Length == 0)
        {
            return ConfigProblem.Request("Default group resources are not allowed.");
        }

        var config = new GroupCoordinatorConfig(broker.Values.ForGroup(values));
        string[] assignors = AssignorNames.Streams.Resolve(broker.Values.List("group.streams.assignors"));
        return CheckEach(GroupConfigs.Catalog, values, name => ConfigProblem.Config($"Unknown group config name: {name}"))
            ?? CheckBounds(values, broker.Values)
            ?? CheckTimeouts("consumer", config.Consumer.SessionTimeoutMs, config.Consumer.HeartbeatIntervalMs)
            ?? CheckTimeouts("share", config.Share.SessionTimeoutMs, config.Share.HeartbeatIntervalMs)
            ?? CheckTimeouts("streams", config.Streams.SessionTimeoutMs, config.Streams.HeartbeatIntervalMs)
            ?? Refuse(values.TryGetValue("streams.assignor.name", out string? assignor) && !assignors.Contains(assignor),
                $"streams.assignor.name '{assignor}' is not a registered task assignor. Registered assignors are: [{string.Join(", ", assignors)}].")
            ?? Refuse(config.Share.DeadLetterTopic.StartsWith("__", StringComparison.Ordinal), "errors.deadletterqueue.topic.name: DLQ topic name must not start with '__'");
    }

    /// <summary>The problem with the settings of a subscription to client metrics, or null.</summary>
    public static ConfigProblem? CheckClientMetrics(string subscription, IReadOnlyDictionary<string, string> values)
    {
        if (subscription.Length == 0)
        {
            return ConfigProblem.Request("Subscription name can't be empty");
        }

        if (CheckEach(ClientMetricsConfig.Catalog, values, name => ConfigProblem.Request($"Unknown client metrics configuration: {name}")) is { } problem)
        {
            return problem;
        }

        ClientMetricsConfig config = ClientMetricsConfig.From(values);
        return config.IntervalMs is < MinIntervalMs or > MaxIntervalMs
            ? ConfigProblem.Request($"Invalid value {values["interval.ms"]} for interval.ms, interval must be between {MinIntervalMs} and {MaxIntervalMs} (1 hour)")
            : config.Match.FirstOrDefault(entry => !IsMatchEntry(entry)) is { } illegal ? ConfigProblem.Config($"Illegal client matching pattern: {illegal}") : null;
    }

    private static ConfigProblem? CheckEach(ConfigCatalog catalog, IReadOnlyDictionary<string, string> values, Func<string, ConfigProblem> unknown)
    {
        foreach ((string name, string value) in values)
        {
            if (!catalog.TryGet(name, out ConfigDefinition? definition))
            {
                return unknown(name);
            }

            if (definition.ProblemWith(value) is { } problem)
            {
                return ConfigProblem.Config(new ConfigException(name, value, problem).Message);
            }
        }

        return null;
    }

    private static ConfigProblem? CheckBounds(IReadOnlyDictionary<string, string> values, ConfigValues broker)
    {
        foreach (ConfigDefinition definition in GroupConfigs.Catalog.Declared)
        {
            (long? least, long? most) = (broker.ValueOf(definition.Minimum), broker.ValueOf(definition.Maximum));
            if (values.TryGetValue(definition.Name, out string? text) && definition.Parse(text) is int value && (value < least || value > most))
            {
                string range = (least, most) switch
                {
                    (null, _) => $"must be less than or equal to {most}",
                    (_, null) => $"must be greater than or equal to {least}",
                    _ => $"must be in the range {least} to {most} inclusive",
                };
                ConfigDefinition bound = value < least ? definition.Minimum! : definition.Maximum!;
                return ConfigProblem.Config($"{definition.Name} {range}. The broker setting {bound.Name} changes this limit.");
            }
        }

        return null;
    }

    private static ConfigProblem? CheckTimeouts(string protocol, int sessionMs, int heartbeatMs) =>
        Refuse(sessionMs <= heartbeatMs, $"{protocol}.session.timeout.ms must be greater than {protocol}.heartbeat.interval.ms");

    private static bool IsMatchEntry(string entry) => entry.Split('=', StringSplitOptions.TrimEntries) is [var name, { Length: > 0 } pattern]
        && MatchNames.Contains(name) && UserPattern.TryParse(pattern, PatternDialect.Java, out _, out _);

    private static ConfigProblem? Refuse(bool isInvalid, string message) => isInvalid ? ConfigProblem.Config(message) : null;
}
