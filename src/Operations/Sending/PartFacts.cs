using Compat.Operations.Records;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;

namespace Compat.Operations.Sending;

/// <summary>The facts about one key or value, from the registry and the topic. Members may block.</summary>
internal sealed class PartFacts(TopicLookup lookup, RecordLine record, LinePart part) : IEncodingFacts
{
    public TopicEncoding Topic => new(
        HasSchema: lookup.Format.Schema is not null,
        HasSubject: lookup.Format.Subject is not null,
        IsUnprefixed: lookup.Format.Format == PayloadFormat.Unprefixed,
        lookup.Format.HoldsText);

    public bool HasGivenSchema => SchemaOf(SchemaOrigin.Given) is not null;

    public bool HasRegistry => lookup.Target.RegistryOfIds is not null;

    public IdStanding NamedId => Id switch
    {
        // A GUID is a hash of its schema, so it means the same everywhere.
        null => IdStanding.Related,
        var id when lookup.Ids.Find(Registry, id) is null => IdStanding.Unknown,
        _ => Relation,
    };

    public IdStanding PrefixId => lookup.Ids.Find(Registry, Id!) switch
    {
        null => IdStanding.Unknown,
        var schema => lookup.Ids.Explains(schema, Bytes, part.Decoded) ? Relation : IdStanding.Misfit,
    };

    public bool FitsTopicWithoutId => lookup.Ids.ExplainsUnprefixed(lookup.Schema.Schema, Bytes, json: null);

    /// <summary>The number that the record names, or else the one before its bytes.</summary>
    public SchemaId? Id => part.SchemaId switch
    {
        null => ImportedIds.IdOf(Bytes.Span),
        var text when int.TryParse(text, out int number) => new SchemaId(number),
        _ => null,
    };

    public string? UnrelatedSubject => lookup.Ids.UnrelatedSubject(Registry, Id!, record.Topic);

    /// <summary>The serialized form. A record that names its schema has JSON, and may have that form beside it.</summary>
    public ReadOnlyMemory<byte> Bytes => (NamesSchema ? part.Stored : part.Bytes).GetValueOrDefault();

    private bool NamesSchema => (part.SchemaId ?? part.Subject) is not null;

    private byte[]? Json => NamesSchema ? part.Bytes?.ToArray() ?? [.. "null"u8] : part.Decoded;

    private RemoteSchemas Registry => NamesSchema ? lookup.Target.Registry : lookup.Target.RegistryOfIds!;

    private IdStanding Relation => UnrelatedSubject is null ? IdStanding.Related : IdStanding.Unrelated;

    public bool FitsWithoutId(SchemaOrigin schema) => lookup.Ids.ExplainsUnprefixed(SchemaOf(schema)!.Schema, Bytes, Json);

    public bool FitsAfterId(SchemaOrigin schema) => lookup.Ids.Explains(SchemaOf(schema)!.Schema, Bytes, Json);

    /// <summary>Null if there is none, or if the encoder finds it by its name.</summary>
    public WriterSchema? SchemaOf(SchemaOrigin source) => source switch
    {
        SchemaOrigin.Given => lookup.Target.GivenSchema(record, lookup.IsKey),
        SchemaOrigin.Topic => lookup.Schema,
        _ => null,
    };
}
