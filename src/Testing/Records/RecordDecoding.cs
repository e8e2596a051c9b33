using System.Text;
using Compat.Schemas.Formats;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Testing.Cluster;
using Compat.Wire.Records;

namespace Compat.Testing.Records;

/// <summary>Decodes the keys and values that are in the registry's format, for one reader.</summary>
internal sealed class RecordDecoding
{
    private readonly TestKafka _kafka;
    private readonly RecordDecoder _keys;
    private readonly RecordDecoder _values;

    public RecordDecoding(TestKafka kafka)
    {
        RemoteSchemas schemas = ClusterRegistry.OpenSchemas(kafka);
        _kafka = kafka;
        _keys = new RecordDecoder(schemas, isKey: true) { Form = ValueForm.Logical };
        _values = new RecordDecoder(schemas, isKey: false) { Form = ValueForm.Logical };
    }

    /// <exception cref="RegistryClientException">The registry does not answer.</exception>
    public KafkaRecord Decode(string topic, int partition, in Record record)
    {
        // A lookup would start the registry and create its topic.
        if (!_kafka.Brokers.Any(broker => broker.Awake is { Parts.Console.HasSchemas: true }))
        {
            return new KafkaRecord(topic, partition, record);
        }

        return new KafkaRecord(topic, partition, record)
        {
            DecodedKey = TryDecode(_keys, record, topic),
            DecodedValue = TryDecode(_values, record, topic),
        };
    }

    private static string? TryDecode(RecordDecoder decoder, in Record record, string topic)
    {
        try
        {
            return decoder.TryDecode(record, topic) ? Encoding.UTF8.GetString(decoder.Json) : null;
        }
        catch (SchemaException)
        {
            // Other binary data can begin like the registry's format.
            return null;
        }
    }
}
