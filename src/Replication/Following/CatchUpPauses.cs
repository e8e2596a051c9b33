namespace Compat.Replication.Following;

/// <summary>
/// Limits a catching-up replica to half of the time, because it shares the CPUs with producers and must not slow them down. It
/// does not pause if the replica would then be too slow to catch up.
/// </summary>
internal sealed class CatchUpPauses
{
    /// <summary>A timer is late by up to a millisecond, so a shorter pause would be twice as long.</summary>
    private const long ShortestMs = 2;

    /// <summary>An append that takes longer is waiting for the disk, which is a pause already.</summary>
    private const long LongestMs = 5;

    private TimeSpan _worked;
    private long _copied;
    private long _committed;

    /// <summary>The pause after a response in milliseconds, or 0.</summary>
    /// <param name="worked">How long the append took.</param>
    /// <param name="outcome">The response's effect.</param>
    public long MsAfter(TimeSpan worked, FetchOutcome outcome)
    {
        _worked += worked;
        _copied += outcome.Copied;
        _committed += outcome.Committed;
        long workedMs = (long)_worked.TotalMilliseconds;
        if (workedMs < ShortestMs)
        {
            return 0;
        }
        bool isFastEnough = _committed <= _copied / 2;
        (_worked, _copied, _committed) = (TimeSpan.Zero, 0, 0);
        return isFastEnough ? Math.Min(workedMs, LongestMs) : 0;
    }
}
