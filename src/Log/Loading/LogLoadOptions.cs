using Compat.Log.Checkpoints;
using Compat.Log.Configuration;
using Compat.Wire;

namespace Compat.Log.Loading;

/// <summary>The facts about a log that are known before its directory is read.</summary>
public sealed record LogLoadOptions
{
    /// <summary>The log's partition.</summary>
    public required TopicPartition TopicPartition { get; init; }

    /// <summary>The topic id, which is written if the directory has none; zero for none.</summary>
    public Uuid TopicId { get; init; }

    /// <summary>Whether <see cref="TopicId"/> was read from the directory, so that it need not be read again.</summary>
    public bool IsTopicIdRead { get; init; }

    /// <summary>Whether the directory is known to be missing.</summary>
    public bool IsNew { get; init; }

    /// <summary>Keeps the checkpoints of the log; null for a log without any.</summary>
    internal ILogOwner? Owner { get; init; }

    /// <summary>The current settings.</summary>
    public required LogConfig Config { get; init; }

    /// <summary>Whether another replica could replace damaged records.</summary>
    internal bool HasOtherReplicas { get; init; }

    /// <summary>Whether the last process flushed each transaction's marker before that producer's next records.</summary>
    internal bool WasEachMarkerFlushed { get; init; }

    /// <summary>The checkpointed log start offset, or 0.</summary>
    public long LogStartOffset { get; init; }

    /// <summary>The condition of the checkpoint that <see cref="LogStartOffset"/> is from.</summary>
    internal CheckpointState StartCheckpoint { get; init; }

    /// <summary>The offset below which the log is known to be flushed, or 0.</summary>
    public long RecoveryPoint { get; init; }

    /// <summary>The checkpointed high watermark, or 0.</summary>
    public long HighWatermark { get; init; }

    /// <summary>The offset that compaction has reached; null if it has never run on this log.</summary>
    public long? CleanedOffset { get; init; }

    /// <summary>The highest offset that the checkpoints of the log directory had for the partition; 0 for none.</summary>
    internal long CheckpointedEnd { get; init; }

    /// <summary>Whether the log directory shows that the missing folder has existed.</summary>
    internal bool MustHaveExisted { get; init; }

    /// <summary>How the last process has left the log.</summary>
    public LastStop LastStop { get; init; }

    /// <summary>Whether the batches above the recovery point must be read.</summary>
    internal bool NeedsRecovery => LastStop == LastStop.Crash || IsReadWhole;

    /// <summary>Whether the last close flushed all of the log, with the files that a log that is read whole leaves unflushed.</summary>
    internal bool IsDurable => LastStop == LastStop.Flushed && !IsReadWhole;

    /// <summary>The offset below which a log that is read whole is known to be flushed, or 0. It only limits what recovery writes again.</summary>
    internal long FlushedOffset { get; init; }

    /// <summary>The offset from which the files may have bytes that a failed flush has left only in memory.</summary>
    internal long ConfirmedOffset => LastStop == LastStop.Flushed ? long.MaxValue : Math.Max(RecoveryPoint, FlushedOffset);

    /// <summary>
    /// Whether corruption that is followed by valid records fails the load. Otherwise those records are moved aside.
    /// They are moved aside in any case if each notes that the corrupt part was still unflushed at its append.
    /// </summary>
    public bool IsDamageRefused { get; init; }

    /// <summary>
    /// Whether every start reads the whole log and knows the topic id. A flush then covers only the records, because everything else is rebuilt from them.
    /// </summary>
    public bool IsReadWhole { get; init; }
}
