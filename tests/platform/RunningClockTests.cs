using Compat.Platform.Processes;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Platform.Tests;

public class RunningClockTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _machine = new();

    [Fact]
    public void A_stall_counts_as_one_step_and_postpones_the_timers()
    {
        var clock = new RunningClock(_machine);
        long start = clock.GetTimestamp();
        List<TimeSpan> fired = [];
        using ITimer timer = clock.CreateTimer(_ => fired.Add(clock.GetElapsedTime(start)), null, Second, Second);

        _machine.Advance(10 * Second);

        Assert.Equal(RunningClock.MaxStep, clock.GetElapsedTime(start));
        Assert.Empty(fired);

        for (int step = 0; step < 200; step++)
        {
            _machine.Advance(Second / 100);
        }

        Assert.Equal([Second, 2 * Second], fired);
    }
}
