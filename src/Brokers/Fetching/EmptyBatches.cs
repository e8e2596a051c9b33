using Compat.Log;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Brokers.Fetching;

/// <summary>
/// Handles a consumer's read that finds only a batch without records, such as the one that keeps the end offset of a loaded partition.
/// Java and librdkafka need it to reach the end. kafkajs and old sarama never pass it, and kafka-python 2.0 fails at it.
/// kafka-go goes back to offset 1 after a response that has nothing else.
/// </summary>
internal static class EmptyBatches
{
    private const short VersionOfOldKafkaPython = 4;
    private const short VersionOfKafkaGo = 10;
    private const int MaxSkipped = 16;

    /// <summary>Whether a version of Fetch gets empty batches.</summary>
    public static bool AreSentTo(short version) => version > VersionOfOldKafkaPython;

    /// <summary>Creates an empty batch that moves its reader to an offset.</summary>
    public static RecordsPayload Before(long offset)
    {
        byte[] batch = new byte[RecordBatch.HeaderSize];
        var header = new RecordBatchHeader
        {
            BaseOffset = offset - 1,
            BatchLength = RecordBatch.HeaderSize - RecordBatch.LogOverhead,
            PartitionLeaderEpoch = -1,
            Magic = 2,
            BaseTimestamp = RecordBatch.NoTimestamp,
            MaxTimestamp = RecordBatch.NoTimestamp,
            ProducerId = RecordBatch.NoProducerId,
            ProducerEpoch = RecordBatch.NoProducerEpoch,
            BaseSequence = RecordBatch.NoSequence,
        };
        header.Write(batch);
        RecordBatchPatch.UpdateCrc(batch);
        return batch;
    }

    /// <summary>
    /// Replaces such a read by the records that follow. True if none follow: the read must then not end the fetch's wait, or a client
    /// that stays before the batch would fetch without a pause.
    /// </summary>
    public static bool Skip(ref LogReadResult read, PartitionLog log, FetchPlan plan, int maxBytes, bool minOneBatch)
    {
        for (int skipped = 0; skipped < MaxSkipped && OffsetAfter(read.Records) is { } next; skipped++)
        {
            if (next < log.EndFor(plan.Isolation))
            {
                read.Dispose();
                read = log.Read(next, maxBytes, plan.Isolation, minOneBatch);
                continue;
            }

            if (!AreSentTo(plan.ApiVersion))
            {
                read.Dispose();
                read = read with { Records = RecordsPayload.Empty };
            }
            else if (MayBeKafkaGo(plan))
            {
                PrependLastRecords(ref read, log, next);
            }

            return true;
        }

        return false;
    }

    // kafka-go fetches one partition at a time. That condition also limits a response to one repeated batch.
    private static bool MayBeKafkaGo(FetchPlan plan) => plan is { ApiVersion: VersionOfKafkaGo, Targets.Count: 1 };

    /// <summary>
    /// Puts the last batch with records before the empty one. Consumers drop those records, because they lie below the fetch offset.
    /// Withholding the empty batch instead would keep other clients of this version, such as Java 2.2, from the log's end.
    /// </summary>
    private static void PrependLastRecords(ref LogReadResult read, PartitionLog log, long end)
    {
        try
        {
            if (FindRecordsBefore(log, end) is not { } offset)
            {
                return;
            }

            using LogReadResult last = log.Read(offset, maxBytes: 0, FetchIsolation.LogEnd, minOneBatch: true);
            byte[] both = [.. last.Records.Memory.Span, .. read.Records.Memory.Span];
            read.Dispose();
            read = read with { Records = both };
        }
        catch (IOException)
        {
            // The empty batch alone is still a valid response.
        }
    }

    /// <summary>The last offset of the last batch with records below an offset; null if the log has none nearby.</summary>
    private static long? FindRecordsBefore(PartitionLog log, long end)
    {
        for (int skipped = 0; skipped < MaxSkipped; skipped++)
        {
            long gapStart = log.IsGap(end - 1, end) ? log.FindGapStart(end - 1) : end;
            if (log.FindHeaderFrom(gapStart - 1) is not { } batch)
            {
                return null;
            }

            if (batch.RecordCount > 0)
            {
                return gapStart - 1;
            }

            end = batch.BaseOffset;
        }

        return null;
    }

    /// <summary>Null unless the records are exactly one empty batch.</summary>
    private static long? OffsetAfter(RecordsPayload records)
    {
        if (records.Size != RecordBatch.HeaderSize)
        {
            return null;
        }

        Span<byte> bytes = stackalloc byte[RecordBatch.HeaderSize];
        try
        {
            records.CopyTo(bytes);
        }
        catch (IOException)
        {
            // Sending the response meets the same failure and handles it.
            return null;
        }

        RecordBatchHeader header = RecordBatchHeader.Read(bytes);
        return header.SizeInBytes == RecordBatch.HeaderSize ? header.NextOffset : null;
    }
}
