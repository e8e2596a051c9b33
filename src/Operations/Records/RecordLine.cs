using System.Globalization;
using Compat.Client.Producing;
using Compat.Operations.Findings;
using Compat.Schemas.Serdes;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Operations.Records;

/// <summary>A record as a file or a request describes it.</summary>
public sealed class RecordLine
{
    /// <summary>The line on which it begins, from 1.</summary>
    public long Line { get; init; }

    /// <summary>The topic, if it names one.</summary>
    public string? Topic { get; set; }

    /// <summary>The partition, if it names one.</summary>
    public int? Partition { get; set; }

    /// <summary>Milliseconds since 1970, or -1; null for the time of sending.</summary>
    public long? Timestamp { get; set; }

    /// <summary>The key.</summary>
    public LinePart Key { get; private set; } = new();

    /// <summary>The value.</summary>
    public LinePart Value { get; private set; } = new();

    /// <summary>The headers; null if it does not mention any.</summary>
    public RecordHeader[]? Headers { get; set; }

    /// <summary>
    /// Whether an export marked it as aborted or as a transaction marker. Sending it would expose a record that consumers never saw.
    /// </summary>
    public bool IsVoid { get; set; }

    /// <summary>Whether the file has only its value and perhaps its key, as an application sees them.</summary>
    public bool IsEvent { get; init; }

    /// <summary>A member or column that has data which only an export may lose.</summary>
    internal string? Ignored { get; set; }

    /// <summary>The offset that it had, as an export names it.</summary>
    internal long? Offset { get; private set; }

    /// <summary>The field or column that the key was taken from.</summary>
    internal string? KeyField { get; set; }

    /// <summary>The record of an event.</summary>
    public static RecordLine OfEvent(long line, ReadOnlyMemory<byte> value) =>
        new() { Line = line, IsEvent = true, Value = { Bytes = value, IsGiven = true } };

    /// <summary>The size of a batch with only this record. A record adds less than that to any batch.</summary>
    public long BatchSize()
    {
        // The attributes and two deltas take a byte each.
        long size = 3 + Field(Key.Bytes?.Length) + Field(Value.Bytes?.Length) + Varint(Headers?.Length ?? 0);
        foreach (RecordHeader header in Headers ?? [])
        {
            size += Field(header.KeySize) + Field(header.Value?.Length);
        }

        return RecordBatch.HeaderSize + Varint(size) + size;

        static long Field(int? length) => length is { } bytes ? Varint(bytes) + bytes : 1;
        static int Varint(long value) => (int)(long.Log2((2 * value) | 1) / 7) + 1;
    }

    /// <summary>A copy that can be encoded without changing this record.</summary>
    internal RecordLine Copy()
    {
        var copy = (RecordLine)MemberwiseClone();
        copy.Key = Key.Copy();
        copy.Value = Value.Copy();
        copy.Headers = Headers?.ToArray();
        return copy;
    }

    /// <summary>Takes the state of an exported record.</summary>
    internal void SetState(string? state)
    {
        IsVoid = state is "aborted" or "marker";
        if (state is not null)
        {
            Ignored = "state";
        }
    }

    /// <summary>Takes the offset of an exported record. Any other text is the data of an event.</summary>
    internal void SetOffset(ReadOnlySpan<byte> text)
    {
        if (long.TryParse(text, CultureInfo.InvariantCulture, out long offset) && offset >= -1)
        {
            Offset = offset;
        }
        else if (!text.IsEmpty && !text.SequenceEqual("null"u8))
        {
            Ignored = "offset";
        }
    }

    /// <summary>The record for a producer.</summary>
    public ProducerRecord ToRecord(string topic) =>
        new(topic, Key.Bytes, Value.Bytes) { Partition = Partition, Timestamp = Timestamp, Headers = Headers };
}

/// <summary>The key or the value of a <see cref="RecordLine"/>.</summary>
public sealed class LinePart
{
    private ReadOnlyMemory<byte>? _bytes;

    /// <summary>Whether the record mentions it, also as null.</summary>
    public bool IsGiven { get; set; }

    /// <summary>Whether the bytes are a CSV row as a JSON object of strings, to which a schema gives their types.</summary>
    public bool IsRow { get; set; }

    /// <summary>The bytes, or null.</summary>
    public ReadOnlyMemory<byte>? Bytes
    {
        get => _bytes ??= Row?.ToJson();
        set
        {
            _bytes = value;
            Row = null;
        }
    }

    /// <summary>The subject whose latest schema is to serialize the bytes, which are then JSON.</summary>
    public string? Subject { get; set; }

    /// <summary>The number or GUID of the schema that is to serialize the bytes.</summary>
    public string? SchemaId { get; set; }

    /// <summary>The full name of the Protobuf message.</summary>
    public string? Message { get; set; }

    /// <summary>How the bytes, which are then text, are to be encoded.</summary>
    public PayloadFormat Format { get; set; }

    /// <summary>Whether the bytes are known to be JSON, and not a string without its quotes.</summary>
    public bool IsJson { get; set; }

    /// <summary>Bytes to append after encoding, such as the window of a key.</summary>
    public ReadOnlyMemory<byte>? Suffix { get; set; }

    /// <summary>The bytes that the text was decoded from. They are sent unless the text was edited.</summary>
    public ReadOnlyMemory<byte>? Stored { get; set; }

    /// <summary>Whether a person has edited the text of <see cref="Stored"/>, and expects all other bytes to stay.</summary>
    internal bool IsEdit { get; set; }

    /// <summary>The JSON that an export has beside the stored bytes. It shows what their schema id meant.</summary>
    internal byte[]? Decoded { get; set; }

    /// <summary>The cells of <see cref="Bytes"/>, whose JSON is built only on demand.</summary>
    internal CsvRow? Row { get; set; }

    /// <summary>The separator of the row's file. It stays when filled placeholders replace <see cref="Row"/>.</summary>
    internal char Separator { get; set; } = ',';

    /// <summary>Whether the text was printed from a stored record, and not written by a person or an application.</summary>
    internal bool IsPrinted { get; set; }

    internal bool IsNull => Row is null && _bytes is null;

    internal LinePart Copy() => (LinePart)MemberwiseClone();
}

/// <summary>A record in the input is malformed. The message names its line.</summary>
public sealed class LineException(long line, string reason) : FormatException($"Line {line}: {reason}")
{
    /// <summary>The line on which the record begins, from 1.</summary>
    public long Line => line;

    /// <summary>The message without the line.</summary>
    public string Reason => reason;

    /// <summary>The error that a broker has for it.</summary>
    public ErrorCode Error { get; init; } = ErrorCode.InvalidRecord;

    /// <summary>The finding that the user can allow, if the record is otherwise valid.</summary>
    public FindingKind? Finding { get; init; }

    /// <summary>The topic's setting that refuses it, if any.</summary>
    public string? Setting { get; init; }
}
