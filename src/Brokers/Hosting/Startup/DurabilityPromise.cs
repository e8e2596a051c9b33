using System.Globalization;
using Compat.Log.Configuration;

namespace Compat.Brokers.Hosting;

/// <summary>Describes the durability of acknowledged records, for the ready line and the health page.</summary>
internal static class DurabilityPromise
{
    /// <summary>The promise for topics that set neither <c>flush.messages</c> nor <c>flush.ms</c> themselves.</summary>
    public static string Of(LogConfig topicDefaults, bool isEphemeral)
    {
        if (isEphemeral)
        {
            return "all data is deleted at exit";
        }

        string power = (topicDefaults.FlushMessages, topicDefaults.FlushMs) switch
        {
            (1, _) => "and power failures (log.flush.interval.messages=1)",
            (long.MaxValue, long.MaxValue) => "but only --durable protects it from power failures",
            var (messages, ms) => $"but power failures only once it is flushed ({Settings(messages, ms)})",
        };
        return $"an acknowledged record survives crashes, {power}";
    }

    /// <summary>The same promise in a few words, for a terminal.</summary>
    public static string Summarize(LogConfig topicDefaults, bool isEphemeral)
    {
        if (isEphemeral)
        {
            return "deleted at exit";
        }

        return topicDefaults.FlushMessages == 1 ? "survives crashes and power failures" : "survives crashes; add --durable to survive power failures";
    }

    private static string Settings(long messages, long ms) => string.Join(", ", new[]
    {
        messages == long.MaxValue ? null : string.Create(CultureInfo.InvariantCulture, $"log.flush.interval.messages={messages}"),
        ms == long.MaxValue ? null : string.Create(CultureInfo.InvariantCulture, $"log.flush.interval.ms={ms}"),
    }.OfType<string>());
}
