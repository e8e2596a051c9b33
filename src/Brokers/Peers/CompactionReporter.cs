using Compat.Log;
using Compat.Log.Cleaning;
using Compat.Replication.Partitions;
using Compat.Wire.Messages;
using CompactedPartition = Compat.Wire.Messages.ReportCompactionRequest.CompactedPartition;
using CompactedReplica = Compat.Wire.Messages.ReportCompactionResponse.CompactedReplica;

namespace Compat.Brokers.Peers;

/// <summary>Tells another replica how far this broker's logs are flushed and compacted, and starts the work that it waits for.</summary>
internal sealed class CompactionReporter(PartitionRegistry partitions, LogCleaner cleaner, TimeProvider time)
{
    /// <summary>The compacted offset of a replica that cannot tell.</summary>
    public const long Unknown = -1;

    private static TimeSpan MaxFlushWait => ReplicaCompaction.RequestTimeout / 2;

    private static TimeSpan PollInterval => TimeSpan.FromMilliseconds(5);

    public async Task<ReportCompactionResponse> ReportAsync(ReportCompactionRequest request)
    {
        await FlushAsync(request);
        return new ReportCompactionResponse { Replicas = request.Partitions.ConvertAll(Report) };
    }

    // The asking replica may not know yet that a new leader has lost its records, and has written others at their offsets.
    private static bool HasRecords(PartitionLog log, CompactedPartition asked) =>
        log.LogEndOffset >= asked.FlushOffset && (asked.FlushEpoch < 0 || log.EpochForOffset(asked.FlushOffset - 1) == asked.FlushEpoch);

    // A slow flush continues after this has returned.
    private async Task FlushAsync(ReportCompactionRequest request)
    {
        List<(PartitionLog Log, long End)> flushing = [];
        foreach (CompactedPartition asked in request.Partitions)
        {
            if (partitions.TryGet(asked.Topic, asked.Partition, out Partition? partition)
                && HasRecords(partition.Log, asked) && partition.Log.RecoveryPoint < asked.FlushOffset)
            {
                partition.Log.RequestFlush();
                flushing.Add((partition.Log, asked.FlushOffset));
            }
        }

        long start = time.GetTimestamp();
        while (flushing.Count > 0 && time.GetElapsedTime(start) < MaxFlushWait)
        {
            await Task.Delay(PollInterval, time);
            flushing.RemoveAll(each => each.Log.RecoveryPoint >= each.End);
        }
    }

    private CompactedReplica Report(CompactedPartition asked)
    {
        if (!partitions.TryGet(asked.Topic, asked.Partition, out Partition? partition))
        {
            return new CompactedReplica { CompactedOffset = Unknown };
        }

        // The offset is read first, so that a replica that has copied an older state of this log is part of the reported epoch.
        long compacted = partition.Log.Cleaning.FirstDirtyOffset;
        if (asked.RequestedOffset > compacted && partition.Log.Tombstones.Request(asked.RequestedOffset))
        {
            cleaner.Wake();
        }

        return new CompactedReplica
        {
            CompactedOffset = compacted,
            IsFlushed = HasRecords(partition.Log, asked) && partition.Log.RecoveryPoint >= asked.FlushOffset,
            PartitionEpoch = partition.Registration.PartitionEpoch,
        };
    }
}
