using Compat.Schemas.Formats;

namespace Compat.Schemas.Serdes;

/// <summary>A user's choice of how keys or values are decoded and encoded.</summary>
public enum PayloadFormat
{
    /// <summary>What the bytes give complete evidence for.</summary>
    Auto,

    /// <summary>The registry's schema, with logical values.</summary>
    Schema,

    /// <summary>The registry's schema, with the JSON of Confluent's tools.</summary>
    AvroJson,

    /// <summary>The envelope of Kafka Connect's JSON converter, with logical values.</summary>
    Connect,

    /// <summary>The bytes as they are.</summary>
    Text,

    /// <summary>Two digits for each byte.</summary>
    Hex,

    /// <summary>Kafka's ShortSerializer.</summary>
    JavaShort,

    /// <summary>Kafka's IntegerSerializer.</summary>
    JavaInteger,

    /// <summary>Kafka's LongSerializer.</summary>
    JavaLong,

    /// <summary>Kafka's FloatSerializer.</summary>
    JavaFloat,

    /// <summary>Kafka's DoubleSerializer.</summary>
    JavaDouble,

    /// <summary>A UUID in 16 bytes.</summary>
    Uuid,

    /// <summary>The subject's latest schema, with logical values. The bytes have no schema id and no message index.</summary>
    Unprefixed,
}

/// <summary>The names and properties of the formats.</summary>
public static class PayloadFormats
{
    private static readonly string[] NamesByValue =
        ["auto", "schema", "avro-json", "connect", "text", "hex", "short", "int", "long", "float", "double", "uuid", "unprefixed"];

    /// <summary>The names that users write.</summary>
    public static IReadOnlyList<string> Names => NamesByValue;

    /// <summary>The format with a name; null if there is none.</summary>
    public static PayloadFormat? Parse(string name) => Array.IndexOf(NamesByValue, name) is >= 0 and var at ? (PayloadFormat)at : null;

    /// <summary>The error for an option or member whose value names no format.</summary>
    public static string Unknown(string option, string name) =>
        $"{option} must be one of {string.Join(", ", NamesByValue)}, not {SchemaJson.Quote(name)}.";

    /// <summary>The name that users write.</summary>
    public static string Name(this PayloadFormat format) => NamesByValue[(int)format];

    /// <summary>Whether it works only with a registry.</summary>
    public static bool NeedsSchema(this PayloadFormat format) =>
        format is PayloadFormat.Schema or PayloadFormat.AvroJson or PayloadFormat.Unprefixed;

    /// <summary>Whether it never uses a registry.</summary>
    public static bool IsPlain(this PayloadFormat format) => format != PayloadFormat.Auto && !format.NeedsSchema();

    /// <summary>The form of logical types.</summary>
    public static ValueForm Form(this PayloadFormat format) => format switch
    {
        PayloadFormat.Schema or PayloadFormat.Unprefixed => ValueForm.Logical,
        PayloadFormat.AvroJson => ValueForm.Underlying,
        _ => ValueForm.Either,
    };
}
