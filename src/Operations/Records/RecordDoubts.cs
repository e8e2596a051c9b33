using System.Buffers.Text;
using System.IO.Hashing;
using System.Text;
using System.Text.RegularExpressions;

namespace Compat.Operations.Records;

/// <summary>Finds the records of one file that are well-formed, but would lose content or change their order.</summary>
internal sealed partial class RecordDoubts(RecordFileOptions options, WriteWarnings warnings)
{
    private const int MaxPlaces = 10_000;
    private const string HasValues = "values";

    private readonly Dictionary<(string? Topic, int? Partition, ulong Key), long> _lastOffsets = [];

    private string Choices => field ??= $"If the file has events, use {options.Spell(RecordFileOptions.ItemsName, "events")}. "
        + $"Otherwise use {options.Spell(RecordFileOptions.ItemsName, "records")}.";

    /// <exception cref="LineException">The record is refused.</exception>
    public void Check(RecordLine record)
    {
        if (record.IsEvent)
        {
            CheckPrintedKey(record, warnings);
            return;
        }

        if (record.IsVoid)
        {
            return;
        }

        LostBytes.Check(record, warnings, "compat pull copies a topic exactly, and so does an export with base 64.");
        CheckOrder(record);
        if (options.Items is null && record is not { Partition: not null, Offset: not null })
        {
            CheckIsNoEvent(record);
        }
    }

    /// <summary>A line of a key and a value may begin with what a consumer has printed before the key.</summary>
    public static void CheckPrintedKey(RecordLine record, WriteWarnings warnings)
    {
        if (record is { KeyField: null, Key.Bytes.Span: [_, ..] key } && key.IndexOfAny(":_\tT"u8) >= 0
            && Encoding.UTF8.GetString(key) is var text && ConsumerLabel().IsMatch(text))
        {
            warnings.Found(record.Line, $"The key {RecordLineReader.Quote(text)} is a label that a consumer has printed. "
                + "Print only keys and values, or use compat read --output json.", nameof(ConsumerLabel));
        }
    }

    [GeneratedRegex(@"\A((CreateTime|LogAppendTime)(:-?\d+)?|(Partition|Offset|Delivery|Epoch):(\d+|NOT_PRESENT)|NO_TIMESTAMP|NO_HEADERS|\S+Z\t\S+)(\t|\z)")]
    private static partial Regex ConsumerLabel();

    private static bool IsNumber(ReadOnlySpan<byte> text) => Utf8Parser.TryParse(text, out double _, out int used) && used == text.Length;

    /// <summary>Only the names have said that the file has records, and events can have the same ones.</summary>
    private void CheckIsNoEvent(RecordLine record)
    {
        bool hasAddress = record is not { Key.IsGiven: false, Topic: null, Partition: null, Headers: null };
        if (!hasAddress && !record.Value.IsGiven)
        {
            throw new LineException(record.Line, $"The record has neither a key nor a value. {Choices}");
        }

        string? dropped = record.Ignored ?? (record.Offset is not null && !hasAddress ? "offset" : null);
        if (dropped is not null && (record.Key.IsGiven || record.Value.IsGiven))
        {
            warnings.Found(record.Line, $"The file is read as records, so {RecordLineReader.Quote(dropped)} is dropped. {Choices}");
        }

        if (!hasAddress && record is { Timestamp: not null, Value.Bytes: { } value } && IsNumber(value.Span))
        {
            warnings.Found(record.Line, $"The time becomes the record's timestamp, and its value is only the number. {Choices}");
        }

        if (record.Value.IsGiven)
        {
            warnings.Settle(HasValues);
        }
        else if (record.Key.IsGiven)
        {
            warnings.Doubt(HasValues, record.Line, $"No record has a value, so each is a tombstone. {Choices}");
        }
    }

    private void CheckOrder(RecordLine record)
    {
        if (record.Offset is not { } offset || record is { Partition: null, Key.IsNull: true })
        {
            return;
        }

        // An export without partitions may mix several, so only the offsets of one key are comparable.
        (string?, int?, ulong) place = (record.Topic, record.Partition, record.Partition is null ? XxHash3.HashToUInt64(record.Key.Bytes!.Value.Span) : 0);
        bool isKnown = _lastOffsets.TryGetValue(place, out long last);
        if (isKnown && offset < last)
        {
            warnings.Found(record.Line, $"Offset {offset} follows offset {last}. Records are sent in the "
                + "file's order, so a key's older value can replace its newest. Export them oldest first.", nameof(CheckOrder));
        }

        if (isKnown || _lastOffsets.Count < MaxPlaces)
        {
            _lastOffsets[place] = offset;
        }
    }
}
