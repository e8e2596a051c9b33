using System.Globalization;
using Compat.Log;
using Compat.Log.Configuration;
using Compat.Replication.Metadata;

namespace Compat.Brokers.Hosting;

/// <summary>The durability of acknowledged records.</summary>
/// <param name="Sentence">The promise for the ready line and the health page.</param>
/// <param name="Summary">The same in a few words, for a terminal.</param>
internal sealed record DurabilityPromise(string Sentence, string Summary)
{
    public static DurabilityPromise Of(BrokerParts parts, BrokerOptions options)
    {
        if (options.IsEphemeral)
        {
            return new("all data is deleted at exit", "deleted at exit");
        }

        if (FindObstacle(parts, options) is { } obstacle)
        {
            return OnlyCrashes($"but no power failure, because {obstacle}");
        }

        LogConfig topics = parts.Config.Current.Topics.Log;
        return (topics.FlushMessages, topics.FlushMs) switch
        {
            (1, _) when DescribeUnflushed(parts) is { } exception => new(
                $"an acknowledged record survives crashes, and power failures (log.flush.interval.messages=1), except in {exception}",
                $"survives crashes, and power failures except in {exception}"),
            (1, _) => new("an acknowledged record survives crashes, and power failures (log.flush.interval.messages=1)", "survives crashes and power failures"),
            (long.MaxValue, long.MaxValue) => OnlyCrashes("but a power failure can lose it, because flushes are off"),
            var (messages, ms) => OnlyCrashes($"but power failures only once it is flushed ({Settings(messages, ms)})"),
        };
    }

    /// <summary>The topics whose own setting turns off the flush of each write; null if there are none.</summary>
    private static string? DescribeUnflushed(BrokerParts parts)
    {
        const int MaxNamed = 3;
        string[] topics =
        [
            .. parts.Image.Configs.ByResource
                .Where(each => each.Key.Type == ConfigResourceType.Topic && each.Value.GetValueOrDefault("flush.messages", "1").Trim() != "1")
                .Select(each => each.Key.Name)
                .Order(StringComparer.Ordinal),
        ];
        string more = topics.Length > MaxNamed ? $" and {topics.Length - MaxNamed} more" : "";
        return topics.Length == 0 ? null : $"topics with their own flush.messages ({string.Join(", ", topics.Take(MaxNamed))}{more})";
    }

    private static DurabilityPromise OnlyCrashes(string limit) => new($"an acknowledged record survives crashes, {limit}", $"survives crashes, {limit}");

    /// <summary>The reason why flushes protect nothing; null if none is known.</summary>
    private static string? FindObstacle(BrokerParts parts, BrokerOptions options)
    {
        if (parts.Storage.Context.LacksFlushes)
        {
            return "the file system cannot flush";
        }

        // The records are of no use without the metadata.
        StorageConfig storage = options.Config.Storage;
        string? directory = storage.LogDirs.Append(storage.MetadataLogDir).OfType<string>().FirstOrDefault(options.Storage.IsVolatile);
        return directory is null ? null : $"{directory} is in memory or on a volatile overlay";
    }

    private static string Settings(long messages, long ms) => string.Join(", ", new[]
    {
        messages == long.MaxValue ? null : string.Create(CultureInfo.InvariantCulture, $"log.flush.interval.messages={messages}"),
        ms == long.MaxValue ? null : string.Create(CultureInfo.InvariantCulture, $"log.flush.interval.ms={ms}"),
    }.OfType<string>());
}
