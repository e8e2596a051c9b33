using Compat.Operations.Values;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Wire.Records;

namespace Compat.Testing.Records;

/// <summary>Decodes the keys or the values of one read when a test or a message needs their text. It is thread-safe.</summary>
/// <param name="registry">The schemas at the time of the read.</param>
/// <param name="topic">The topic.</param>
/// <param name="isKey">Whether it decodes keys.</param>
internal sealed class DeferredDecoder(IRegistryConnection registry, string topic, bool isKey)
{
    private readonly Lock _lock = new();
    private PayloadDecoder? _decoder;

    /// <summary>The JSON; null if the part has no schema.</summary>
    /// <exception cref="InvalidOperationException">The schemas were unavailable during the read.</exception>
    public string? Decode(KafkaRecord record)
    {
        try
        {
            return DecodeWithRegistry(record);
        }
        catch (RegistryClientException e)
        {
            throw new InvalidOperationException(
                $"The {(isKey ? "key" : "value")} at {topic}-{record.Partition} offset {record.Offset} cannot be decoded "
                + $"without the schema registry. Read the record again while the brokers run. {e.Message}", e);
        }
    }

    /// <summary>The JSON; null also if the schemas were unavailable.</summary>
    public string? TryDecode(KafkaRecord record)
    {
        try
        {
            return DecodeWithRegistry(record);
        }
        catch (RegistryClientException)
        {
            return null;
        }
    }

    private string? DecodeWithRegistry(KafkaRecord record)
    {
        // The decoder reads a batch, and the record's own batch is gone.
        using var builder = new RecordBatchBuilder();
        builder.Append(record.Timestamp.ToUnixTimeMilliseconds(), record.KeyBytes, record.ValueBytes, [.. record.HeaderBytes]);
        SchemaValue? decoded = null;
        lock (_lock)
        {
            _decoder ??= RecordDecoding.Open(registry, topic, PayloadFormat.Auto, isKey);

            // A long often begins like a schema id, and its last three bytes may fit that schema.
            _decoder.TrustsSchemaIds = !isKey || record.KeyBytes?.Length != sizeof(long);
            foreach (Record stored in new RecordBatch(builder.Build()).Records())
            {
                decoded = RecordDecoding.TryDecode(_decoder, stored);
            }
        }

        return decoded?.ToString();
    }
}
