using Compat.Client.Producing;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Operations.Redrive;

/// <summary>A record that owns its memory.</summary>
/// <param name="Offset">Its offset.</param>
/// <param name="Timestamp">ms since 1970.</param>
/// <param name="Key">The key, or null.</param>
/// <param name="Value">The value, or null.</param>
/// <param name="Headers">The headers, in order.</param>
public sealed record StoredRecord(long Offset, long Timestamp, byte[]? Key, byte[]? Value, IReadOnlyList<RecordHeader> Headers)
{
    /// <summary>The codec of its original batch. Topics limit the compressed size, so the record may not fit with another codec.</summary>
    public CompressionType Compression { get; init; }

    /// <summary>Whether a transaction of this cluster wrote it. That is false for every record that was loaded from a state.</summary>
    public bool IsFromLocalTransaction { get; init; }

    /// <summary>Its approximate size in a batch.</summary>
    public int Size => (Key?.Length ?? 0) + (Value?.Length ?? 0) + Headers.Sum(header => header.Key.Length + (header.Value?.Length ?? 0));

    /// <summary>Whether it has neither key nor value.</summary>
    internal bool IsEmpty => Key is null && Value is null;

    /// <summary>Why the search that selected it could not test its exclusions; null if it could.</summary>
    internal string? SearchProblem { get; init; }

    /// <summary>A hash of key, value and headers, valid within this process.</summary>
    public int HashContent()
    {
        var hash = new HashCode();
        Add(Key, Key?.Length);
        Add(Value, Value?.Length);
        foreach (RecordHeader header in Headers)
        {
            hash.Add(header.Key);
            Add(header.Value.GetValueOrDefault().Span, header.Value?.Length);
        }

        return hash.ToHashCode();

        void Add(ReadOnlySpan<byte> bytes, int? length)
        {
            hash.Add(length ?? -1);
            hash.AddBytes(bytes);
        }
    }

    /// <summary>Whether another record has the same key and value.</summary>
    public bool HasKeyAndValueOf(StoredRecord other) => Key.AsSpan().SequenceEqual(other.Key) && Value.AsSpan().SequenceEqual(other.Value);

    /// <summary>The record to send to a partition.</summary>
    public ProducerRecord For(TopicPartition partition) => new(partition.Topic, ProducerRecord.BytesOf(Key), ProducerRecord.BytesOf(Value))
    {
        Partition = partition.Partition,
        Timestamp = Timestamp,
        Headers = [.. Headers],
        Compression = Wire.Records.Compression.Of(Compression),
    };

    /// <summary>Copies a record out of its batch.</summary>
    public static StoredRecord Of(in Record record, CompressionType compression = CompressionType.None)
    {
        var headers = new List<RecordHeader>();
        foreach (RecordHeaderView header in record.Headers)
        {
            headers.Add(header.ToHeader());
        }

        byte[]? key = record.IsKeyNull ? null : record.Key.ToArray();
        byte[]? value = record.IsValueNull ? null : record.Value.ToArray();
        return new StoredRecord(record.Offset, record.Timestamp, key, value, headers) { Compression = compression };
    }

    /// <summary>Removes headers by name. A name that ends in * is a prefix.</summary>
    internal StoredRecord WithoutHeaders(IReadOnlyList<string> names) =>
        names.Count == 0 ? this : this with { Headers = [.. Headers.Where(header => !names.Any(name => Matches(name, header.Key)))] };

    /// <summary>Whether <see cref="WithoutHeaders"/> would remove a header for this name.</summary>
    internal bool HasHeader(string name) => Headers.Any(header => Matches(name, header.Key));

    private static bool Matches(string name, string key) =>
        name.EndsWith('*') ? key.AsSpan().StartsWith(name.AsSpan(..^1), StringComparison.Ordinal) : key == name;
}
