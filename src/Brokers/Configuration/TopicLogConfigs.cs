using Compat.Brokers.Logging;
using Compat.Log.Configuration;
using Compat.Replication.Metadata;
using Compat.Text.Settings;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Configuration;

/// <summary>The current settings of each topic: its own values over the broker's.</summary>
/// <param name="broker">The broker's settings.</param>
/// <param name="logger">Reports invalid values in the metadata log.</param>
public sealed partial class TopicLogConfigs(DynamicBrokerConfig broker, ILogger<TopicLogConfigs> logger)
{
    private readonly FirstOccurrences _reported = new();

    /// <summary>The settings of a topic.</summary>
    public LogConfig Of(MetadataImage image, string topic)
    {
        LogConfig config = WithDefaultMinimum(Configured(image, topic), image, topic);
        if (TopicName.IsInternal(topic))
        {
            config = InternalLogConfigs.From(config, broker.Current.Storage.Cleaner);
        }

        if (TopicName.IsInternal(topic) || topic == SchemasTopic.Name)
        {
            config = config with { KeepsLostEnds = true };
        }

        if (UnreadSettings.Affect(image.Configs.Of(ConfigResource.Topic(topic)), broker.UnreadDefaults))
        {
            config = config with { KeepsAllRecords = true };
        }

        if (image.Topics.TryGet(topic, out TopicImage? found) && found.LoadedAtMs > 0)
        {
            config = config with { LoadedAtMs = found.LoadedAtMs };
        }

        // A schema id that a power failure has lost would be given to another schema. The internal topics have the offsets and
        // transactions of durable topics, and each of their records may depend on any earlier one.
        bool isDurable = topic == SchemasTopic.Name || (TopicName.IsInternal(topic) && image.Configs.HasDurableTopic);
        return isDurable ? config with { FlushMessages = 1 } : config;
    }

    /// <summary>Applies the controller's default for min.insync.replicas, if the topic has it.</summary>
    internal static LogConfig WithDefaultMinimum(LogConfig config, MetadataImage image, string topic) =>
        image.Configs.HasDefaultMinimum(topic) ? config with { MinInsyncReplicas = ConfigurationsImage.DefaultMinimum } : config;

    private LogConfig Configured(MetadataImage image, string topic)
    {
        IReadOnlyDictionary<string, string> own = image.Configs.Of(ConfigResource.Topic(topic));
        if (own.Count == 0)
        {
            return broker.Current.Topics.Log;
        }

        // A value that another version accepted must not keep a log from opening.
        foreach ((string name, string value) in own)
        {
            Check(topic, name, value);
        }

        return broker.Current.OfTopic(own);
    }

    private void Check(string topic, string name, string value)
    {
        if (!TopicConfigs.Catalog.TryGet(name, out ConfigDefinition? definition))
        {
            LogUnusable(name, topic, "there is no such setting");
            return;
        }

        string? problem = definition.ProblemWith(value);
        if (problem is not null && definition.DecidesRemoval)
        {
            LogCleanupSuspended(name, topic, problem, UnreadSettings.Correction($"--entity-type topics --entity-name {topic}", name));
        }
        else if (problem is not null)
        {
            LogUnusable(name, topic, problem);
        }
        else if (TopicConfigs.IsRemoved(name))
        {
            LogLevel level = _reported.LevelOf($"{topic} {name}");
            LogRemoved(level, name, topic);
        }
        else if (definition.HasRepetitions(value))
        {
            LogLevel level = _reported.LevelOf($"{topic} {name}");
            LogRepeated(level, name, topic);
        }
    }

    [LoggerMessage(Message = "Configuration {Name} of topic {Topic} repeats an entry, which counts once")]
    private partial void LogRepeated(LogLevel level, string name, string topic);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Configuration {Name} of topic {Topic} cannot be read: {Problem}. "
        + "Retention and compaction remove none of its records until you correct the value: {Command}")]
    private partial void LogCleanupSuspended(string name, string topic, string problem, string command);

    [LoggerMessage(Message = "Configuration {Name} of topic {Topic} has no effect, and Kafka 4 refuses it. Remove it from the topic")]
    private partial void LogRemoved(LogLevel level, string name, string topic);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Configuration {Name} of topic {Topic} is ignored: {Problem}")]
    private partial void LogUnusable(string name, string topic, string problem);
}
