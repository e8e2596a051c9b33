using System.Globalization;
using System.Text;
using Compat.Schemas.Serdes;
using Compat.Testing.Records;
using Compat.Wire.Records;

namespace Compat.Testing;

/// <summary>A record of a topic.</summary>
public sealed class KafkaRecord
{
    private const int MaxTextLength = 200;

    private readonly byte[]? _key;
    private readonly byte[]? _value;
    private IReadOnlyList<KeyValuePair<string, string?>>? _headers;
    private string? _keyJson;
    private string? _valueJson;

    internal KafkaRecord(string topic, int partition, in Record record)
    {
        Topic = topic;
        Partition = partition;
        Offset = record.Offset;
        Timestamp = DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(record.Timestamp, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));
        _key = record.IsKeyNull ? null : record.Key.ToArray();
        _value = record.IsValueNull ? null : record.Value.ToArray();
        var headerBytes = new List<RecordHeader>();
        foreach (RecordHeaderView header in record.Headers)
        {
            string key = Encoding.UTF8.GetString(header.Key);
            byte[]? value = header.IsValueNull ? null : header.Value.ToArray();
            headerBytes.Add(new RecordHeader(key, MemoryOf(value)));
        }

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

    /// <summary>The key's bytes as UTF-8 text; null if there is none. For a key with a schema, use <see cref="KeyText"/>.</summary>
    public string? Key
    {
        get
        {
            WasKeyRead = true;
            return TextOf(_key);
        }
    }

    /// <summary>The value's bytes as UTF-8 text; null if there is none. For a value with a schema, use <see cref="ValueText"/>.</summary>
    public string? Value
    {
        get
        {
            WasValueRead = true;
            return TextOf(_value);
        }
    }

    /// <summary>The key as JSON if the cluster's schema registry decodes it, and otherwise <see cref="Key"/>.</summary>
    /// <exception cref="InvalidOperationException">The schema is needed, and no broker had the registry's topic during the read.</exception>
    public string? KeyText => DecodedKey?.ToString() ?? (_keyJson ??= KeyDecoder?.Decode(this)) ?? Key;

    /// <summary>The value as JSON if the cluster's schema registry decodes it, and otherwise <see cref="Value"/>.</summary>
    /// <exception cref="InvalidOperationException">The schema is needed, and no broker had the registry's topic during the read.</exception>
    public string? ValueText => DecodedValue?.ToString() ?? (_valueJson ??= ValueDecoder?.Decode(this)) ?? Value;

    /// <summary>The bytes of the key; null if there is none.</summary>
    public ReadOnlyMemory<byte>? KeyBytes => MemoryOf(_key);

    /// <summary>The bytes of the value; null if there is none.</summary>
    public ReadOnlyMemory<byte>? ValueBytes => MemoryOf(_value);

    /// <summary>The headers in their order, with their values as UTF-8 text. Sending such a value again stores its original bytes.</summary>
    public IReadOnlyList<KeyValuePair<string, string?>> Headers =>
        _headers ??= HeaderBytes.Select(header => KeyValuePair.Create(header.Key, HeaderText.Decode(header.Value))).ToList();

    internal IReadOnlyList<RecordHeader> HeaderBytes { get; }

    /// <summary>The key as JSON; null unless the reader has decoded it with a schema.</summary>
    internal SchemaValue? DecodedKey { get; init; }

    /// <summary>The value as JSON; null unless the reader has decoded it with a schema.</summary>
    internal SchemaValue? DecodedValue { get; init; }

    /// <summary>Decodes the key on demand; null if the reader has already tried, or the cluster had no schemas.</summary>
    internal DeferredDecoder? KeyDecoder { get; init; }

    /// <summary>Decodes the value on demand; null if the reader has already tried, or the cluster had no schemas.</summary>
    internal DeferredDecoder? ValueDecoder { get; init; }

    /// <summary>Whether the key's bytes were read as text. Messages do not count.</summary>
    internal bool WasKeyRead { get; private set; }

    /// <summary>Whether the value's bytes were read as text. Messages do not count.</summary>
    internal bool WasValueRead { get; private set; }

    /// <summary>The value of the last header with this key, as UTF-8 text; null if the header or its value is missing.</summary>
    public string? Header(string key) => Headers.LastOrDefault(header => header.Key == key).Value;

    /// <summary>The record in one line. Data with a schema is decoded, other binary data is in hex, and long parts are truncated.</summary>
    public override string ToString()
    {
        string key = Show(_key, DecodedKey?.ToString() ?? _keyJson ?? KeyDecoder?.TryDecode(this));
        string value = Show(_value, DecodedValue?.ToString() ?? _valueJson ?? ValueDecoder?.TryDecode(this));
        string headers = HeaderBytes.Count == 0 ? "" : $", headers {string.Join(", ", HeaderBytes.Select(Show))}";
        return string.Create(CultureInfo.InvariantCulture, $"{Topic}-{Partition} offset {Offset}: key {key}, value {value}{headers}");
    }

    internal static string Show(KeyValuePair<string, string?> header) => $"{header.Key}={Show(HeaderText.Encode(header.Value))}";

    internal static string Show(RecordHeader header) => $"{header.Key}={Show(header.Value?.ToArray())}";

    internal static string Show(string? text) => text is null ? "null" : $"\"{Shorten(text)}\"";

    internal static string Shorten(string text) => text.Length > MaxTextLength ? string.Concat(text.AsSpan(0, MaxTextLength), "...") : text;

    private static string Show(byte[]? bytes, string? json) => json is null ? Show(bytes) : Shorten(json);

    // Without the type, a null array would convert to empty memory.
    private static ReadOnlyMemory<byte>? MemoryOf(byte[]? bytes) => bytes is null ? default(ReadOnlyMemory<byte>?) : bytes;

    private static string? TextOf(byte[]? bytes) => bytes is null ? null : Encoding.UTF8.GetString(bytes);

    // Binary data is more readable in hex than as replacement characters.
    internal static string Show(byte[]? bytes) => bytes is null || !IsBinary(bytes) ? Show(TextOf(bytes))
        : $"{bytes.Length} bytes {Convert.ToHexStringLower(bytes.AsSpan(0, Math.Min(bytes.Length, MaxTextLength / 4)))}";

    private static bool IsBinary(byte[] bytes) => TextOf(bytes)!.Any(letter => letter == '\uFFFD' || (char.IsControl(letter) && !char.IsWhiteSpace(letter)));
}
