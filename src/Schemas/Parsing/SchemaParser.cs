using Compat.Schemas.Avro;
using Compat.Schemas.Formats;
using Compat.Schemas.Json;
using Compat.Schemas.Protobuf;

namespace Compat.Schemas.Parsing;

/// <summary>Passes a schema to the parser of its language.</summary>
public static class SchemaParser
{
    /// <summary>Parses a schema.</summary>
    /// <exception cref="SchemaException">The schema is invalid.</exception>
    public static ParsedSchema Parse(SchemaType type, SchemaSource source) => type switch
    {
        SchemaType.Avro => AvroSchema.Parse(source),
        SchemaType.Json => JsonSchema.Parse(source),
        _ => ProtobufSchema.Parse(source),
    };

    /// <summary>The language that the API's <c>schemaType</c> names, or null for an unknown name.</summary>
    public static SchemaType? TypeNamed(string name) => name switch
    {
        "AVRO" => SchemaType.Avro,
        "JSON" => SchemaType.Json,
        "PROTOBUF" => SchemaType.Protobuf,
        _ => null,
    };

    /// <summary>The API's <c>schemaType</c> of a language.</summary>
    public static string NameOf(SchemaType type) => type switch { SchemaType.Avro => "AVRO", SchemaType.Json => "JSON", _ => "PROTOBUF" };
}
