using System.Globalization;
using Compat.Log.Configuration;

namespace Compat.Brokers.Hosting;

/// <summary>Describes the durability of acknowledged records, for the ready line and the health page.</summary>
internal static class DurabilityPromise
{
    /// <summary>The promise for topics that set neither <c>flush.messages</c> nor <c>flush.ms</c> themselves.</summary>
    public static string Of(LogConfig topicDefaults)
    {
        long messages = topicDefaults.FlushMessages;
        long ms = topicDefaults.FlushMs;
        string power = messages == 1
            ? "and a loss of power (log.flush.interval.messages=1)"
            : messages == long.MaxValue && ms == long.MaxValue
                ? "but a loss of power only as far as the operating system has written it (--durable flushes it first)"
                : $"but a loss of power only once flushed ({Settings(messages, ms)})";
        return $"an acknowledged record outlives the process, {power}";
    }

    private static string Settings(long messages, long ms) => string.Join(", ", new[]
    {
        messages == long.MaxValue ? null : string.Create(CultureInfo.InvariantCulture, $"log.flush.interval.messages={messages}"),
        ms == long.MaxValue ? null : string.Create(CultureInfo.InvariantCulture, $"log.flush.interval.ms={ms}"),
    }.OfType<string>());
}
