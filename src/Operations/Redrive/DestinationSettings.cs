using System.Globalization;
using Compat.Client.Cluster;
using Compat.Wire.Messages;

namespace Compat.Operations.Redrive;

/// <summary>What a topic does with an old record.</summary>
/// <param name="CleanupPolicy">Null if the user may not read the topic's settings.</param>
/// <param name="MaxAgeMs">The topic could refuse an older record, or delete it before a worker reads it.</param>
internal sealed record DestinationSettings(string? CleanupPolicy, long MaxAgeMs)
{
    private const sbyte TopicResource = 2;
    private const long DayMs = 86_400_000;

    /// <summary>A record must have this time left, or half of a shorter retention.</summary>
    private const long MinLifeMs = DayMs;

    /// <summary>Kafka's default, for a user who may not read the topic's settings.</summary>
    private const long DefaultRetentionMs = 7 * DayMs;

    /// <summary>The time for a request and for a difference of clocks, or half of a shorter limit for timestamps.</summary>
    private const long SendingMs = 60_000;

    public bool? IsCompacted => CleanupPolicy?.Contains("compact", StringComparison.Ordinal);

    public bool? Deletes => CleanupPolicy?.Contains("delete", StringComparison.Ordinal);

    public static async Task<DestinationSettings> ReadAsync(KafkaClient client, string topic, CancellationToken cancellation)
    {
        var request = new DescribeConfigsRequest
        {
            Resources = [new() { ResourceType = TopicResource, ResourceName = topic, ConfigurationKeys = null }],
        };
        DescribeConfigsResponse response = await client.SendAsync(Destination.Any, client.Request(request), errorOf: null, cancellation);
        var settings = new DestinationSettings(Find("cleanup.policy"), MaxAgeMs: long.MaxValue);
        if (Find("message.timestamp.type") == "LogAppendTime")
        {
            return settings;
        }

        long retentionMs = Number("retention.ms") ?? DefaultRetentionMs;
        long keptMs = retentionMs >= 0 && settings.Deletes != false ? retentionMs - Math.Min(MinLifeMs, retentionMs / 2) : long.MaxValue;

        // Before Kafka 4.0, the older setting applies unless the newer one is set.
        long acceptedMs = Number("message.timestamp.before.max.ms") is long beforeMs and < long.MaxValue
            ? beforeMs
            : Number("message.timestamp.difference.max.ms") ?? long.MaxValue;
        return settings with { MaxAgeMs = Math.Min(keptMs, acceptedMs - Math.Min(SendingMs, acceptedMs / 2)) };

        long? Number(string name) => long.TryParse(Find(name), CultureInfo.InvariantCulture, out long number) ? number : null;

        string? Find(string name) => response.Results.SelectMany(each => each.Configs).FirstOrDefault(each => each.Name == name)?.Value;
    }

    public bool IsTooOld(long timestamp, long nowMs) => timestamp >= 0 && nowMs - timestamp > MaxAgeMs;
}
