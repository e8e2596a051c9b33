using System.Globalization;
using Compat.Client.Cluster;
using Compat.Operations.Records;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Operations.Sending;

/// <summary>What a topic refuses or deletes. The default allows everything.</summary>
public sealed record TopicRules
{
    private const sbyte TopicResource = 2;
    private const sbyte BrokerResource = 4;
    private const long MsPerMinute = 60_000;
    private const long MsPerHour = 60 * MsPerMinute;
    private const long DefaultRetentionHours = 168;

    /// <summary>The partitions that it has, or can be created with.</summary>
    public int Partitions { get; init; } = int.MaxValue;

    /// <summary>A sentence on how to get more partitions.</summary>
    public string? PartitionAdvice { get; init; }

    /// <summary>Whether records need keys.</summary>
    public bool IsCompacted { get; init; }

    /// <summary>The setting <c>max.message.bytes</c>.</summary>
    public long MaxBatchBytes { get; init; } = long.MaxValue;

    /// <summary>Whether the following limits apply to the timestamps of the input.</summary>
    public bool UsesTimestamps { get; init; }

    /// <summary>The age at which records are deleted; negative if they stay.</summary>
    public long RetentionMs { get; init; } = -1;

    /// <summary>The setting <c>message.timestamp.before.max.ms</c>.</summary>
    public long MaxPastMs { get; init; } = long.MaxValue;

    /// <summary>The setting <c>message.timestamp.after.max.ms</c>.</summary>
    public long MaxFutureMs { get; init; } = long.MaxValue;

    /// <summary>
    /// Asks a cluster. A missing topic has a broker's defaults. Without the right to describe settings, only Kafka's default retention
    /// is assumed.
    /// </summary>
    public static async Task<TopicRules> ReadAsync(KafkaClient client, string topic, CancellationToken cancellation)
    {
        int? partitions = (await client.FindTopicAsync(topic, cancellation))?.Partitions.Count;
        Dictionary<string, string?> settings = await ReadSettingsAsync(client, partitions is null ? null : topic, cancellation);
        string policy = Text("cleanup.policy") ?? "delete";
        long retentionMs = Number("retention.ms")
            ?? (Number("retention.minutes") * MsPerMinute)
            ?? ((Number("retention.hours") ?? DefaultRetentionHours) * MsPerHour);
        return new TopicRules
        {
            Partitions = partitions ?? int.MaxValue,
            IsCompacted = policy.Contains("compact", StringComparison.Ordinal),
            MaxBatchBytes = Number("max.message.bytes") ?? Number("message.max.bytes") ?? long.MaxValue,
            UsesTimestamps = Text("message.timestamp.type") != "LogAppendTime",
            RetentionMs = policy.Contains("delete", StringComparison.Ordinal) ? retentionMs : -1,
            MaxPastMs = Number("message.timestamp.before.max.ms") ?? long.MaxValue,
            MaxFutureMs = Number("message.timestamp.after.max.ms") ?? long.MaxValue,
        };

        string? Text(string name) => settings.GetValueOrDefault(name) ?? settings.GetValueOrDefault($"log.{name}");
        long? Number(string name) => long.TryParse(Text(name), CultureInfo.InvariantCulture, out long number) ? number : null;
    }

    internal bool Expires(RecordLine record, long nowMs) =>
        UsesTimestamps && RetentionMs >= 0 && record.Timestamp >= 0 && nowMs - record.Timestamp > RetentionMs;

    /// <exception cref="LineException">The broker would refuse the record.</exception>
    internal void Check(RecordLine record, long size, string topic, long nowMs, Func<string, string, string> spell)
    {
        if (record.Partition >= Partitions)
        {
            string advice = $"{PartitionAdvice} With {spell(WriteOptions.KeepPartitionsName, "false")}, the keys choose the partitions.";
            throw new LineException(record.Line, $"The topic {topic} has no partition {record.Partition}. {advice.TrimStart()}");
        }

        if (IsCompacted && record.Key.IsNull)
        {
            string advice = record.IsEvent ? $" Use {spell(RecordFileOptions.KeyFieldName, "FIELD")}." : "";
            throw Refusal(
                ErrorCode.InvalidRecord, "cleanup.policy", $"The topic {topic} is compacted, so each record needs a key.{advice}");
        }

        if (size > MaxBatchBytes)
        {
            const string Setting = "max.message.bytes";
            throw Refusal(
                ErrorCode.MessageTooLarge, Setting, $"The record needs {size} bytes, and the topic's {Setting} allows {MaxBatchBytes}.");
        }

        if (UsesTimestamps && record.Timestamp is >= 0 and { } time && (time - nowMs > MaxFutureMs || nowMs - time > MaxPastMs))
        {
            string setting = time > nowMs ? "message.timestamp.after.max.ms" : "message.timestamp.before.max.ms";
            string reason = $"The timestamp {time} is further from now than the topic's {setting} allows. "
                + $"With {spell(WriteOptions.KeepTimestampsName, "false")}, records get the current time.";
            throw Refusal(ErrorCode.InvalidTimestamp, setting, reason);
        }

        LineException Refusal(ErrorCode error, string setting, string reason) =>
            new(record.Line, reason) { Error = error, Setting = setting };
    }

    private static async Task<Dictionary<string, string?>> ReadSettingsAsync(
        KafkaClient client, string? topic, CancellationToken cancellation)
    {
        Dictionary<string, string?> settings = [];
        try
        {
            int? broker = topic is null ? await client.LocateAsync(Destination.Controller, cancellation) : null;
            sbyte type = topic is null ? BrokerResource : TopicResource;
            var request = new DescribeConfigsRequest
            {
                Resources = [new() { ResourceType = type, ResourceName = topic ?? $"{broker}", ConfigurationKeys = null }],
            };
            Destination destination = broker is { } id ? new Destination.Broker(id) : Destination.Any;
            DescribeConfigsResponse response = await client.SendAsync(destination, client.Request(request), errorOf: null, cancellation);
            foreach (var setting in response.Results.SelectMany(result => result.Configs))
            {
                settings[setting.Name] = setting.Value;
            }
        }
        catch (KafkaException)
        {
            // Some services take records but describe no settings. They still enforce their limits.
        }

        return settings;
    }
}
