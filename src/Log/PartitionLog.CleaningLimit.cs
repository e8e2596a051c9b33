using Compat.Log.Cleaning;
using Compat.Platform.Files;

namespace Compat.Log;

/// <summary>Maintains the <see cref="CleaningLimitFile"/>: compaction changes only segments below it, and those are durable.</summary>
public sealed partial class PartitionLog
{
    // Guards the file. No other lock is taken while it is held.
    private readonly Lock _cleaningLimitLock = new();
    private bool _isCleaningLimitChecked;

    // A gap would make replicas differ. A durable log would take the retry of a batch in the gap for a duplicate, and acknowledge it.
    // Any other log keeps its records after a gap, because they may have been acknowledged and have no other copy.
    private bool NeedsCleaningLimit => HasOtherReplicas || Config.FlushMessages == 1;

    /// <summary>Gives a replicated or durable log its limit in the background. Only the first call of a process has an effect.</summary>
    internal void CheckCleaningLimit()
    {
        if (!NeedsCleaningLimit || LogEndOffset == 0 || Interlocked.Exchange(ref _isCleaningLimitChecked, true))
        {
            return;
        }

        // Otherwise the first roll would write it, while appends wait.
        _context.Flushes.ScheduleInBackground(_flusher.DeviceDirectory, () => _context.Try(this, () => RaiseCleaningLimit(0)));
    }

    /// <summary>Makes the limit cover the closed segments below an offset. A compaction must call this before it replaces a segment.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    internal void RaiseCleaningLimit(long offset)
    {
        using Lock.Scope maintenance = _maintenanceLock.EnterScope();
        if (IsClosed || IsFailed)
        {
            return;
        }

        // Compaction never changes the active segment, in Apache Kafka or in any release.
        long closedEnd = Segments.Active.BaseOffset;
        long? limit = ReadCleaningLimit();
        bool isTooLow = limit is null ? NeedsCleaningLimit : limit < Math.Min(offset, closedEnd);
        if (!isTooLow)
        {
            return;
        }

        // Recovery accepts every gap below the limit, so a power failure must not be able to cause one.
        _flusher.FlushUpTo(closedEnd);
        WriteCleaningLimit(closedEnd);
    }

    // Once the active segment is closed, the loss of its end leaves a gap. A new log has no limit yet, and a truncated one may end below it.
    private void LowerCleaningLimitBeforeRoll()
    {
        if (!NeedsCleaningLimit || !Config.CleanupCompact)
        {
            return;
        }

        long firstAtRisk = Math.Max(_segments.Active.BaseOffset, RecoveryPoint);
        try
        {
            if (ReadCleaningLimit() is not { } limit || limit > firstAtRisk)
            {
                WriteCleaningLimit(firstAtRisk);
            }
        }
        catch (StorageFullException)
        {
            // Retention needs the roll to free space. The next roll tries again.
        }
    }

    private long? ReadCleaningLimit()
    {
        lock (_cleaningLimitLock)
        {
            return CleaningLimitFile.Read(_context.Storage, _folder);
        }
    }

    private void WriteCleaningLimit(long offset)
    {
        lock (_cleaningLimitLock)
        {
            CleaningLimitFile.Write(_context.Storage, _folder, offset);
        }
    }
}
