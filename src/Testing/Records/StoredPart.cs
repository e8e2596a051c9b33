using Compat.Schemas.Serdes;
using Compat.Schemas.Values;

namespace Compat.Testing.Records;

/// <summary>A record's key, value or header value during one comparison. The comparison and the <see cref="FormCheck"/> share its parsed JSON.</summary>
/// <param name="record">The record.</param>
/// <param name="name">What messages call it.</param>
/// <param name="bytes">The stored bytes.</param>
/// <param name="decoded">What a schema makes of them; null without one.</param>
internal sealed class StoredPart(KafkaRecord record, string name, ReadOnlyMemory<byte> bytes, SchemaValue? decoded)
{
    private JsonValue? _json;
    private bool? _isCopy;

    public KafkaRecord Record => record;

    public string Name => name;

    public ReadOnlySpan<byte> Bytes => bytes.Span;

    public SchemaValue? Decoded => decoded;

    public bool IsHeader { get; private init; }

    /// <summary>Whether <see cref="Json"/> costs nothing more.</summary>
    public bool IsParsed { get; private set; }

    /// <summary>The decoded data, or else the bytes, as JSON; null if they are not JSON.</summary>
    public JsonValue? Json
    {
        get
        {
            if (!IsParsed)
            {
                _json = ValuePattern.TryParse(decoded is null ? Bytes : decoded.Logical);
                IsParsed = true;
            }

            return _json;
        }
    }

    /// <summary>Whether it is a value that the test has sent to another topic. Such a copy says nothing about the application's serializer.</summary>
    public bool IsCopy => _isCopy ??= Sent?.IsCopy(record.Topic, Bytes) == true;

    private SentValues? Sent { get; init; }

    public static StoredPart? KeyOf(KafkaRecord record, SchemaValue? decoded) => record.KeyBytes is { } key ? new(record, "key", key, decoded) : null;

    public static StoredPart? ValueOf(KafkaRecord record, SchemaValue? decoded, SentValues? sent) =>
        record.ValueBytes is { } value ? new(record, "value", value, decoded) { Sent = sent } : null;

    public static StoredPart OfHeader(KafkaRecord record, string name, ReadOnlyMemory<byte> value) => new(record, name, value, decoded: null) { IsHeader = true };
}
