using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Cleaning;

/// <summary>
/// The offset from which compaction has changed no segment of a replicated or durable log. The segments below it are durable. Above it, recovery
/// takes a gap between two segments for lost records. The checkpoints cannot prove that, because they are written after a compaction and may be missing.
/// </summary>
internal sealed class CleaningLimit(PartitionLog log, LogContext context, LogFolder folder)
{
    // Guards the file. No other lock is taken while it is held.
    private readonly Lock _fileLock = new();
    private bool _isChecked;

    // A gap would make replicas differ. A durable log would take the retry of a batch in the gap for a duplicate, and acknowledge it.
    // Any other log keeps its records after a gap, because they may have been acknowledged and have no other copy.
    private bool IsNeeded => log.HasOtherReplicas || log.Config.FlushMessages == 1;

    /// <summary>Gives a replicated or durable log its limit in the background. Only the first call of a process has an effect.</summary>
    public void Check()
    {
        if (!IsNeeded || log.LogEndOffset == 0 || Interlocked.Exchange(ref _isChecked, true))
        {
            return;
        }

        // Otherwise the first roll would write it, while appends wait.
        context.Flushes.ScheduleInBackground(log.DeviceDirectory, () => context.Try(log, () => Raise(0)));
    }

    /// <summary>Makes the limit cover the closed segments below an offset. A compaction must call this before it replaces a segment.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void Raise(long offset)
    {
        using Lock.Scope maintenance = log.MaintenanceLock.EnterScope();
        if (log.IsClosed || log.IsFailed)
        {
            return;
        }

        // Compaction never changes the active segment, in Apache Kafka or in any release.
        long closedEnd = log.Segments.Active.BaseOffset;
        long? limit = Read();
        bool isTooLow = limit is null ? IsNeeded : limit < Math.Min(offset, closedEnd);
        if (!isTooLow)
        {
            return;
        }

        // Recovery accepts every gap below the limit, so a power failure must not be able to cause one.
        log.FlushUpTo(closedEnd);
        Write(closedEnd);
    }

    /// <summary>Once the active segment is closed, the loss of its end leaves a gap. A new log has no limit yet, and a truncated one may end below it.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void LowerBeforeRoll()
    {
        if (!IsNeeded || !log.Config.CleanupCompact)
        {
            return;
        }

        long firstAtRisk = Math.Max(log.Segments.Active.BaseOffset, log.RecoveryPoint);
        try
        {
            if (Read() is not { } limit || limit > firstAtRisk)
            {
                Write(firstAtRisk);
            }
        }
        catch (StorageFullException)
        {
            // Retention needs the roll to free space. The next roll tries again.
        }
    }

    private long? Read()
    {
        lock (_fileLock)
        {
            return LogFiles.CleaningLimit.ReadNumber(context.Storage, folder.Path);
        }
    }

    private void Write(long offset)
    {
        lock (_fileLock)
        {
            LogFiles.CleaningLimit.WriteNumber(context.Storage, folder.Path, offset);
        }
    }
}
