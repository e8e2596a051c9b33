using Compat.Log.Flushing;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log;

/// <summary>The limit that <c>flush.messages</c> puts on acknowledgements. LogFlusher.cs performs the flushes.</summary>
public sealed partial class PartitionLog
{
    private volatile bool _isOutOfSync;
    private long _seededEnd;
    private long _truncatingTo = long.MaxValue;

    /// <summary>
    /// Called when a flush succeeds or fails and when the log fails, because the acknowledgeable offset may have changed. It runs on a
    /// flush thread without locks. Set once, before the first append.
    /// </summary>
    public Action? OnFlushed { get; set; }

    /// <summary>
    /// The offset below which records may be acknowledged. A power failure must lose fewer than <c>flush.messages</c> acknowledged records.
    /// With 1, this is the <see cref="RecoveryPoint"/>, or the end of seed data.
    /// </summary>
    public long AcknowledgeableOffset
    {
        get
        {
            // The replicas in sync may have compacted without this one's flush (FlushHold.cs), so it flushes before it joins them.
            long messages = _isOutOfSync && Config.CleanupCompact ? 1 : Config.FlushMessages;
            return messages > long.MaxValue / 2 ? long.MaxValue : Math.Max(RecoveryPoint + messages - 1, Volatile.Read(ref _seededEnd));
        }
    }

    /// <summary>
    /// Whether the last flush failed because the disk is full. Writes that wait for it cannot be acknowledged until a retry succeeds.
    /// </summary>
    public bool IsFlushRefused => _flusher.IsRefused;

    /// <summary>Whether this replica is not in the ISR.</summary>
    internal bool IsOutOfSync
    {
        get => _isOutOfSync;
        set => _isOutOfSync = value;
    }

    /// <summary>The recovery point for the checkpoint. A start reports a log that ends below it, so it drops before a truncation.</summary>
    internal long RecoveryPointToStore => Math.Min(Volatile.Read(ref _truncatingTo), RecoveryPoint);

    /// <summary>Whether requests may be waiting for this log's flushes.</summary>
    internal bool MayAwaitFlushes => AcknowledgeableOffset != long.MaxValue;

    /// <summary>
    /// Lets seed data below an offset count as acknowledged without a flush for each batch. The caller must call <see cref="FlushLoaded"/>
    /// before a client can see it.
    /// </summary>
    public void DeferFlushOfSeedData(long endOffset) => Volatile.Write(ref _seededEnd, endOffset);

    /// <summary>Flushes on this thread. <see cref="MayAcknowledgeAll"/> shows whether the flush has failed.</summary>
    public void TryFlush() => _flusher.TryFlushAll();

    /// <summary>Flushes the records below the log start offset on this thread. A failure is handled as in a background flush.</summary>
    internal void TryFlushDeleted() => _flusher.TryFlushDeleted();

    /// <inheritdoc cref="LogFlusher.FlushUpTo"/>
    internal void FlushUpTo(long offset) => _flusher.FlushUpTo(offset);

    /// <summary>Starts a background flush of everything appended so far.</summary>
    internal void RequestFlush() => _flusher.RequestFlush();

    /// <summary>Schedules work that waits for this log's device. It must not throw, and may never run if the broker stops.</summary>
    public void RunOnFlushThread(Action work) => _context.Flushes.Schedule(_flusher.DeviceDirectory, TopicPartition.Topic, work);

    /// <summary>
    /// Whether this replica may acknowledge all of its records. If <c>flush.messages</c> forbids it, this requests a flush, and
    /// <see cref="OnFlushed"/> signals when to check again.
    /// </summary>
    public bool MayAcknowledgeAll()
    {
        bool mayAcknowledge = LogEndOffset <= AcknowledgeableOffset;
        if (!mayAcknowledge)
        {
            _flusher.RequestFlush();
        }

        return mayAcknowledge;
    }

    /// <summary>Returns when everything appended so far is durable.</summary>
    /// <exception cref="StorageFullException">The disk has no space for the accompanying files. The flush can be retried.</exception>
    /// <exception cref="IOException">The device fails. The log is then offline, because its content is unknown.</exception>
    public void Flush() => _flusher.FlushUpTo(LogEndOffset);

    /// <summary>
    /// Starts the writeback of appended data without waiting for it. Otherwise the operating system buffers gigabytes of appends until it
    /// blocks all writers.
    /// </summary>
    public void StartFlush() => Volatile.Read(ref _segments).Active.Records.StartFlush();

    private AppendResult FlushBefore(AppendResult result)
    {
        try
        {
            Flush();
            return result;
        }
        catch (IOException exception)
        {
            return AppendResult.Failed(ErrorCode.KafkaStorageError, exception.Message, LogStartOffset);
        }
    }
}
