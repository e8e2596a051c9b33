using System.Globalization;
using Compat.Client.Cluster;
using Compat.Wire.Messages;

namespace Compat.Operations.Redrive;

/// <summary>Finds the records that retention could delete before a worker reads them, if they kept their timestamp.</summary>
internal sealed class SourceRetention(KafkaClient client, CancellationToken cancellation)
{
    private const sbyte TopicResource = 2;
    private const long DayMs = 86_400_000;

    /// <summary>A record must have this time left, or half of a shorter retention.</summary>
    private const long MinLifeMs = DayMs;

    /// <summary>Kafka's default, for a user who may not read the topic's settings.</summary>
    private const long DefaultRetentionMs = 7 * DayMs;

    private readonly Dictionary<string, long> _maxAges = [];

    public async ValueTask<bool> ExpiresSoonAsync(string topic, long timestamp, long nowMs)
    {
        if (!_maxAges.TryGetValue(topic, out long maxAgeMs))
        {
            maxAgeMs = await ReadMaxAgeAsync(topic);
            _maxAges[topic] = maxAgeMs;
        }

        return timestamp >= 0 && nowMs - timestamp > maxAgeMs;
    }

    private async Task<long> ReadMaxAgeAsync(string topic)
    {
        var request = new DescribeConfigsRequest
        {
            Resources = [new() { ResourceType = TopicResource, ResourceName = topic, ConfigurationKeys = null }],
        };
        DescribeConfigsResponse response = await client.SendAsync(Destination.Any, client.Request(request), errorOf: null, cancellation);
        long retentionMs = long.TryParse(Find("retention.ms"), CultureInfo.InvariantCulture, out long ms) ? ms : DefaultRetentionMs;
        bool deletes = Find("cleanup.policy")?.Contains("delete", StringComparison.Ordinal) ?? true;
        if (retentionMs < 0 || !deletes || Find("message.timestamp.type") == "LogAppendTime")
        {
            return long.MaxValue;
        }

        return retentionMs - Math.Min(MinLifeMs, retentionMs / 2);

        string? Find(string name) => response.Results.SelectMany(each => each.Configs).FirstOrDefault(each => each.Name == name)?.Value;
    }
}
