using Compat.Wire;

namespace Compat.Simulation.Damage;

/// <summary>The damage that a seed has done.</summary>
/// <param name="Harm">Its kind.</param>
/// <param name="Path">The file or folder.</param>
/// <param name="Description">What exactly has changed.</param>
/// <param name="Before">The disk before.</param>
/// <param name="After">The disk afterwards.</param>
internal sealed record Injury(Harm Harm, string Path, string Description, DiskCopy Before, DiskCopy After)
{
    /// <summary>The partition whose folder was hit; null for the whole disk and for other files.</summary>
    public TopicPartition? Partition => DiskCopy.PartitionOf(Path);

    /// <summary>The batches of <see cref="Partition"/> that have changed or are gone.</summary>
    public List<PlacedBatch> FindHitBatches() => Partition is { } partition ? Before.BatchesOf(partition).FindAll(batch => !After.Has(batch)) : [];

    public override string ToString()
    {
        if (Harm == Harm.FolderReturn || FindHitBatches() is not [var first, ..] hit)
        {
            return $"{Harm} of {Path}{Description}";
        }

        string markers = hit.Exists(placed => placed.Batch.IsControl) ? ", with a marker" : "";
        return $"{Harm} of {Path}{Description} (batch at byte {first.Position}, offsets {first.Batch.BaseOffset} to {hit[^1].Batch.LastOffset}{markers})";
    }
}
