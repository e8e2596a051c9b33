using Compat.Operations.States;
using Compat.Wire;

namespace Compat.Operations.Pulling;

/// <summary>The description of the written state, the copied partitions, remarks on settings and masks, and the file's size.</summary>
public sealed record PullResult(SavedState State, IReadOnlyList<PulledPartition> Partitions, IReadOnlyList<string> Notes, long FileBytes)
{
    /// <summary>The end offset of <c>_schemas</c> in the file.</summary>
    public long SchemaRecords => State.Topics.Find(topic => topic.Name == PulledSchemas.Topic)?.Partitions[0].End ?? 0;
}

/// <summary>A copied partition. Without records, its last offset is below its first. The size limit may have cut it short.</summary>
public sealed record PulledPartition(TopicPartition Partition, long FirstOffset, long LastOffset, long Records, bool IsCutShort);

/// <summary>The offsets that a pull would read first, and the partition's end offset.</summary>
public sealed record PlannedPartition(TopicPartition Partition, long FirstOffset, long LastOffset, long EndOffset);

/// <summary>How far a running pull has come.</summary>
public sealed record PullProgress(double Seconds, long BytesRead, long RecordsKept, string Stage);
