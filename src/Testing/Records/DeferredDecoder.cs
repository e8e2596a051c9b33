using Compat.Operations.Values;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Testing.Cluster;
using Compat.Wire.Records;

namespace Compat.Testing.Records;

/// <summary>Decodes the keys or the values of one read when a test or a message needs their text. It is thread-safe.</summary>
internal sealed class DeferredDecoder(TestKafka kafka, string topic, bool isKey)
{
    private readonly Lock _lock = new();
    private PayloadDecoder? _decoder;

    /// <summary>The JSON; null if the part has no schema.</summary>
    /// <exception cref="InvalidOperationException">The registry cannot be asked.</exception>
    public string? Decode(KafkaRecord record)
    {
        try
        {
            return DecodeWithRegistry(record);
        }
        catch (Exception e) when (IsOutage(e))
        {
            throw new InvalidOperationException(
                $"The {(isKey ? "key" : "value")} at {topic}-{record.Partition} offset {record.Offset} cannot be decoded "
                + $"without the schema registry. Use its text while the brokers run. {e.Message}", e);
        }
    }

    /// <summary>The JSON; null also if the registry could delay the caller or fails.</summary>
    public string? TryDecode(KafkaRecord record)
    {
        if (!TryOpen() || ClusterRegistry.MayStall(kafka))
        {
            return null;
        }

        try
        {
            return DecodeWithRegistry(record);
        }
        catch (Exception e) when (IsOutage(e))
        {
            return null;
        }
    }

    private static bool IsOutage(Exception e) =>
        e is RegistryClientException or InvalidOperationException or TimeoutException or OperationCanceledException or BrokerStartException;

    /// <summary>Whether the registry is in use, or was at an earlier call. It asks the registry nothing.</summary>
    public bool TryOpen()
    {
        lock (_lock)
        {
            _decoder ??= RecordDecoding.TryOpen(kafka, topic, PayloadFormat.Auto, isKey);
            return _decoder is not null;
        }
    }

    private string? DecodeWithRegistry(KafkaRecord record)
    {
        if (!TryOpen())
        {
            return null;
        }

        // The decoder reads a batch, and the record's own batch is gone.
        using var builder = new RecordBatchBuilder();
        builder.Append(record.Timestamp.ToUnixTimeMilliseconds(), record.KeyBytes, record.ValueBytes, [.. record.HeaderBytes]);
        SchemaValue? decoded = null;
        foreach (Record stored in new RecordBatch(builder.Build()).Records())
        {
            lock (_lock)
            {
                decoded = RecordDecoding.TryDecode(_decoder, stored);
            }
        }

        return decoded?.ToString();
    }
}
