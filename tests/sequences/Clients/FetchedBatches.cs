using System.Text;
using Compat.Wire.Records;

namespace Compat.Sequences.Tests;

internal sealed record FetchedRecord(long Offset, string? Key, string? Value, long Timestamp);

/// <summary>Reads the records of a response as a consumer does.</summary>
internal static class FetchedBatches
{
    private const string AbortMarkerKey = "\0\0\0\0";

    public static List<RecordBatch> Batches(this RecordsPayload payload)
    {
        List<RecordBatch> batches = [];
        foreach (RecordBatch batch in new RecordBatches(payload.IsNull ? default : payload.Memory))
        {
            batches.Add(batch);
        }

        return batches;
    }

    public static List<FetchedRecord> Decode(this RecordBatch batch)
    {
        List<FetchedRecord> records = [];
        foreach (var record in batch.Records())
        {
            string? key = record.IsKeyNull ? null : Encoding.Latin1.GetString(record.Key);
            string? value = record.IsValueNull ? null : Encoding.Latin1.GetString(record.Value).Trim();
            records.Add(new(record.Offset, key, value, record.Timestamp));
        }

        return records;
    }

    /// <summary>The records that a consumer at this position hands to its application.</summary>
    public static List<FetchedRecord> VisibleFrom(this FetchResponse.PartitionData partition, long position)
    {
        Queue<FetchResponse.AbortedTransaction> aborted = new((partition.AbortedTransactions ?? []).OrderBy(transaction => transaction.FirstOffset));
        HashSet<long> hiddenProducers = [];
        List<FetchedRecord> records = [];
        foreach (RecordBatch batch in partition.Records.Batches())
        {
            while (aborted.Count > 0 && aborted.Peek().FirstOffset <= batch.LastOffset)
            {
                hiddenProducers.Add(aborted.Dequeue().ProducerId);
            }

            if (batch.IsControl && batch.Decode() is [{ Key: AbortMarkerKey }, ..])
            {
                hiddenProducers.Remove(batch.ProducerId);
            }
            else if (!batch.IsControl && !(batch.IsTransactional && hiddenProducers.Contains(batch.ProducerId)))
            {
                records.AddRange(batch.Decode().Where(record => record.Offset >= position));
            }
        }

        return records;
    }

    public static long NextPosition(this FetchResponse.PartitionData partition, long position) =>
        partition.Records.Batches().Select(batch => batch.NextOffset).Append(position).Max();
}
