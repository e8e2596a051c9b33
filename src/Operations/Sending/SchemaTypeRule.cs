using System.Text.Json;
using Compat.Schemas.Formats;
using Compat.Schemas.Json.Loading;
using Compat.Schemas.Parsing;

namespace Compat.Operations.Sending;

/// <summary>The one rule that decides a schema's language: the file's ending, or else the content.</summary>
internal static class SchemaTypeRule
{
    /// <summary>The language that a user names as avro, json or protobuf, in any case; null for another name.</summary>
    public static SchemaType? Named(string name) => SchemaParser.TypeNamed(name.ToUpperInvariant());

    /// <param name="path">The file's name; empty for a text without one.</param>
    /// <param name="read">Gives the text, if the ending does not decide.</param>
    /// <exception cref="FormatException">The text is JSON, but no schema.</exception>
    public static SchemaType Of(string path, Func<string> read)
    {
        string ending = Path.GetExtension(path).ToLowerInvariant();
        if (ending is ".avsc" or ".proto")
        {
            return ending == ".avsc" ? SchemaType.Avro : SchemaType.Protobuf;
        }

        string text = read();
        JsonElement root;
        try
        {
            root = SchemaJson.Parse(text, allowComments: true, allowTrailingText: true);
        }
        catch (SchemaException)
        {
            // The parser of the language reports the syntax error.
            bool isMeantAsJson = ending == ".json" || text.AsSpan().TrimStart() is ['{' or '[' or '"', ..];
            return isMeantAsJson ? SchemaType.Json : SchemaType.Protobuf;
        }

        if (IsOnlyAvro(root))
        {
            return SchemaType.Avro;
        }

        // JSON Schema ignores unknown members, so any other JSON would be a schema that accepts every value.
        return IsJsonSchema(root) ? SchemaType.Json : throw new FormatException(
            $"The JSON has no keyword of JSON Schema that describes a value, such as \"type\" or \"properties\". {DescribeLook(root)}");
    }

    /// <summary>A file for imports may have only named schemas, at any depth.</summary>
    private static bool IsJsonSchema(JsonElement node)
    {
        if (node.ValueKind != JsonValueKind.Object || !node.EnumerateObject().Any())
        {
            return false;
        }

        List<JsonProperty> members = [.. node.EnumerateObject()];
        return members.Exists(member => IsKeyword(member.Name) && !IsCommonInRecords(member.Name))
            || members.TrueForAll(member => IsKeyword(member.Name) || IsJsonSchema(member.Value));
    }

    private static bool IsKeyword(string name) => name is "definitions" or "$comment"
        || Vocabulary.SyntaxOf(name, Draft.V7) != Syntax.Unknown
        || Vocabulary.SyntaxOf(name, Draft.V2019) != Syntax.Unknown;

    private static bool IsCommonInRecords(string keyword) => keyword is "title" or "description" or "default" or "format" or "items";

    private static string DescribeLook(JsonElement root)
    {
        if (root.ValueKind == JsonValueKind.Object && root.TryGetProperty("fields", out _))
        {
            return "It looks like an Avro record that lacks \"type\": \"record\".";
        }

        if (root.ValueKind == JsonValueKind.Object && root.TryGetProperty("schema", out _))
        {
            return "It looks like a wrapper around a schema. Use the content of its member \"schema\".";
        }

        return "It looks like a record's value. Use the schema of that value, or add \"$schema\" if it is meant to accept every value.";
    }

    /// <summary>A type's name, a union and a named type are no JSON Schema.</summary>
    private static bool IsOnlyAvro(JsonElement root) =>
        root.ValueKind is JsonValueKind.String or JsonValueKind.Array
        || (root.ValueKind == JsonValueKind.Object
            && root.TryGetProperty("type", out JsonElement type)
            && type.ToString() is "record" or "enum" or "fixed");
}
