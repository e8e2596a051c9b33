using Compat.Log;
using Compat.Replication.Partitions;
using Compat.Web.Console.Records.Scanning;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Web.Console.Why;

/// <summary>Reads the facts about an offset from the leader's log.</summary>
internal static class RecordLookup
{
    public static RecordFacts Read(Partition partition, long offset)
    {
        PartitionLog log = partition.Log;
        var visibility = new LogVisibility(log);
        var facts = new RecordFacts
        {
            Topic = log.TopicPartition.Topic,
            Partition = log.TopicPartition.Partition,
            Offset = offset,
            Config = log.Config,
            StartOffset = log.LogStartOffset,
            EndOffset = visibility.EndOffset,
            InSync = partition.InSyncReplicas.Length,
            HasEnoughInSync = partition.HasEnoughInSync,
            DelayedOffset = visibility.DueOffset,
            DelayedDueMs = visibility.NextDueMs,
        };
        RecordBatchHeader batch = default;
        facts.Presence = offset < facts.StartOffset ? Presence.Deleted : offset >= facts.EndOffset ? Presence.NotWritten : Find(log, offset, out batch);
        if (facts.Presence != Presence.Present)
        {
            return facts;
        }

        facts.States = visibility.StatesOf(batch);
        facts.DueMs = visibility.DueMsOf(batch);
        foreach ((long producerId, long firstOffset) in visibility.OpenTransactions)
        {
            if ((facts.States & RecordStates.InOpenTransaction) != 0 ? producerId == batch.ProducerId
                : (facts.States & RecordStates.BehindOpenTransaction) != 0 && firstOffset <= offset && !(facts.Transaction?.FirstOffset < firstOffset))
            {
                facts.Transaction = new TransactionFacts { ProducerId = producerId, FirstOffset = firstOffset };
            }
        }

        return facts;
    }

    private static Presence Find(PartitionLog log, long offset, out RecordBatchHeader batch)
    {
        batch = default;
        try
        {
            using LogReadResult read = log.Read(offset, maxBytes: 1, FetchIsolation.LogEnd, minOneBatch: true);
            if (read.ErrorCode != ErrorCode.None || BatchBuffer.HeaderOf(read) is not { } header)
            {
                return read.ErrorCode switch
                {
                    ErrorCode.None => Presence.Compacted,
                    ErrorCode.OffsetOutOfRange => offset < read.LogStartOffset ? Presence.Deleted : Presence.NotWritten,
                    _ => Presence.Damaged,
                };
            }

            // The header suffices unless compaction has thinned the batch out, and a batch may have many megabytes.
            batch = header;
            if (batch.BaseOffset > offset || batch.RecordCount > batch.LastOffsetDelta)
            {
                return batch.BaseOffset > offset ? Presence.Compacted : Presence.Present;
            }

            byte[] bytes = new byte[batch.SizeInBytes];
            read.Records.Source!.Read(0, bytes);
            foreach (Record record in new RecordBatch(bytes).Records(log.Config.MaxDecompressedMessageBytes))
            {
                if (record.Offset == offset)
                {
                    return Presence.Present;
                }
            }

            return Presence.Compacted;
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or WireFormatException)
        {
            return Presence.Damaged;
        }
    }
}
