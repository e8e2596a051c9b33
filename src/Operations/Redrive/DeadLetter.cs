using System.Globalization;
using System.Text;
using Compat.Text.Times;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Operations.Redrive;

/// <summary>A dead letter, and the record that it stands for.</summary>
/// <param name="Partition">The partition of the dead-letter topic.</param>
/// <param name="Offset">The dead letter's offset in it.</param>
/// <param name="Source">The original record's partition.</param>
/// <param name="SourceOffset">Its offset there.</param>
/// <param name="Group">The group that dead-lettered it.</param>
/// <param name="Deliveries">How often it was delivered; 0 if that is unknown.</param>
/// <param name="Reason">Why it was dead-lettered.</param>
/// <param name="Record">The parts of the original record that the dead letter has.</param>
public sealed record DeadLetter(
    int Partition, long Offset, TopicPartition Source, long SourceOffset, string Group, int Deliveries, string Reason, StoredRecord Record)
{
    private const string Prefix = "__dlq.errors.";

    /// <summary>Whether it has a copy of the record, and not only its location.</summary>
    public bool HasRecord => Record.Key is not null || Record.Value is not null || Record.Headers.Count > 0;

    /// <summary>Whether its headers name the original record.</summary>
    public bool HasSource => SourceOffset >= 0;

    /// <summary>Where a run sends its record; null if it stays.</summary>
    public TopicPartition? Destination { get; init; }

    /// <summary>The original record's timestamp, if a header has it.</summary>
    internal long? SourceTimestamp { get; init; }

    /// <summary>
    /// The topic in which the record first failed, if its place there is unknown. <see cref="Source"/> is then a retry topic, or missing.
    /// </summary>
    internal string? FirstTopic { get; init; }

    /// <summary>Whether its headers name the <see cref="HomeTopic"/>.</summary>
    internal bool HasTopic => HasSource || FirstTopic is not null;

    /// <summary>The topic to which the record belongs.</summary>
    internal string HomeTopic => FirstTopic ?? Source.Topic;

    /// <summary>The id that Wolverine gave the message.</summary>
    internal string? MessageId { get; init; }

    /// <summary>The record that a run sends for it; null if it stays.</summary>
    internal StoredRecord? Outgoing { get; init; }

    /// <summary>
    /// The source in the checksum of the progress. Only a share group's headers count, so that runs with any options agree on it.
    /// </summary>
    internal (int Partition, long Offset)? ProgressSource { get; init; }

    // A producer may have sent nanoseconds, which are no date.
    private string Time => new TimeText(0).Format(Math.Max(0, Record.Timestamp))
        ?? string.Create(CultureInfo.InvariantCulture, $"timestamp {Record.Timestamp}");

    /// <summary>Parses a share group's dead letter (KIP-1191); null if the record is not one.</summary>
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
        (HasTopic || !options.FiltersBySource)
        && (options.SourceTopic is null || options.SourceTopic == HomeTopic)
        && (FirstTopic is null || !options.FiltersByPlace)
        && (options.SourcePartition is null || options.SourcePartition == Source.Partition)
        && (!HasSource || (options.FirstOffset <= SourceOffset && SourceOffset <= options.LastOffset))
        && (options.Group is null || options.Group == Group)
        && (options.Reason is null || Reason.Contains(options.Reason, StringComparison.OrdinalIgnoreCase))
        && options.SinceMs <= Record.Timestamp && Record.Timestamp < options.BeforeMs;

    /// <summary>A line for the user.</summary>
    public string Describe(string topic)
    {
        string place = $"{topic}-{Partition} offset {Offset}";
        bool isOfShareGroup = ProgressSource is null;
        if (isOfShareGroup)
        {
            return $"{place}: {Source} offset {SourceOffset}, group {Group}, {Time}, {Deliveries} deliveries: {Reason}";
        }

        string source = this switch
        {
            { HasSource: true } => $"{Source} offset {SourceOffset}, ",
            { HasTopic: true } => $"{HomeTopic}, ",
            _ => "",
        };
        string group = Group.Length > 0 ? $"group {Group}, " : "";
        string destination = Destination is { } target && target != Source ? $", to {target}" : "";
        string reason = Reason.Length > 0 ? $": {Reason}" : "";
        return $"{place}: {source}{group}{Time}{destination}{reason}";
    }

    /// <summary>Any record as a dead letter of itself.</summary>
    internal static DeadLetter WithoutSource(int partition, StoredRecord record)
    {
        DeadLetter? ofShareGroup = TryRead(partition, record);
        return new DeadLetter(partition, record.Offset, new TopicPartition("", -1), -1, Group: "", Deliveries: 0, Reason: "", record)
        {
            ProgressSource = (ofShareGroup?.Source.Partition ?? -1, ofShareGroup?.SourceOffset ?? -1),
        };
    }
}
