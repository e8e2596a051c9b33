using Compat.Operations.Records;
using Compat.Schemas.Formats;
using Compat.Schemas.Serdes;
using Compat.Wire.Records;

namespace Compat.Operations.Filtering;

/// <summary>
/// The keys or the values of records as people read them: JSON for the registry's formats, and otherwise the stored bytes. It decodes each
/// record at most once, and reports failures without throwing. One thread at a time may use it.
/// </summary>
public sealed class PayloadText : ISchemaLookup
{
    /// <summary>Larger payloads are not decoded, because their JSON needs several times their size.</summary>
    public const int MaxDecodedBytes = 4 << 20;

    /// <summary>Binary data often looks like a schema id. After so many unknown ids, no new one is looked up.</summary>
    public const int MaxUnknownIds = 100;

    private const int MaxKnownIds = 10_000;

    /// <summary>Ordinary JSON is at most this many times its payload. So a preview still finds a mismatch at the payload's end.</summary>
    private const int OrdinaryExpansion = 64;

    /// <summary>The decoder's limit counts escapes, which are removed afterwards.</summary>
    private const int BytesPerEscape = 6;

    private readonly Dictionary<SchemaId, Lookup> _lookups = [];
    private readonly ISchemaLookup _schemas;
    private readonly RecordDecoder _decoder;
    private readonly string _topic;
    private readonly bool _isKey;
    private ParsedSchema? _schema;
    private int _unknownIds;
    private bool _isCurrent;

    /// <summary>Reads the keys or the values of a topic.</summary>
    public PayloadText(ISchemaLookup schemas, string topic, bool isKey)
    {
        _schemas = schemas;
        _topic = topic;
        _isKey = isKey;
        _decoder = new RecordDecoder(this, isKey);
    }

    /// <summary>The format of the last text; null if that is the stored bytes.</summary>
    public SchemaType? Type { get; private set; }

    /// <summary>The schema that the last record names, also if it could not be decoded.</summary>
    public SchemaId? Id { get; private set; }

    /// <summary>Why the last record with an <see cref="Id"/> could not be decoded.</summary>
    public string? Problem { get; private set; }

    /// <summary>Discards the decoded text. Call it before each record.</summary>
    public void Reset() => _isCurrent = false;

    /// <summary>The text, which is valid until the next <see cref="Reset"/>.</summary>
    public ReadOnlySpan<byte> Of(in Record record) => Read(record, cutAfterBytes: int.MaxValue);

    /// <summary>The JSON and its schema, if the payload can be decoded. It is valid until the next <see cref="Reset"/>.</summary>
    public DecodedPayload Decoded(in Record record)
    {
        Of(record);
        return Type is null ? default : DecodedPayload.Of(_decoder);
    }

    /// <summary>
    /// The text, or a start of it that exceeds <paramref name="shownBytes"/>. A few bytes can describe millions of items.
    /// </summary>
    public ReadOnlySpan<byte> StartOf(in Record record, int shownBytes)
    {
        int payloadBytes = Math.Min(_isKey ? record.Key.Length : record.Value.Length, MaxDecodedBytes);
        return Read(record, (shownBytes * BytesPerEscape) + (payloadBytes * OrdinaryExpansion));
    }

    private ReadOnlySpan<byte> Read(in Record record, int cutAfterBytes)
    {
        ReadOnlySpan<byte> bytes = _isKey ? record.Key : record.Value;
        bool isCut = Type is not null && _decoder.IsCut;
        if (!_isCurrent || isCut)
        {
            _decoder.CutAfterBytes = cutAfterBytes;
            _isCurrent = true;
            Type = null;
            Id = null;
            Problem = null;
            bool isNull = _isKey ? record.IsKeyNull : record.IsValueNull;
            bool mayHaveId = bytes is [0 or 1, ..] || record.Headers.Count > 0;
            if (mayHaveId && !isNull)
            {
                Decode(record, bytes);
            }
        }

        return Type is null ? bytes : _decoder.Json;
    }

    /// <inheritdoc/>
    ParsedSchema ISchemaLookup.Find(SchemaId id, string subject) => _schema!;

    private void Decode(in Record record, ReadOnlySpan<byte> bytes)
    {
        if (WireFormat.Read(bytes[..Math.Min(bytes.Length, 32)], record.Headers, _isKey, out _) is not { IsPlausible: true } id)
        {
            return;
        }

        Id = id;
        if (bytes.Length > MaxDecodedBytes)
        {
            Problem = $"It has more than {MaxDecodedBytes >> 20} MB, so it is not decoded.";
            return;
        }

        Lookup found = Find(id);
        _schema = found.Schema;
        Problem = found.Problem;
        try
        {
            Type = _schema is not null && _decoder.TryDecode(record, _topic) ? _schema.Type : null;
        }
        catch (SchemaException e)
        {
            Problem = e.Message;
        }
    }

    private Lookup Find(SchemaId id)
    {
        if (_lookups.TryGetValue(id, out Lookup? found))
        {
            return found;
        }

        if (_unknownIds >= MaxUnknownIds)
        {
            return new Lookup(null, "Its schema was not looked up, because too many other records name unknown schemas.");
        }

        try
        {
            found = new Lookup(_schemas.Find(id, WireFormat.SubjectOf(_topic, _isKey)), null);
        }
        catch (SchemaException e)
        {
            found = new Lookup(null, e.Message);
            _unknownIds++;
        }

        if (_lookups.Count >= MaxKnownIds)
        {
            _lookups.Clear();
        }

        _lookups[id] = found;
        return found;
    }

    private sealed record Lookup(ParsedSchema? Schema, string? Problem);
}

/// <summary>The <see cref="PayloadText"/> of a record's key and value.</summary>
public sealed class RecordText(ISchemaLookup schemas, string topic)
{
    /// <summary>The key.</summary>
    public PayloadText Key { get; } = new(schemas, topic, isKey: true);

    /// <summary>The value.</summary>
    public PayloadText Value { get; } = new(schemas, topic, isKey: false);

    /// <summary>Discards the decoded text. Call it before each record.</summary>
    public void Reset()
    {
        Key.Reset();
        Value.Reset();
    }
}
