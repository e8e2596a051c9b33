using System.Globalization;
using Compat.Client.Cluster;
using Compat.Wire.Messages;

namespace Compat.Operations.Redrive;

/// <summary>What a topic does with an old record.</summary>
/// <param name="IsCompacted">Null if the user may not read the topic's settings.</param>
/// <param name="MaxAgeMs">Retention could delete an older record before a worker reads it.</param>
internal sealed record DestinationSettings(bool? IsCompacted, long MaxAgeMs)
{
    private const sbyte TopicResource = 2;
    private const long DayMs = 86_400_000;

    /// <summary>A record must have this time left, or half of a shorter retention.</summary>
    private const long MinLifeMs = DayMs;

    /// <summary>Kafka's default, for a user who may not read the topic's settings.</summary>
    private const long DefaultRetentionMs = 7 * DayMs;

    public static async Task<DestinationSettings> ReadAsync(KafkaClient client, string topic, CancellationToken cancellation)
    {
        var request = new DescribeConfigsRequest
        {
            Resources = [new() { ResourceType = TopicResource, ResourceName = topic, ConfigurationKeys = null }],
        };
        DescribeConfigsResponse response = await client.SendAsync(Destination.Any, client.Request(request), errorOf: null, cancellation);
        long retentionMs = long.TryParse(Find("retention.ms"), CultureInfo.InvariantCulture, out long ms) ? ms : DefaultRetentionMs;
        string? policy = Find("cleanup.policy");
        bool deletes = policy?.Contains("delete", StringComparison.Ordinal) ?? true;
        bool expires = retentionMs >= 0 && deletes && Find("message.timestamp.type") != "LogAppendTime";
        long maxAgeMs = expires ? retentionMs - Math.Min(MinLifeMs, retentionMs / 2) : long.MaxValue;
        return new DestinationSettings(policy?.Contains("compact", StringComparison.Ordinal), maxAgeMs);

        string? Find(string name) => response.Results.SelectMany(each => each.Configs).FirstOrDefault(each => each.Name == name)?.Value;
    }

    public bool ExpiresSoon(long timestamp, long nowMs) => timestamp >= 0 && nowMs - timestamp > MaxAgeMs;
}
