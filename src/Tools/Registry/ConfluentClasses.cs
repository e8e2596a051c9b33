using Compat.Schemas.Formats;

namespace Compat.Tools.Registry;

/// <summary>The names of Confluent's Java classes, which scripts pass to the console tools.</summary>
internal static class ConfluentClasses
{
    public const string SerializationException = "org.apache.kafka.common.errors.SerializationException";

    public static string TitleOf(SchemaType type) => type switch { SchemaType.Avro => "Avro", SchemaType.Json => "JSON Schema", _ => "Protobuf" };

    public static string Formatter(SchemaType type) => $"io.confluent.kafka.formatter.{Package(type)}{Stem(type)}MessageFormatter";

    public static string Reader(SchemaType type) => $"io.confluent.kafka.formatter.{Package(type)}{Stem(type)}MessageReader";

    public static string Serializer(SchemaType type) => $"io.confluent.kafka.serializers.{Package(type)}Kafka{Stem(type)}Serializer";

    public static string Deserializer(SchemaType type) => $"io.confluent.kafka.serializers.{Package(type)}Kafka{Stem(type)}Deserializer";

    /// <summary>Whether the class is one of the three of a kind, such as <see cref="Reader"/>, and for which type.</summary>
    public static bool Is(string? className, Func<SchemaType, string> kind, out SchemaType type)
    {
        for (type = SchemaType.Avro; type <= SchemaType.Protobuf; type++)
        {
            if (className?.Trim() == kind(type))
            {
                return true;
            }
        }

        return false;
    }

    private static string Package(SchemaType type) => type switch { SchemaType.Avro => "", SchemaType.Json => "json.", _ => "protobuf." };

    private static string Stem(SchemaType type) => TitleOf(type).Replace("JSON ", "Json", StringComparison.Ordinal);
}
