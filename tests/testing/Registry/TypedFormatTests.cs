using Avro;
using Avro.Generic;
using Compat.Testing.Tests.Typed;
using Confluent.Kafka.SyncOverAsync;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;

namespace Compat.Testing.Tests.Registry;

public class AvroBillingTests : BillingTests<GenericRecord>
{
    private static readonly RecordSchema EntrySchema = (RecordSchema)Avro.Schema.Parse(
        """{"type":"record","name":"Entry","fields":[{"name":"status","type":"string"},{"name":"amount","type":"int"}]}""");

    private protected virtual SchemaIdSerializerStrategy PlaceOfId => SchemaIdSerializerStrategy.Prefix;

    private protected override BillingFormat<GenericRecord> CreateFormat(TestKafka kafka)
    {
        var registry = new CachedSchemaRegistryClient(new SchemaRegistryConfig { Url = kafka.SchemaRegistryUrl });
        var serializer = new AvroSerializer<GenericRecord>(registry, new AvroSerializerConfig { SchemaIdStrategy = PlaceOfId });
        var deserializer = new AvroDeserializer<GenericRecord>(registry);
        return new(
            Create,
            record => new Entry((string)record["status"], (int)record["amount"]),
            (producer, consumer) =>
            {
                producer.SetValueSerializer(serializer);
                consumer.SetValueDeserializer(deserializer.AsSyncOverAsync());
            },
            topic => topic.Of<GenericRecord>(serializer, deserializer));
    }

    private static GenericRecord Create(Entry entry)
    {
        var record = new GenericRecord(EntrySchema);
        record.Add("status", entry.Status);
        record.Add("amount", entry.Amount);
        return record;
    }
}

[Trait("Needs", "Time")]
public class AvroHeaderBillingTests : AvroBillingTests
{
    private protected override SchemaIdSerializerStrategy PlaceOfId => SchemaIdSerializerStrategy.Header;
}

[Trait("Needs", "Time")]
public class JsonSchemaBillingTests : BillingTests<Entry>
{
    private protected override BillingFormat<Entry> CreateFormat(TestKafka kafka)
    {
        var registry = new CachedSchemaRegistryClient(new SchemaRegistryConfig { Url = kafka.SchemaRegistryUrl });
        var serializer = new JsonSerializer<Entry>(registry);
        var deserializer = new JsonDeserializer<Entry>(registry);
        return new(
            entry => entry,
            entry => entry,
            (producer, consumer) =>
            {
                producer.SetValueSerializer(serializer);
                consumer.SetValueDeserializer(deserializer.AsSyncOverAsync());
            },
            topic => topic.Of<Entry>(serializer, deserializer));
    }
}

/// <summary>One of Google's generated messages has the fields of an entry, so the tests need no code generator.</summary>
public class ProtobufBillingTests : BillingTests<EnumValue>
{
    private protected override BillingFormat<EnumValue> CreateFormat(TestKafka kafka) => new(
        entry => new EnumValue { Name = entry.Status, Number = entry.Amount },
        message => new Entry(message.Name, message.Number),
        new OwnSerializer<EnumValue>(EnumValue.Parser.ParseFrom, message => message.ToByteArray()).Configure,
        topic => topic.Of<EnumValue>(EnumValue.Parser.ParseFrom, message => message.ToByteArray()));
}
