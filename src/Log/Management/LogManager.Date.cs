namespace Compat.Log;

/// <summary>The parts of a start that depend on the date, for a test cluster that sets its clock back.</summary>
public sealed partial class LogManager
{
    private const long NeverDue = long.MaxValue;

    // It is separate from the periodic checks, because one of those may be running, and would then postpone it.
    private long _firstCheckDueAt = NeverDue;

    /// <summary>Forgets what the logs have concluded from a later date, and schedules a check for expired data as a start does.</summary>
    internal void ResetDate()
    {
        foreach (PartitionLog log in Logs)
        {
            log.ResetDate();
        }

        Volatile.Write(ref _firstCheckDueAt, TimestampAfter(_options.InitialTaskDelayMs));
    }

    private void RunFirstCheckIfDue()
    {
        long dueAt = Volatile.Read(ref _firstCheckDueAt);
        if (_context.Time.GetTimestamp() < dueAt)
        {
            return;
        }

        DeleteOldSegments();
        RemoveExpiredProducers();
        Interlocked.CompareExchange(ref _firstCheckDueAt, NeverDue, dueAt);
    }
}
