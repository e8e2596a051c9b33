using System.Text;
using System.Text.Json;
using Compat.Schemas.Formats;
using Compat.Schemas.Parsing;
using Compat.Schemas.Registry;

namespace Compat.Schemas.Remote;

/// <summary>A schema's reference to a version of a subject.</summary>
/// <param name="Name">The name that the schema uses.</param>
/// <param name="Subject">The subject.</param>
/// <param name="Version">The version; -1 for the latest.</param>
public sealed record RemoteReference(string Name, string Subject, int Version);

/// <summary>A schema in a request to a registry, or in its response.</summary>
/// <param name="Type">The language.</param>
/// <param name="Text">The schema. It is empty in the response of an old registry to a registration.</param>
public sealed record RemoteSchema(SchemaType Type, string Text)
{
    /// <summary>The direct references.</summary>
    public IReadOnlyList<RemoteReference> References { get; init; } = [];

    /// <summary>The metadata as JSON.</summary>
    public string? Metadata { get; init; }

    /// <summary>The rule set as JSON.</summary>
    public string? RuleSet { get; init; }

    /// <summary>The id; 0 if the response has none.</summary>
    public int Id { get; init; }

    /// <summary>The GUID, which registries before Confluent 8.0 do not have.</summary>
    public string? Guid { get; init; }

    /// <summary>The subject. References without a context are in its context.</summary>
    public string? Subject { get; init; }

    /// <summary>The version in that subject; 0 if the response has none.</summary>
    public int Version { get; init; }

    /// <summary>Reads a list of references.</summary>
    /// <exception cref="JsonException">It is not such a list.</exception>
    public static List<RemoteReference> ReadReferences(JsonElement list)
    {
        List<RemoteReference> references = [];
        foreach (JsonElement item in list.ValueKind == JsonValueKind.Array ? list.EnumerateArray() : throw new JsonException("references are an array"))
        {
            references.Add(TextOf(item, "name") is { } name && TextOf(item, "subject") is { } subject && NumberOf(item, "version") is not 0 and var version
                ? new RemoteReference(name, subject, version)
                : throw new JsonException("each reference needs a name, a subject and a version"));
        }

        return references;
    }

    /// <exception cref="JsonException">The response is not a schema.</exception>
    internal static RemoteSchema Read(JsonElement json) => new(
        SchemaParser.TypeNamed(TextOf(json, "schemaType") ?? "AVRO") ?? throw new JsonException("schemaType is not AVRO, JSON or PROTOBUF"),
        TextOf(json, "schema") ?? (NumberOf(json, "id") != 0 ? "" : throw new JsonException("it has neither a schema nor an id")))
    {
        References = Has(json, "references", JsonValueKind.Array, out JsonElement references) ? ReadReferences(references) : [],
        Metadata = Has(json, "metadata", JsonValueKind.Object, out JsonElement metadata) ? metadata.GetRawText() : null,
        RuleSet = Has(json, "ruleSet", JsonValueKind.Object, out JsonElement rules) ? rules.GetRawText() : null,
        Id = NumberOf(json, "id"),
        Guid = TextOf(json, "guid"),
        Subject = TextOf(json, "subject"),
        Version = NumberOf(json, "version"),
    };

    internal static string? TextOf(JsonElement json, string name)
    {
        try
        {
            return Has(json, name, JsonValueKind.String, out JsonElement value) ? value.GetString() : null;
        }
        catch (InvalidOperationException)
        {
            throw new JsonException($"{name} is not valid Unicode");
        }
    }

    internal static int NumberOf(JsonElement json, string name) => Has(json, name, JsonValueKind.Number, out JsonElement value) && value.TryGetInt32(out int number) ? number : 0;

    /// <summary>The name of the first rule that applies to each written record; null if there is none.</summary>
    internal string? FindWriteRule()
    {
        if (RuleSet is null)
        {
            return null;
        }

        JsonElement rules = SchemaJson.Parse(RuleSet, "The rule set");
        return RulesOf("domainRules").Concat(RulesOf("encodingRules"))
            .Where(rule => TextOf(rule, "mode") != "READ" && !Has(rule, "disabled", JsonValueKind.True, out _))
            .Select(rule => TextOf(rule, "name") ?? "")
            .FirstOrDefault();

        IEnumerable<JsonElement> RulesOf(string phase) => Has(rules, phase, JsonValueKind.Array, out JsonElement list) ? list.EnumerateArray() : [];
    }

    /// <summary>The body of a registration or a lookup.</summary>
    internal byte[] ToRequest()
    {
        // The oldest registries refuse members that they do not know.
        JsonBuffer json = new JsonBuffer().Open('{').Name("schema").Value(Text).Member("schemaType", Type == SchemaType.Avro ? null : SchemaParser.NameOf(Type));
        SchemaReference.Write(json, StoredReferences());
        return json.RawMember("metadata", Utf8Of(Metadata)).RawMember("ruleSet", Utf8Of(RuleSet)).Close('}').Take();
    }

    internal SchemaReference[] StoredReferences() => [.. References.Select(reference => new SchemaReference(reference.Name, reference.Subject, reference.Version))];

    internal static bool Has(JsonElement json, string name, JsonValueKind kind, out JsonElement value)
    {
        value = default;
        return json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out value) && value.ValueKind == kind;
    }

    private static byte[]? Utf8Of(string? json) => json is null ? null : Encoding.UTF8.GetBytes(json);
}
