using Microsoft.Extensions.Time.Testing;

namespace Compat.Brokers.Tests.Quorum;

/// <summary>A running clock on which the timers of one duration fire only when the test says so.</summary>
internal sealed class DeadlineClock(TimeSpan duration) : TimeProvider
{
    private readonly FakeTimeProvider _deadlines = new();
    private int _pending;

    public override long TimestampFrequency => SteadyClock.Shared.TimestampFrequency;

    public override long GetTimestamp() => SteadyClock.Shared.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (dueTime != duration)
        {
            return SteadyClock.Shared.CreateTimer(callback, state, dueTime, period);
        }

        ITimer timer = _deadlines.CreateTimer(callback, state, dueTime, period);
        Interlocked.Increment(ref _pending);
        return timer;
    }

    /// <summary>Waits for such a timer, and fires it.</summary>
    public async Task ExpireAsync()
    {
        await Eventually.True(() => Volatile.Read(ref _pending) > 0, () => $"a timer of {duration} is set");
        ExpirePending();
    }

    /// <summary>Fires the timers that are set, if there are any.</summary>
    public void ExpirePending()
    {
        Volatile.Write(ref _pending, 0);
        _deadlines.Advance(duration);
    }
}
