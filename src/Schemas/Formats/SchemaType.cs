namespace Compat.Schemas.Formats;

/// <summary>The schema languages of the registry.</summary>
public enum SchemaType
{
    /// <summary>Apache Avro, the default.</summary>
    Avro,

    /// <summary>JSON Schema.</summary>
    Json,

    /// <summary>Protocol Buffers.</summary>
    Protobuf,
}
