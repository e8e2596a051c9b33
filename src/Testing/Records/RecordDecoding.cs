using Compat.Operations.Values;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Testing.Cluster;
using Compat.Wire.Records;

namespace Compat.Testing.Records;

/// <summary>Creates the records of one read, and decodes their keys and values with the registry.</summary>
/// <param name="kafka">The cluster.</param>
/// <param name="topic">The topic.</param>
/// <param name="keys">The format of the keys; null leaves them undecoded until their text is needed.</param>
/// <param name="values">The same for the values.</param>
internal sealed class RecordDecoding(TestKafka kafka, string topic, PayloadFormat? keys, PayloadFormat? values)
{
    private readonly DeferredDecoder? _deferredKeys = keys is null ? new(kafka, topic, isKey: true) : null;
    private readonly DeferredDecoder? _deferredValues = values is null ? new(kafka, topic, isKey: false) : null;
    private PayloadDecoder? _keys;
    private PayloadDecoder? _values;

    /// <summary>Whether the registry is in use. A lookup would otherwise start it and create its topic.</summary>
    public static bool HasSchemas(TestKafka kafka) => kafka.Brokers.Any(broker => broker.Awake is { Parts.Console.HasSchemas: true });

    /// <summary>Notes whether the registry is in use. Stopped brokers could not tell that later.</summary>
    public void BeginBatch()
    {
        _deferredKeys?.TryOpen();
        _deferredValues?.TryOpen();
    }

    /// <exception cref="RegistryClientException">The registry does not answer.</exception>
    public KafkaRecord Decode(int partition, in Record record)
    {
        _keys ??= TryOpen(kafka, topic, keys, isKey: true);
        _values ??= TryOpen(kafka, topic, values, isKey: false);
        return new KafkaRecord(topic, partition, record)
        {
            DecodedKey = TryDecode(_keys, record),
            DecodedValue = TryDecode(_values, record),
            KeyDecoder = _deferredKeys,
            ValueDecoder = _deferredValues,
        };
    }

    public static PayloadDecoder? TryOpen(TestKafka kafka, string topic, PayloadFormat? format, bool isKey)
    {
        if (format is null || !HasSchemas(kafka))
        {
            return null;
        }

        PayloadFormat framing = format == PayloadFormat.Unprefixed ? PayloadFormat.Unprefixed : PayloadFormat.Auto;
        return new PayloadDecoder(ClusterRegistry.OpenSchemas(kafka), topic, isKey, framing) { TrustsSchemaIds = true };
    }

    public static SchemaValue? TryDecode(PayloadDecoder? decoder, in Record record)
    {
        decoder?.Decode(record);
        return decoder is { Kind: PayloadKind.Schema, Schema: { } schema }
            ? new SchemaValue(schema, decoder.MessageName, decoder.Text.ToArray(), decoder.Underlying(record).ToArray())
            : null;
    }
}
