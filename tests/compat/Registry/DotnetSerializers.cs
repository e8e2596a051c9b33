using Avro;
using Avro.Generic;
using Confluent.Kafka;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;
using Newtonsoft.Json.Linq;
using Schema = Confluent.SchemaRegistry.Schema;

namespace Compat.Clients.Tests.Registry;

/// <summary>Confluent's serializers for .NET, in the test's process.</summary>
internal sealed class DotnetSerializers(string url) : Serializers
{
    public override string[] Types => ["AVRO", "JSON"];

    /// <summary>The record's headers. If they are set, a serializer writes the schema's GUID there instead of an id before the value.</summary>
    public Headers? Headers { get; init; }

    public override async Task<byte[]> SerializeAsync(string topic, OrderSchema schema)
    {
        using var client = new CachedSchemaRegistryClient(new SchemaRegistryConfig { Url = url });
        SchemaType type = Enum.Parse<SchemaType>(schema.Type, ignoreCase: true);
        SchemaIdSerializerStrategy place = Headers is null ? SchemaIdSerializerStrategy.Prefix : SchemaIdSerializerStrategy.Header;
        List<SchemaReference> references = [];
        if (schema.Reference is var (name, text))
        {
            await client.RegisterSchemaAsync(name, new Schema(text, type));
            references.Add(new SchemaReference(name, name, 1));
        }

        var whole = new Schema(schema.Text, references, type);
        if (type == SchemaType.Json)
        {
            return await new JsonSerializer<JObject>(client, whole, new JsonSerializerConfig { SchemaIdStrategy = place }).SerializeAsync(JObject.Parse(schema.Value), ContextOf(topic));
        }

        // Automatic registration would write the referenced type into the schema.
        bool registers = references.Count == 0;
        if (!registers)
        {
            await client.RegisterSchemaAsync($"{topic}-value", whole);
        }

        var union = (UnionSchema)Avro.Schema.Parse($"[{schema.Reference?.Text ?? "\"null\""},{schema.Text}]");
        var config = new AvroSerializerConfig { AutoRegisterSchemas = registers, UseLatestVersion = !registers, SchemaIdStrategy = place };
        return await new AvroSerializer<GenericRecord>(client, config).SerializeAsync((GenericRecord)AvroOf(union[1], JObject.Parse(schema.Value)), ContextOf(topic));
    }

    public override async Task<string> DeserializeAsync(string topic, string type, byte[] bytes)
    {
        using var client = new CachedSchemaRegistryClient(new SchemaRegistryConfig { Url = url });
        JToken value = type == "JSON"
            ? await new JsonDeserializer<JObject>(client).DeserializeAsync(bytes, isNull: false, ContextOf(topic))
            : JsonOf(await new AvroDeserializer<GenericRecord>(client).DeserializeAsync(bytes, isNull: false, ContextOf(topic)));
        return value.ToString();
    }

    private static object AvroOf(Avro.Schema schema, JToken value)
    {
        if (schema is not RecordSchema fields)
        {
            return schema.Tag == Avro.Schema.Type.Int ? (int)value : (string)value!;
        }

        var record = new GenericRecord(fields);
        fields.Fields.ForEach(field => record.Add(field.Name, AvroOf(field.Schema, value[field.Name]!)));
        return record;
    }

    private static JToken JsonOf(object value) =>
        value is GenericRecord record ? new JObject(record.Schema.Fields.Select(field => new JProperty(field.Name, JsonOf(record[field.Name])))) : new JValue(value);

    private SerializationContext ContextOf(string topic) => new(MessageComponentType.Value, topic, Headers);
}
