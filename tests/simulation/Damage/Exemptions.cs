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
    /// A process sends the batches that it has written without reading them, and the client verifies the checksum. They stay whole while it runs. So do
    /// all segments of a running single broker, whose later appends would be lost with the hit batches.
    /// </summary>
    public static bool IsInUse(SimulationContext context, SimulatedBroker broker, string path, long startedMs)
    {
        bool isOfClients = DiskCopy.PartitionOf(path)?.Topic.StartsWith('_') == false;
        return DiskCopy.IsSegment(path) && (context.Brokers.Count == 1 || (isOfClients && broker.Disk.LastModifiedMs(path) >= startedMs));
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

    /// <summary>What the only replica of the damaged partition may lose; null for nothing.</summary>
    public static Loss? OfOnlyReplica(Injury injury, Backup backup, TopicPartition partition)
    {
        // No other copy has what came after the backup. A transaction without its marker looks like one whose coordinator has lost its beginning.
        if (injury.Harm == Harm.FolderReturn)
        {
            return new Loss { Since = backup.TakenAt, Undecided = FindOpenTransaction(injury.After.BatchesOf(partition), long.MaxValue) ?? default };
        }

        if (injury.FindHitBatches() is not [var first, ..] hit)
        {
            return null;
        }

        // The log may end at damage that looks like a torn write.
        List<PlacedBatch> all = injury.Before.BatchesOf(partition);
        List<PlacedBatch> earlier = all.FindAll(placed => placed.Batch.LastOffset < first.Batch.BaseOffset);
        long from = earlier is [.., var previous] ? previous.Batch.NextOffset : 0;
        if (LooksLikeCrash(injury, backup))
        {
            Reach.Mark("model: damage above the recovery point may end a log");
            return new Loss { Hit = new(from, long.MaxValue), Undecided = FindOpenTransaction(all, from) ?? default };
        }

        // The hit batches are gone. A contradiction between two headers does not show which one is wrong, and each hit batch may have been a marker.
        PlacedBatch? next = all.Find(placed => placed.Batch.BaseOffset > hit[^1].Batch.LastOffset);
        long to = next?.Batch.BaseOffset ?? hit[^1].Batch.NextOffset;
        return new Loss
        {
            Hit = new(from, to),
            Suspect = new(earlier.LastOrDefault()?.Batch.BaseOffset ?? 0, next?.Batch.NextOffset ?? to),
            Unknown = new(FindOpenTransaction(all, from)?.From ?? from, FindOpenTransaction(all, to) is null ? to : FindMarkerEnd(all, to)),
        };
    }

    /// <summary>Only the coordinator's log has a decision until the markers are written. If that log loses records, an open transaction may abort.</summary>
    public static Loss OfLostDecision(Injury injury, TopicPartition partition) =>
        new() { Undecided = FindOpenTransaction(injury.Before.BatchesOf(partition), long.MaxValue) ?? default };

    /// <summary>The records of a transaction that is open at an offset. Each partition has one transactional producer at a time.</summary>
    private static OffsetRange? FindOpenTransaction(List<PlacedBatch> log, long offset)
    {
        IEnumerable<RecordBatch> earlier = log.Select(placed => placed.Batch).Where(batch => batch.IsTransactional && batch.LastOffset < offset);
        RecordBatch[] open = [.. earlier.Reverse().TakeWhile(batch => !batch.IsControl)];
        return open is [] ? null : new OffsetRange(open[^1].BaseOffset, open[0].NextOffset);
    }

    private static long FindMarkerEnd(List<PlacedBatch> log, long offset) =>
        log.Find(placed => placed.Batch.IsControl && placed.Batch.BaseOffset >= offset)?.Batch.NextOffset ?? long.MaxValue;
}
