using System.Collections.Concurrent;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Brokers.Tests.Hosting;

/// <summary>A fake clock that records its timers, so that a test can advance it once, after another thread has begun to wait.</summary>
internal sealed class WatchedTime : FakeTimeProvider
{
    private readonly ConcurrentQueue<TimeSpan> _dueTimes = new();

    /// <summary>Waits until <paramref name="count"/> timers with a due time have been created, including those that have ended.</summary>
    public Task UntilTimersAsync(TimeSpan dueTime, int count = 1) =>
        Eventually.True(() => _dueTimes.Count(each => each == dueTime) >= count, $"{count} timers of {dueTime}");

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ITimer timer = base.CreateTimer(callback, state, dueTime, period);
        _dueTimes.Enqueue(dueTime);
        return timer;
    }
}
