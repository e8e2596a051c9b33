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
    private IRegistryConnection? _registry;
    private DeferredDecoder? _deferredKeys;
    private DeferredDecoder? _deferredValues;
    private PayloadDecoder? _keys;
    private PayloadDecoder? _values;

    /// <summary>Takes the cluster's current schemas. Call it after each fetch, because the cluster may be gone when the records are used.</summary>
    public void UpdateSchemas()
    {
        IRegistryConnection? current = kafka.Schemas.Read();
        bool losesCopy = _registry is RegistryCopy && current is not RegistryCopy;
        if (current is null || current == _registry || losesCopy)
        {
            return;
        }

        _registry = current;
        _keys = keys is { } keyFormat ? Open(current, topic, keyFormat, isKey: true) : null;
        _values = values is { } valueFormat ? Open(current, topic, valueFormat, isKey: false) : null;
        _deferredKeys = keys is null ? new(current, topic, isKey: true) : null;
        _deferredValues = values is null ? new(current, topic, isKey: false) : null;
    }

    /// <exception cref="RegistryClientException">The schemas are unavailable.</exception>
    public KafkaRecord Decode(int partition, in Record record) => new(topic, partition, record)
    {
        DecodedKey = TryDecode(_keys, record),
        DecodedValue = TryDecode(_values, record),
        KeyDecoder = _deferredKeys,
        ValueDecoder = _deferredValues,
    };

    public static PayloadDecoder Open(IRegistryConnection registry, string topic, PayloadFormat format, bool isKey)
    {
        PayloadFormat framing = format == PayloadFormat.Unprefixed ? PayloadFormat.Unprefixed : PayloadFormat.Auto;
        return new PayloadDecoder(ClusterSchemas.Open(registry), topic, isKey, framing) { TrustsSchemaIds = true };
    }

    public static SchemaValue? TryDecode(PayloadDecoder? decoder, in Record record)
    {
        decoder?.Decode(record);
        return decoder is { Kind: PayloadKind.Schema, Schema: { } schema }
            ? new SchemaValue(schema, decoder.MessageName, decoder.Text.ToArray(), decoder.Underlying(record).ToArray())
            : null;
    }
}
