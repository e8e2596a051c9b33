using Compat.Operations.States;
using Compat.Wire;

namespace Compat.Operations.Pulling;

/// <summary>The offsets of a partition in which selected records can be.</summary>
internal sealed class Slice(TopicPartition partition, SavedPartition saved)
{
    /// <summary>Timestamps need not ascend, so a search for earlier ones continues for so many offsets.</summary>
    public const int LateOffsets = 1000;

    public TopicPartition Partition => partition;

    public SavedPartition Saved => saved;

    public long Start { get; set; }

    public long End { get; set; }

    /// <summary>How far late records may move <see cref="End"/>.</summary>
    public long Limit { get; set; }

    /// <summary>The number of records to keep, from the end; null for all.</summary>
    public long? Last { get; set; }
}
