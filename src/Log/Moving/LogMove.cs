using Compat.Wire;

namespace Compat.Log.Moving;

/// <summary>A move of a replica to another log directory.</summary>
public sealed class LogMove
{
    internal LogMove(PartitionLog log, LogDirectory source, LogDirectory target, LogCopy copy)
    {
        Log = log;
        Source = source;
        Target = target;
        Copy = copy;
    }

    /// <summary>The partition.</summary>
    public TopicPartition TopicPartition => Log.TopicPartition;

    /// <summary>The target log directory.</summary>
    public LogDirectory Target { get; }

    /// <summary>The bytes copied so far.</summary>
    public long Size => Copy.Size;

    /// <summary>The number of offsets that remain to be copied.</summary>
    public long OffsetLag => Math.Max(0, Log.LogEndOffset - Math.Max(Copy.EndOffset, Log.LogStartOffset));

    internal PartitionLog Log { get; }

    internal LogDirectory Source { get; }

    internal LogCopy Copy { get; }

    internal bool IsCancelled { get; set; }

    /// <summary>Whether the assignment to the target directory was requested from the controller.</summary>
    internal bool IsAnnounced { get; set; }

    /// <summary>Whether the metadata has that assignment.</summary>
    internal bool IsConfirmed { get; set; }

    /// <summary>Whether the target lacked free space at the last step.</summary>
    internal bool IsTargetFull { get; set; }

    /// <summary>The time of the next step, on the monotonic clock.</summary>
    internal long DueTimestamp { get; set; }

    /// <summary>Whether both directories' checkpoints list the log, because a crash may leave it in either.</summary>
    internal bool IsArriving { get; set; }
}
