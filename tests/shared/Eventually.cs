using System.Runtime.CompilerServices;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Tests;

/// <summary>Waits for conditions, never for time. A wait that times out fails the test and names the condition.</summary>
internal static class Eventually
{
    /// <summary>Generous, because the machine may be busy; no test is written to take it.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(1);

    /// <summary>Waits until a condition is true.</summary>
    public static Task True(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "") => True(condition, () => what);

    /// <summary>Waits until a condition is true; <paramref name="what"/> says at the end how things are instead.</summary>
    public static Task True(Func<bool> condition, Func<string> what) => True(() => Task.FromResult(condition()), what);

    /// <summary>Waits until a condition is true while virtual time passes in steps.</summary>
    public static Task True(Func<bool> condition, FakeTimeProvider time, TimeSpan step, [CallerArgumentExpression(nameof(condition))] string what = "") => True(
        () =>
        {
            bool isTrue = condition();
            if (!isTrue)
            {
                time.Advance(step);
            }

            return isTrue;
        },
        what);

    /// <summary>Waits until a condition is true that has to be asked for.</summary>
    public static Task True(Func<Task<bool>> condition, [CallerArgumentExpression(nameof(condition))] string what = "") => True(condition, () => what);

    /// <summary>Waits on the calling thread until a condition is true.</summary>
    public static void Holds(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        Assert.True(SpinWait.SpinUntil(condition, Patience), $"not within {Patience.TotalSeconds:0} s: {what}");

    /// <summary>Polls until a condition is true; <paramref name="what"/> is called only when the limit has passed.</summary>
    public static async Task True(Func<Task<bool>> condition, Func<Task<string>> what, TimeSpan limit, TimeSpan interval)
    {
        long start = TimeProvider.System.GetTimestamp();
        while (!await AttemptAsync())
        {
            if (WatchedProcesses.FindExited() is { } exited)
            {
                // Its last output may still meet the condition.
                string log = await exited.DescribeExitAsync();
                if (await AttemptAsync())
                {
                    return;
                }

                Assert.Fail($"The test waits for a process that has ended: {log}");
            }

            if (TimeProvider.System.GetElapsedTime(start) > limit)
            {
                Assert.Fail($"not within {limit.TotalSeconds:0} s: {await what().WaitAsync(Wait.Limit)}");
            }

            await Task.Delay(interval, TimeProvider.System, TestContext.Current.CancellationToken);
        }

        // Each attempt gets the whole limit, so that the last one is not cut short on a busy machine.
        async Task<bool> AttemptAsync()
        {
            Task<bool> attempt = condition();
            await ((Task)attempt).WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!attempt.IsCompleted)
            {
                Assert.Fail($"one attempt did not return within {limit.TotalSeconds:0} s: {await what().WaitAsync(Wait.Limit)}");
            }

            return await attempt;
        }
    }

    private static Task True(Func<Task<bool>> condition, Func<string> what) => True(condition, () => Task.FromResult(what()), Patience, Interval);
}
