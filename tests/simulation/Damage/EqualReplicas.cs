using Compat.Log;
using Compat.Simulation.Compaction;
using Compat.Simulation.Nodes;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Simulation.Damage;

/// <summary>Compares the files of all replicas in an idle cluster. The replicas of a compacted log must have the same table, and the others the same bytes.</summary>
internal static class EqualReplicas
{
    /// <summary>Describes the first difference; null if there is none.</summary>
    public static string? FindDifference(List<SimulatedBroker> brokers, IEnumerable<TopicPartition> partitions)
    {
        Dictionary<SimulatedBroker, DiskCopy> disks = brokers.ToDictionary(broker => broker, broker => new DiskCopy(broker.Disk));
        IEnumerable<string> differences =
            from partition in partitions
            let replicas = brokers.ConvertAll(broker => Replica.Of(broker, disks[broker], partition))
            from other in replicas.Skip(1)
            let difference = Compare(replicas[0], other)
            where difference is not null
            select $"{partition} has {difference} on the nodes {replicas[0].Node} and {other.Node}";
        return differences.FirstOrDefault();
    }

    private static string? Compare(Replica first, Replica second)
    {
        (PartitionLog one, PartitionLog other) = (first.Log, second.Log);
        if ((one.LogStartOffset, one.LogEndOffset) != (other.LogStartOffset, other.LogEndOffset))
        {
            return $"the offsets {one.LogStartOffset}..{one.LogEndOffset} and {other.LogStartOffset}..{other.LogEndOffset}";
        }

        if (one.Config.CleanupCompact)
        {
            return first.ToTable().DifferenceFrom(second.ToTable());
        }

        RecordBatch[] ones = first.FromStart();
        RecordBatch[] others = second.FromStart();
        int same = ones.Zip(others).TakeWhile(pair => pair.First.Memory.Span.SequenceEqual(pair.Second.Memory.Span)).Count();
        return same == ones.Length && same == others.Length ? null : $"other batches from offset {(same == 0 ? one.LogStartOffset : ones[same - 1].NextOffset)} on";
    }

    private sealed record Replica(int Node, PartitionLog Log, List<RecordBatch> Batches)
    {
        public static Replica Of(SimulatedBroker broker, DiskCopy disk, TopicPartition partition) =>
            new(broker.Id, WitnessedRun.ReplicaOf(broker, partition)!.Log, disk.BatchesOf(partition).ConvertAll(placed => placed.Batch));

        public Table ToTable() => Table.ByMarkers(Batches.Select(StoredBatch.Of));

        // Deleted batches may stay damaged.
        public RecordBatch[] FromStart() => [.. Batches.SkipWhile(batch => batch.BaseOffset > Log.LogStartOffset || batch.LastOffset < Log.LogStartOffset)];
    }
}
