using System.Text;
using System.Text.Json;

namespace Compat.Schemas.Registry.Decisions;

/// <summary>A schema that a client registers, looks up or has checked.</summary>
public sealed class SchemaRequest
{
    /// <summary>Reads a request's body.</summary>
    /// <exception cref="RegistryException">A member has the wrong type.</exception>
    public SchemaRequest(JsonElement body)
    {
        string? text = body.Text("schema");
        Content = new(
            body.Text("schemaType") ?? "AVRO",
            string.IsNullOrWhiteSpace(text) ? [] : Encoding.UTF8.GetBytes(text),
            body.Find("references", JsonValueKind.Array, out JsonElement references) ? SchemaReference.Read(references) : [],
            SchemaMetadata.Read(body, "metadata"),
            RuleSet.Read(body, "ruleSet"));
        Id = body.Number("id") ?? -1;
        Version = body.Number("version") ?? 0;
    }

    /// <summary>Whether to normalize the schema, whatever the config says.</summary>
    public bool Normalize { get; init; }

    /// <summary>The text is empty if the request has no schema.</summary>
    internal SchemaContent Content { get; }

    /// <summary>Negative if the registry is to choose.</summary>
    internal int Id { get; }

    /// <summary>0 if the request has none, and -1 for the next.</summary>
    internal int Version { get; }
}
