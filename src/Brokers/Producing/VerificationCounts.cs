namespace Compat.Brokers.Producing;

/// <summary>Counts this broker's partition verification requests to transaction coordinators. Any thread may read.</summary>
internal sealed class VerificationCounts
{
    private long _questions;
    private long _failures;
    private long _elapsedTicks;

    /// <summary>The number of completed requests.</summary>
    public long Questions => Interlocked.Read(ref _questions);

    /// <summary>The number of partitions that were rejected or could not be verified.</summary>
    public long Failures => Interlocked.Read(ref _failures);

    /// <summary>The total duration of the requests.</summary>
    public TimeSpan Elapsed => new(Interlocked.Read(ref _elapsedTicks));

    public void Add(TimeSpan elapsed, int failures)
    {
        Interlocked.Increment(ref _questions);
        Interlocked.Add(ref _failures, failures);
        Interlocked.Add(ref _elapsedTicks, elapsed.Ticks);
    }
}
