using System.Buffers.Binary;
using Compat.Operations.Records;
using Compat.Operations.Values;
using Compat.Schemas.Formats;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Wire.Records;

namespace Compat.Operations.Sending;

/// <summary>Tests whether a schema id in the input means here what it meant where the record was read.</summary>
internal sealed class ImportedIds(string topic, bool isKey) : ISchemaLookup
{
    public const int PrefixBytes = 1 + sizeof(int);

    private readonly string _subject = WireFormat.SubjectOf(topic, isKey);
    private ParsedSchema? _candidate;

    private PayloadDecoder Prefixed => field ??= new PayloadDecoder(this, topic, isKey, PayloadFormat.Schema);

    private PayloadDecoder Unprefixed => field ??= new PayloadDecoder(this, topic, isKey, PayloadFormat.Unprefixed);

    /// <summary>The number before a payload; null if there is none. A GUID is a hash of its schema, so it needs no test.</summary>
    public static SchemaId? IdOf(ReadOnlySpan<byte> bytes) =>
        bytes is [0, _, _, _, _, ..] && BinaryPrimitives.ReadInt32BigEndian(bytes[1..]) is > 0 and var id ? new SchemaId(id) : null;

    ParsedSchema ISchemaLookup.Find(SchemaId id, string subject) => _candidate!;

    ParsedSchema? ISchemaLookup.TryFindLatest(string subject, out string? problem)
    {
        problem = null;
        return _candidate;
    }

    /// <summary>Null if the registry lacks the id, or does not answer.</summary>
    public ParsedSchema? Find(RemoteSchemas? registry, SchemaId id)
    {
        try
        {
            return registry?.Find(id, _subject);
        }
        catch (Exception e) when (e is SchemaException or RegistryClientException)
        {
            return null;
        }
    }

    /// <summary>The subject of an id that belongs neither to the topic nor to the record's origin; null for any other id.</summary>
    public string? UnrelatedSubject(RemoteSchemas registry, SchemaId id, string? origin)
    {
        IReadOnlyList<string> subjects = registry.SubjectsOf(id, _subject);
        return subjects.Count > 0 && subjects.All(IsUnrelated) ? subjects[0] : null;

        // Dead-letter topics and mirrors hold the records of a topic whose name is part of theirs.
        bool IsUnrelated(string subject)
        {
            string name = subject[(subject.LastIndexOf(':') + 1)..];
            string ending = WireFormat.SubjectOf("", isKey);
            return name.EndsWith(ending, StringComparison.Ordinal)
                ? !$"{topic} {origin}".Contains(name[..^ending.Length], StringComparison.Ordinal)
                : name.EndsWith(WireFormat.SubjectOf("", !isKey), StringComparison.Ordinal);
        }
    }

    /// <summary>Whether a schema decodes the bytes after an id as the given JSON. Without JSON, it must explain every byte.</summary>
    public bool Explains(ParsedSchema schema, ReadOnlyMemory<byte> bytes, byte[]? json) =>
        IdOf(bytes.Span) is not null && Decode(Prefixed, schema, bytes, json) && Prefixed.Id is not null;

    /// <summary>The same for bytes without an id, which may begin like one.</summary>
    public bool ExplainsUnprefixed(ParsedSchema schema, ReadOnlyMemory<byte> bytes, byte[]? json) =>
        Decode(Unprefixed, schema, bytes, json);

    private bool Decode(PayloadDecoder decoder, ParsedSchema schema, ReadOnlyMemory<byte> bytes, byte[]? json)
    {
        _candidate = schema;
        using var batch = new RecordBatchBuilder();
        batch.Append(0, isKey ? bytes : default, isKey ? default : bytes, []);
        bool explains = false;
        foreach (Record stored in new RecordBatch(batch.Build()).Records())
        {
            decoder.Decode(stored);
            explains = decoder.Kind == PayloadKind.Schema && Agrees(decoder, stored, json);
        }

        return explains;
    }

    private static bool Agrees(PayloadDecoder decoder, in Record stored, byte[]? json)
    {
        if (json is null)
        {
            return decoder.Suffix.IsEmpty || decoder.Window is not null;
        }

        try
        {
            return DecodedPayload.WithSuffix(decoder.Text, decoder.Suffix.Span, decoder.Window).SequenceEqual(json)
                || RecordEncoder.IsSameJson(json, decoder.Underlying(stored))
                || RecordEncoder.IsSameJson(json, decoder.Text);
        }
        catch (SchemaException)
        {
            return false;
        }
    }
}
