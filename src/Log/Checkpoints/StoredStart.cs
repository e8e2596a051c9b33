using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Checkpoints;

/// <summary>What the disk has of one log's start offset, so that a confirmed deletion survives a crash. <see cref="StartOffsets"/> writes the checkpoint.</summary>
/// <param name="log">The log.</param>
/// <param name="context">The services that all logs share.</param>
/// <param name="folder">The log's folder.</param>
/// <param name="copy">The copy in that folder.</param>
/// <param name="offset">The offset that is known to be durable.</param>
/// <param name="foundOffset">The offset in the checkpoint or the copy; 0 for none.</param>
internal sealed class StoredStart(PartitionLog log, LogContext context, LogFolder folder, StartOffsetCopy copy, long offset, long foundOffset)
{
    private long _offset = offset;

    // A confirmed offset stays in the checkpoint after retention has removed its segments. That removal is not flushed, and a backup of the folder can undo it.
    private volatile bool _isEntryKept = foundOffset > 0;
    private volatile Withdrawal _withdrawal;

    // A truncation below the start offset must take it out of the checkpoint. The log's lock guards changes.
    private enum Withdrawal
    {
        None,

        /// <summary>The truncation runs, and the checkpoint may still have the offset.</summary>
        Begun,

        /// <summary>The truncation runs, and the checkpoint has no entry.</summary>
        Erased,

        /// <summary>The truncation has ended, but the checkpoint could not be written. No record may be appended until it is.</summary>
        Overdue,
    }

    /// <summary>The highest start offset that is known to survive a power failure. Only deletions up to it may be confirmed.</summary>
    public long Offset => Volatile.Read(ref _offset);

    /// <summary>The offset to store. A lost first segment raises the log start offset, but not this one: other replicas would delete those records too.</summary>
    public long Intended => log.Damage.FindLostStart() ?? log.LogStartOffset;

    /// <summary>The offset below which records were durably deleted on purpose.</summary>
    public long DeletedBelow => Math.Min(Math.Max(foundOffset, Offset), Intended);

    /// <summary>Whether the log start offset may be confirmed without <see cref="StartOffsets.Store"/>.</summary>
    public bool IsCurrent => Offset == log.LogStartOffset;

    /// <summary>Whether the checkpoint of start offsets needs an entry for this log.</summary>
    public bool NeedsEntry => !IsWithdrawn && (_isEntryKept || log.LogStartOffset > log.FirstSegmentOffset);

    private bool IsWithdrawn => _withdrawal is Withdrawal.Begun or Withdrawal.Erased;

    // As with the checkpoint, the deleted records must be durable first.
    private bool NeedsCopy => NeedsEntry && Intended > copy.Offset && log.RecoveryPoint >= log.LogStartOffset;

    /// <summary>Makes a deletion durable whose records are still in a segment.</summary>
    /// <exception cref="IOException">The device fails or is full.</exception>
    public void StoreDeletion()
    {
        if (log.LogStartOffset > log.FirstSegmentOffset && !IsCurrent)
        {
            log.Owner?.StoreStartOffsets([log]);
        }
    }

    /// <summary>Updates the copy of the start offset. The directory must have a durable checkpoint, or a crash would look like damage.</summary>
    public void UpdateCopy()
    {
        if (NeedsCopy)
        {
            context.Try(log, WriteCopy);
        }
    }

    /// <summary>Keeps the entry although the log starts at its first segment, for example because that has no file yet.</summary>
    public void KeepEntry() => _isEntryKept = true;

    /// <summary>
    /// Takes the offset out of the checkpoint. After a crash, it would hide the records that are appended below it. An emptied log would
    /// restart there without its producers.
    /// </summary>
    public void Withdraw()
    {
        lock (log.WriteLock)
        {
            _withdrawal = Withdrawal.Begun;
            Volatile.Write(ref _offset, 0);
        }

        EraseWithdrawn();
    }

    /// <summary>Deletes the copy before the log ends below it, for the same reasons.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void WithdrawCopyAbove(long endOffset)
    {
        bool isDeleted;
        lock (log.WriteLock)
        {
            log.ThrowIfClosed();
            isDeleted = copy.DeleteIfAbove(endOffset);
        }

        if (isDeleted)
        {
            context.Storage.FlushDirectory(folder.Path);
        }
    }

    /// <summary>Adopts the start that a truncation has left. The caller holds the log's lock.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void OnTruncated()
    {
        // The log can start below the requested offset, for example if that lies within a batch.
        Volatile.Write(ref _offset, Math.Min(_offset, log.LogStartOffset));
        copy.DeleteIfAbove(log.LogStartOffset);
        _withdrawal = _withdrawal is Withdrawal.Begun or Withdrawal.Overdue ? Withdrawal.Overdue : Withdrawal.None;
    }

    /// <returns>The reason why the checkpoint may still have a withdrawn start offset, or null. No record may be appended until it is gone.</returns>
    public Exception? EraseWithdrawn()
    {
        if (_withdrawal is Withdrawal.None or Withdrawal.Erased)
        {
            return null;
        }

        try
        {
            log.Owner?.ReplaceStartOffset(log);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return exception;
        }

        lock (log.WriteLock)
        {
            _withdrawal = IsWithdrawn ? Withdrawal.Erased : Withdrawal.None;
        }

        return null;
    }

    /// <summary>Call it before the checkpoint is written.</summary>
    public Attempt BeginStoring()
    {
        lock (log.WriteLock)
        {
            _isEntryKept = true;
            return new Attempt(log.LogStartOffset, log.Cuts);
        }
    }

    /// <summary>False if the checkpoint of a directory may lack the offset, because the log has moved or a truncation has withdrawn it meanwhile.</summary>
    public bool TryFinishStoring(string directory, Attempt attempt)
    {
        lock (log.WriteLock)
        {
            if (log.IsClosed || log.IsFailed || log.DeviceDirectory != directory || IsWithdrawn || log.Cuts != attempt.Cuts)
            {
                return false;
            }

            Volatile.Write(ref _offset, Math.Max(_offset, attempt.Offset));
            return true;
        }
    }

    private void WriteCopy()
    {
        using Lock.Scope scope = log.WriteLock.EnterScope();
        try
        {
            if (NeedsCopy && !log.IsDeleted && !log.IsFailed)
            {
                copy.Write(Intended);
            }
        }
        catch (StorageFullException)
        {
            // The checkpoint has the offset, and its next period repeats this write.
        }
    }

    /// <summary>The start offset that is being stored, and the log's truncation count at that time.</summary>
    internal readonly record struct Attempt(long Offset, int Cuts);
}
