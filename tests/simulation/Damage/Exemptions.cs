using Compat.Log;
using Compat.Log.Segments;
using Compat.Replication.Metadata;
using Compat.Simulation.Choosing;
using Compat.Simulation.Damage.Witnesses;
using Compat.Simulation.Nodes;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Simulation.Damage;

/// <summary>Every exception to the rule that damage changes nothing for a client. Each has a reason that no code can remove.</summary>
internal static class Exemptions
{
    /// <summary>Without flushes, a power failure of all nodes loses records without any damage. The nodes are killed instead.</summary>
    public static bool MayAllLosePower(Plan plan) => plan.IsFlushed;

    /// <summary>A torn write in the only transaction log may hide later epochs, so its transactional ids get new producer ids.</summary>
    public static bool MayHaveTornWrite(SimulationContext context) => context is { Brokers.Count: 1, Story.HasLostPower: true };

    /// <summary>With min.insync.replicas=1, the last replica acknowledges records that have no second copy. Clients rest while the others are away.</summary>
    public static bool HasOnlyCopy(Plan plan, Moment moment) => plan.MinInSync == 1 && moment == Moment.StoppedLast;

    /// <summary>
    /// A process sends the batches that it has written or verified without reading them, and the client verifies the checksum. They stay whole while it runs. So do
    /// all segments of a running single broker, whose later appends would be lost with the hit batches.
    /// </summary>
    public static bool IsInUse(SimulationContext context, SimulatedBroker broker, string path, long startedMs)
    {
        bool isOfClients = DiskCopy.PartitionOf(path)?.Topic.StartsWith('_') == false;
        return DiskCopy.IsSegment(path) && (context.Brokers.Count == 1 || (isOfClients && (broker.Disk.LastModifiedMs(path) >= startedMs || IsVerified(broker, path))));
    }

    /// <summary>
    /// An ordinary crash could have left the same disk, so only a node that has the lost records can tell. The whole nodes start first if the others
    /// would suffice without it: a voter that lags, or a last replica with <see cref="HasOnlyCopy"/>.
    /// </summary>
    public static bool LooksLikeCrash(Injury injury, Backup backup)
    {
        if (injury.Harm == Harm.NodeReturn)
        {
            return backup.IsOfLatestRun;
        }

        if (injury.After.IsCleanlyStopped || injury.Partition is not { } partition)
        {
            return false;
        }

        long flushed = injury.Before.RecoveryPointOf(partition);
        return injury.Harm == Harm.FolderReturn
            ? injury.After.EndOf(partition) >= flushed
            : injury.FindHitBatches().Exists(hit => hit.Batch.NextOffset > flushed);
    }

    /// <summary>The copies of the start offsets are not flushed. If a power failure takes them, the only replica has nothing but the checkpoint.</summary>
    public static bool HasOnlyStartOffsets(SimulationContext context, string path) =>
        context.Story.HasLostPower && Path.GetFileName(path) == LogDirectory.StartOffsetsName;

    /// <summary>
    /// The checksum covers neither a batch's offset nor its leader epoch. After a crash, nothing contradicts a higher offset in the last batch of a log.
    /// A single broker also needs the next batch of the segment to refute an epoch.
    /// </summary>
    public static bool IsUncheckedByte(SimulationContext context, DiskCopy disk, string path, int position)
    {
        const int EpochPosition = 12;
        List<PlacedBatch> batches = DiskCopy.PartitionOf(path) is { } partition ? disk.BatchesOf(partition) : [];
        if (batches.FindLast(placed => placed.Path == path) is not { } last)
        {
            return false;
        }

        return (position - last.Position) switch
        {
            >= 0 and < sizeof(long) => !disk.IsCleanlyStopped && batches[^1].Path == path,
            >= EpochPosition and < EpochPosition + sizeof(int) => context.Brokers.Count == 1,
            _ => false,
        };
    }

    /// <summary>What the only replica of the damaged partition may lose; null for nothing.</summary>
    public static Loss? OfOnlyReplica(Injury injury, Backup backup, TopicPartition partition)
    {
        // No other copy has what came after the backup. A transaction without its marker looks like one whose coordinator has lost its beginning.
        if (injury.Harm == Harm.FolderReturn)
        {
            List<PlacedBatch> restored = injury.After.BatchesOf(partition);
            OffsetRange? open = FindOpenTransaction(restored, long.MaxValue);
            long formerEnd = injury.Before.EndOf(partition);

            // The zeros at the end of the copy stand where flushed records were.
            OffsetRange zeroed = new(injury.After.EndOf(partition), formerEnd);
            return new Loss { Since = backup.TakenAt, Suspect = zeroed, Undecided = open ?? default, Unknown = new(FindEarliestBeginning(restored, formerEnd), formerEnd) };
        }

        if (injury.FindHitBatches() is not [var first, ..] hit)
        {
            // Bytes among the zeros after the records look like a torn write, as in MayHaveTornWrite.
            bool looksTorn = partition.Topic == TopicName.TransactionState && DiskCopy.IsSegment(injury.Path) && !injury.After.IsCleanlyStopped;
            return looksTorn ? new Loss() : null;
        }

        // The log may end at damage that looks like a torn write.
        List<PlacedBatch> all = injury.Before.BatchesOf(partition);
        List<PlacedBatch> earlier = all.FindAll(placed => placed.Batch.LastOffset < first.Batch.BaseOffset);
        long from = earlier is [.., var previous] ? previous.Batch.NextOffset : 0;
        if (LooksLikeCrash(injury, backup))
        {
            Reach.Mark("model: damage above the recovery point may end a log");
            OffsetRange? open = FindOpenTransaction(all, from);
            return new Loss { Hit = new(from, long.MaxValue), Undecided = open ?? default, Unknown = new(FindEarliestBeginning(all, from), from) };
        }

        // The hit batches are gone. A contradiction between two headers does not show which one is wrong, and each hit batch may have been a marker.
        PlacedBatch? next = all.Find(placed => placed.Batch.BaseOffset > hit[^1].Batch.LastOffset);
        long to = next?.Batch.BaseOffset ?? hit[^1].Batch.NextOffset;

        // If the start cannot follow a segment's headers, the loss reaches to the next segment for it.
        long segmentEnd = injury.Before.SegmentsOf(partition).Select(DiskCopy.OffsetOf).FirstOrDefault(offset => offset >= to, to);
        long markerEnd = FindOpenTransaction(all, to) is null ? to : FindMarkerEnd(all, to);
        return new Loss
        {
            Hit = new(from, to),
            Suspect = new(earlier.LastOrDefault()?.Batch.BaseOffset ?? 0, next?.Batch.NextOffset ?? to),
            Unknown = new(FindEarliestBeginning(all, from), FindEarliestBeginning(all, from) < first.Batch.BaseOffset ? Math.Max(segmentEnd, markerEnd) : markerEnd),
        };
    }

    /// <summary>Only the coordinator's log has a decision until the markers are written. If that log loses records, an open transaction may abort.</summary>
    public static Loss OfLostDecision(Injury injury, TopicPartition partition) =>
        new() { Undecided = FindOpenTransaction(injury.Before.BatchesOf(partition), long.MaxValue) ?? default };

    private static bool IsVerified(SimulatedBroker broker, string path)
    {
        if (!broker.Ready!.Parts.Logs.TryGet(DiskCopy.PartitionOf(path)!.Value, out PartitionLog? log) || !LogFileNames.TryParseOffset(Path.GetFileName(path), out long offset))
        {
            return false;
        }

        Segment segment = log.Segments[Math.Max(0, log.Segments.FloorIndex(offset))];
        return segment.Verified.Count > 0 || segment.Verified.TrustedFrom < segment.Size;
    }

    /// <summary>The records of a transaction that is open at an offset. Each partition has one transactional producer at a time.</summary>
    private static OffsetRange? FindOpenTransaction(List<PlacedBatch> log, long offset)
    {
        IEnumerable<RecordBatch> earlier = log.Select(placed => placed.Batch).Where(batch => batch.IsTransactional && batch.LastOffset < offset);
        RecordBatch[] open = [.. earlier.Reverse().TakeWhile(batch => !batch.IsControl)];
        return open is [] ? null : new OffsetRange(open[^1].BaseOffset, open[0].NextOffset);
    }

    // The broker refuses all records from an open transaction to the loss, because it cannot omit single batches.
    // Compaction may have removed that transaction's first batch, so it can also begin in a gap.
    private static long FindEarliestBeginning(List<PlacedBatch> log, long offset)
    {
        List<RecordBatch> earlier = [.. log.Select(placed => placed.Batch).Where(batch => batch.LastOffset < offset)];
        int marker = earlier.FindLastIndex(batch => batch.IsControl);
        long next = marker < 0 ? 0 : earlier[marker].NextOffset;
        foreach (RecordBatch batch in earlier.Skip(marker + 1))
        {
            if (batch.IsTransactional || batch.BaseOffset > next)
            {
                break;
            }

            next = batch.NextOffset;
        }

        return next;
    }

    private static long FindMarkerEnd(List<PlacedBatch> log, long offset) =>
        log.Find(placed => placed.Batch.IsControl && placed.Batch.BaseOffset >= offset)?.Batch.NextOffset ?? long.MaxValue;
}
