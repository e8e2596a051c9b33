using Compat.Wire;

namespace Compat.Operations.Offsets;

/// <summary>The plan of a reset for one partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Current">The group's offset, if it has one.</param>
/// <param name="Start">The start of the log.</param>
/// <param name="End">The end of the log for consumers.</param>
public sealed record PartitionReset(TopicPartition Partition, long? Current, long Start, long End)
{
    /// <summary>The new offset; null if a shift has no offset to start from, or if a list lacks the partition.</summary>
    public long? Offset { get; init; }

    /// <summary>The number that the user asked for, which may lie outside the log; null for targets without a number.</summary>
    public long? Requested { get; init; }

    /// <summary>Whether a reset to a time fell back to the end.</summary>
    public bool HasNoLaterRecord { get; init; }

    /// <summary>How many offsets of the log the group skips; negative if it reads them again.</summary>
    public long Distance => Offset is { } offset && Current is { } current ? WithinLog(offset) - WithinLog(current) : 0;

    internal PartitionReset MoveNear(long requested) => this with { Offset = WithinLog(requested), Requested = requested };

    // Math.Clamp would throw if the log was truncated between the requests for its start and its end.
    private long WithinLog(long offset) => Math.Min(Math.Max(offset, Start), End);
}
