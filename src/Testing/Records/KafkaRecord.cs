using System.Globalization;
using System.Text;
using Compat.Schemas.Serdes;
using Compat.Wire.Records;

namespace Compat.Testing;

/// <summary>A record of a topic.</summary>
public sealed class KafkaRecord
{
    private const int MaxTextLength = 200;

    private readonly byte[]? _key;
    private readonly byte[]? _value;

    internal KafkaRecord(string topic, int partition, in Record record)
    {
        Topic = topic;
        Partition = partition;
        Offset = record.Offset;
        Timestamp = DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(record.Timestamp, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));
        _key = record.IsKeyNull ? null : record.Key.ToArray();
        _value = record.IsValueNull ? null : record.Value.ToArray();
        var headers = new List<KeyValuePair<string, string?>>();
        var headerBytes = new List<RecordHeader>();
        foreach (RecordHeaderView header in record.Headers)
        {
            string key = Encoding.UTF8.GetString(header.Key);
            byte[]? value = header.IsValueNull ? null : header.Value.ToArray();
            headers.Add(new(key, TextOf(value)));
            headerBytes.Add(new RecordHeader(key, MemoryOf(value)));
        }

        Headers = headers;
        HeaderBytes = headerBytes;
    }

    /// <summary>Its topic.</summary>
    public string Topic { get; }

    /// <summary>Its partition.</summary>
    public int Partition { get; }

    /// <summary>Its offset in the partition.</summary>
    public long Offset { get; }

    /// <summary>Its creation time, or its append time if the topic uses LogAppendTime.</summary>
    public DateTimeOffset Timestamp { get; }

    /// <summary>The key as UTF-8 text; null if there is none.</summary>
    public string? Key => TextOf(_key);

    /// <summary>The value as UTF-8 text; null if there is none.</summary>
    public string? Value => TextOf(_value);

    /// <summary>The bytes of the key; null if there is none.</summary>
    public ReadOnlyMemory<byte>? KeyBytes => MemoryOf(_key);

    /// <summary>The bytes of the value; null if there is none.</summary>
    public ReadOnlyMemory<byte>? ValueBytes => MemoryOf(_value);

    /// <summary>The headers in their order, with their values as UTF-8 text.</summary>
    public IReadOnlyList<KeyValuePair<string, string?>> Headers { get; }

    internal IReadOnlyList<RecordHeader> HeaderBytes { get; }

    /// <summary>The key as JSON; null unless the reader has decoded it with a schema.</summary>
    internal SchemaValue? DecodedKey { get; init; }

    /// <summary>The value as JSON; null unless the reader has decoded it with a schema.</summary>
    internal SchemaValue? DecodedValue { get; init; }

    /// <summary>The value of the last header with this key, as UTF-8 text; null if the header or its value is missing.</summary>
    public string? Header(string key) => Headers.LastOrDefault(header => header.Key == key).Value;

    /// <summary>The record in one line. Long keys and values are truncated.</summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Topic}-{Partition} offset {Offset}: ")
            + $"key {Show(_key, DecodedKey)}, value {Show(_value, DecodedValue)}"
            + (Headers.Count == 0 ? "" : $", headers {string.Join(", ", Headers.Select(Show))}");

    internal static string Show(KeyValuePair<string, string?> header) => $"{header.Key}={header.Value ?? "null"}";

    internal static string Show(string? text) => text is null ? "null" : $"\"{Shorten(text)}\"";

    internal static string Shorten(string text) => text.Length > MaxTextLength ? string.Concat(text.AsSpan(0, MaxTextLength), "...") : text;

    private static string Show(byte[]? bytes, SchemaValue? decoded) => decoded is null ? Show(bytes) : Shorten(decoded.ToString());

    // Without the type, a null array would convert to empty memory.
    private static ReadOnlyMemory<byte>? MemoryOf(byte[]? bytes) => bytes is null ? default(ReadOnlyMemory<byte>?) : bytes;

    private static string? TextOf(byte[]? bytes) => bytes is null ? null : Encoding.UTF8.GetString(bytes);

    // Binary data is more readable in hex than as replacement characters.
    internal static string Show(byte[]? bytes) => bytes is null || !IsBinary(bytes) ? Show(TextOf(bytes))
        : $"{bytes.Length} bytes {Convert.ToHexStringLower(bytes.AsSpan(0, Math.Min(bytes.Length, MaxTextLength / 4)))}";

    private static bool IsBinary(byte[] bytes) => TextOf(bytes)!.Any(letter => letter == '\uFFFD' || (char.IsControl(letter) && !char.IsWhiteSpace(letter)));
}
