using System.Globalization;
using System.Text;
using Compat.Text.Times;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Operations.Redrive;

/// <summary>A dead letter of a share group (KIP-1191), and the record that it stands for.</summary>
/// <param name="Partition">The partition of the dead-letter topic.</param>
/// <param name="Offset">The dead letter's offset in it.</param>
/// <param name="Source">The original record's partition.</param>
/// <param name="SourceOffset">Its offset there.</param>
/// <param name="Group">The share group that dead-lettered it.</param>
/// <param name="Deliveries">How often it was delivered.</param>
/// <param name="Reason">Why it was dead-lettered.</param>
/// <param name="Record">The parts of the original record that the dead letter has.</param>
public sealed record DeadLetter(
    int Partition, long Offset, TopicPartition Source, long SourceOffset, string Group, int Deliveries, string Reason, StoredRecord Record)
{
    private const string Prefix = "__dlq.errors.";

    /// <summary>Whether it has a copy of the record, and not only its location.</summary>
    public bool HasRecord => Record.Key is not null || Record.Value is not null || Record.Headers.Count > 0;

    // A producer may have sent nanoseconds, which are no date.
    private string Time => new TimeText(0).Format(Math.Max(0, Record.Timestamp))
        ?? string.Create(CultureInfo.InvariantCulture, $"timestamp {Record.Timestamp}");

    /// <summary>Parses a dead letter; null if the record is not one.</summary>
    public static DeadLetter? TryRead(int partition, StoredRecord record)
    {
        // The error headers follow the record's own, each once. If the record was itself a dead letter, its error headers come earlier.
        var errors = new Dictionary<string, string>();
        int own = record.Headers.Count;
        for (; own > 0; own--)
        {
            RecordHeader header = record.Headers[own - 1];
            if (header.Value is not { } value || !header.Key.StartsWith(Prefix, StringComparison.Ordinal))
            {
                break;
            }

            if (!errors.TryAdd(header.Key[Prefix.Length..], Encoding.UTF8.GetString(value.Span)))
            {
                break;
            }
        }

        if (!errors.TryGetValue("topic", out string? topic)
            || !int.TryParse(errors.GetValueOrDefault("partition"), NumberStyles.None, CultureInfo.InvariantCulture, out int source)
            || !long.TryParse(errors.GetValueOrDefault("offset"), NumberStyles.None, CultureInfo.InvariantCulture, out long offset))
        {
            return null;
        }

        int deliveries = int.TryParse(errors.GetValueOrDefault("delivery.count"), CultureInfo.InvariantCulture, out int count) ? count : 0;
        string group = errors.GetValueOrDefault("group", "");
        string reason = errors.GetValueOrDefault("message", "");
        StoredRecord original = record with { Headers = [.. record.Headers.Take(own)] };
        return new DeadLetter(partition, record.Offset, new TopicPartition(topic, source), offset, group, deliveries, reason, original);
    }

    /// <summary>Whether it matches the user's filters.</summary>
    public bool IsChosenBy(RedriveOptions options) =>
        (options.SourceTopic is null || options.SourceTopic == Source.Topic)
        && (options.SourcePartition is null || options.SourcePartition == Source.Partition)
        && options.FirstOffset <= SourceOffset && SourceOffset <= options.LastOffset
        && (options.Group is null || options.Group == Group)
        && (options.Reason is null || Reason.Contains(options.Reason, StringComparison.OrdinalIgnoreCase))
        && options.SinceMs <= Record.Timestamp && Record.Timestamp < options.BeforeMs;

    /// <summary>A line for the user.</summary>
    public string Describe(string topic) => string.Create(
        CultureInfo.InvariantCulture,
        $"{topic}-{Partition} offset {Offset}: {Source} offset {SourceOffset}, group {Group}, {Time}, {Deliveries} deliveries: {Reason}");
}
