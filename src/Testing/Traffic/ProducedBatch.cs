using System.IO.Hashing;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Testing.Traffic;

/// <summary>The records that a Produce request has for one partition. They may be malformed, and are valid until the response.</summary>
internal readonly record struct ProducedBatch(TopicPartition Partition, ReadOnlyMemory<byte> Bytes)
{
    private delegate T Selector<T>(in Record record);

    /// <summary>Converts the messages of an old producer, so that observers see only batches.</summary>
    public static ProducedBatch Of(TopicPartition partition, ReadOnlyMemory<byte> records)
    {
        if (LegacyMessages.IsLegacy(records.Span)
            && LegacyMessages.ConvertProduced(records, Compression.DefaultMaxDecompressedBytes, out ReadOnlyMemory<byte> batch, out _) == ErrorCode.None)
        {
            return new(partition, batch);
        }

        return new(partition, records);
    }

    /// <summary>A hash of each record's key and value. A retry may have other timestamps and other batches.</summary>
    public List<ulong> Fingerprints() =>
        Select(int.MaxValue, static (in Record record) => XxHash3.HashToUInt64(record.Value, (long)XxHash3.HashToUInt64(record.Key)));

    /// <summary>The first keys. A missing key is empty.</summary>
    public List<byte[]> Keys(int limit) => Select(limit, static (in Record record) => record.Key.ToArray());

    private List<T> Select<T>(int limit, Selector<T> selector)
    {
        List<T> results = [];
        try
        {
            foreach (RecordBatch batch in new RecordBatches(Bytes))
            {
                foreach (Record record in batch.Records())
                {
                    results.Add(selector(record));
                    if (results.Count == limit)
                    {
                        return results;
                    }
                }
            }
        }
        catch (WireFormatException)
        {
            // The broker reports malformed records to their client.
        }

        return results;
    }
}
