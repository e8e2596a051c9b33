using System.Text;
using Compat.Client.Producing;
using Compat.Schemas.Formats;
using Compat.Schemas.Remote;
using Compat.Tools.Framework;
using Compat.Wire.Records;

namespace Compat.Tools.Registry;

/// <summary>Turns the text of a record's key and value into their stored form. Null stays null.</summary>
internal sealed class RecordSerializer
{
    private const string KafkaSerializers = "org.apache.kafka.common.serialization.";

    private SchemaSerializer? _key;
    private SchemaSerializer? _value;

    // The size of a key that is a number; 0 for text.
    private int _keyBytes;

    /// <summary>Follows the properties of Confluent's readers, which demand a schema for the value, and for a key without a serializer.</summary>
    public static RecordSerializer ForConsole(ToolRun run, Dictionary<string, string> properties, SchemaType type, string topic, bool hasKeys)
    {
        RemoteSchemas schemas = run.RegistryOfConsole(properties);
        var serializer = new RecordSerializer { _value = Demand(new SerializerSettings(properties, isKey: false)) };
        serializer._key = hasKeys && !serializer.UseKeySerializer(properties) ? Demand(new SerializerSettings(properties, isKey: true)) : null;
        return serializer;

        SchemaSerializer Demand(SerializerSettings settings)
        {
            string name = $"{settings.Part}.schema";
            return settings.HasSchema || settings.UsesLatest || settings.UsedId is not null
                ? Create(run, settings, type, schemas, topic, isOptional: false)!
                : throw new ToolException($"Must provide the {settings.Part} schema in either {name}, {name}.id, or {name}.file", ToolException.Config)
                {
                    Advice = settings.IsKey ? $"For keys that are text, set key.serializer={KafkaSerializers}StringSerializer." : "use.latest.version=true takes the registry's latest schema.",
                };
        }
    }

    /// <summary>False for a blank line, which is no JSON value and is skipped.</summary>
    public static bool HasText(ReadOnlyMemory<byte> line) => !line.Span.Trim((byte)' ').IsEmpty;

    /// <exception cref="ToolException">The record does not fit, or the registry refuses the schema.</exception>
    public ProducerRecord Serialize(in ProducerRecord record, long lineNumber)
    {
        RecordHeader[]? headers = record.Headers;
        string part = "key";
        try
        {
            ReadOnlyMemory<byte>? key = _keyBytes > 0 && record.Key is { } digits
                ? NumberOf(digits.Span)
                : SerializePart(record.Key, _key, ref headers);
            part = "value";
            ReadOnlyMemory<byte>? value = SerializePart(record.Value, _value, ref headers);
            return record with { Key = key, Value = value, Headers = headers };
        }
        catch (SchemaException e)
        {
            throw new ToolException($"The {part} on line {lineNumber} cannot be serialized. {e.Message}", ConfluentClasses.SerializationException);
        }
    }

    private static ReadOnlyMemory<byte>? SerializePart(
        ReadOnlyMemory<byte>? given, SchemaSerializer? schema, ref RecordHeader[]? headers) =>
        given is { } text && schema is not null ? ProducerRecord.BytesOf(schema.Serialize(text, ref headers)) : given;

    /// <summary>Null if an optional schema is neither given nor registered.</summary>
    public static SchemaSerializer? Create(
        ToolRun run, SerializerSettings settings, SchemaType type, RemoteSchemas schemas, string topic, bool isOptional)
    {
        try
        {
            return new SchemaSerializer(settings, settings.ReadSchema(type, run.Files, schemas, topic), schemas, topic);
        }
        catch (RegistryClientException e) when (e.IsNotFound && isOptional && !settings.HasSchema)
        {
            return null;
        }
        catch (Exception e) when (e is SchemaException or RegistryClientException)
        {
            bool lacksSchema = e is RegistryClientException { IsNotFound: true } && !settings.HasSchema && run.Arguments.Declares("schema");
            throw new ToolException($"The {settings.Part} schema cannot be used. {e.Message}", ConfluentClasses.SerializationException)
            {
                Advice = lacksSchema ? "--schema FILE registers the topic's first schema." : null,
            };
        }
    }

    /// <summary>False if keys have a schema.</summary>
    private bool UseKeySerializer(Dictionary<string, string> properties)
    {
        if (properties.GetValueOrDefault("key.serializer")?.Trim() is not { } className || ConfluentClasses.Is(className, ConfluentClasses.Serializer, out _))
        {
            return false;
        }

        _keyBytes = className switch
        {
            KafkaSerializers + "StringSerializer" or KafkaSerializers + "ByteArraySerializer" or KafkaSerializers + "UUIDSerializer" => 0,
            KafkaSerializers + "ShortSerializer" => sizeof(short),
            KafkaSerializers + "IntegerSerializer" => sizeof(int),
            KafkaSerializers + "LongSerializer" => sizeof(long),
            _ => throw new FormatException(
                $"Error initializing key.serializer: {className} is not built in. Use the String, ByteArray, UUID, Short, Integer or Long serializer of {KafkaSerializers[..^1]}."),
        };
        return true;
    }

    private byte[] NumberOf(ReadOnlySpan<byte> text)
    {
        long max = long.MaxValue >> (8 * (sizeof(long) - _keyBytes));
        long number = JavaText.TryParse(Encoding.UTF8.GetString(text), -max - 1, max) ?? throw new SchemaException($"key.serializer needs a whole number from {-max - 1} to {max}.");
        byte[] bytes = new byte[_keyBytes];
        for (int i = bytes.Length - 1; i >= 0; i--, number >>= 8)
        {
            bytes[i] = (byte)number;
        }

        return bytes;
    }
}
