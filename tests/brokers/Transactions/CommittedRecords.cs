using System.Text;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Transactions;

/// <summary>What a consumer with <c>isolation.level=read_committed</c> makes of an answer to Fetch.</summary>
internal static class CommittedRecords
{
    /// <summary>The values, without those of aborted transactions.</summary>
    public static string[] Of(FetchResponse.PartitionData data)
    {
        var values = new List<string>();
        foreach (RecordBatch batch in BatchesOf(data))
        {
            foreach (Wire.Records.Record record in batch.Records())
            {
                values.Add(Encoding.UTF8.GetString(record.Value));
            }
        }

        return [.. values];
    }

    /// <summary>The batches that hold them.</summary>
    public static List<RecordBatch> BatchesOf(FetchResponse.PartitionData data)
    {
        var batches = new List<RecordBatch>();
        var aborted = new HashSet<long>();
        var toCome = new PriorityQueue<long, long>((data.AbortedTransactions ?? []).Select(each => (each.ProducerId, each.FirstOffset)));
        foreach (RecordBatch batch in new RecordBatches(data.Records.Memory))
        {
            while (toCome.TryPeek(out long producerId, out long firstOffset) && firstOffset <= batch.LastOffset)
            {
                toCome.Dequeue();
                aborted.Add(producerId);
            }

            if (batch.IsControl)
            {
                aborted.Remove(batch.ProducerId);
            }
            else if (!batch.IsTransactional || !aborted.Contains(batch.ProducerId))
            {
                batches.Add(batch);
            }
        }

        return batches;
    }
}
