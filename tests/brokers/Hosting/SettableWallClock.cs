using Microsoft.Extensions.Time.Testing;

namespace Compat.Brokers.Tests.Hosting;

/// <summary>A clock whose wall time can be set wrong, while the time that passes, and timers with it, go on.</summary>
internal sealed class SettableWallClock(FakeTimeProvider time) : TimeProvider
{
    private long _steps;

    public FakeTimeProvider Time => time;

    /// <summary>How far the wall clock is set ahead.</summary>
    public TimeSpan Ahead { get; set; }

    /// <summary>Whether the monotonic clock jumps along, as if there were none.</summary>
    public bool IsMonotonicClockMissing { get; set; }

    /// <summary>By how much each look at the monotonic clock moves it: as if whatever happens between two looks took so long.</summary>
    public TimeSpan Step { get; set; }

    public override long TimestampFrequency => time.TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => time.GetUtcNow() + Ahead;

    public override long GetTimestamp() =>
        time.GetTimestamp() + (Step == TimeSpan.Zero ? 0 : Interlocked.Add(ref _steps, (long)(Step.TotalSeconds * time.TimestampFrequency))) + (IsMonotonicClockMissing ? (long)(Ahead.TotalSeconds * time.TimestampFrequency) : 0);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        time.CreateTimer(callback, state, dueTime, period);
}
