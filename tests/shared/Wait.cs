namespace Compat.Tests;

/// <summary>Waits for other processes and real clients. It polls less often than <see cref="Eventually"/> and allows more time.</summary>
internal static class Wait
{
    /// <summary>Generous, because the machine may be busy; no test is written to take it.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(120);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(15);

    public static Task UntilAsync(Func<bool> condition, string what) => UntilAsync(condition, () => what);

    public static Task UntilAsync(Func<bool> condition, Func<string> what) => UntilAsync(condition, () => Task.FromResult(what()));

    public static Task UntilAsync(Func<bool> condition, Func<Task<string>> what) => UntilAsync(() => Task.FromResult(condition()), what);

    /// <summary>Looks until the condition holds; <paramref name="what"/> is asked for when it did not, to say what was there instead.</summary>
    public static Task UntilAsync(Func<Task<bool>> condition, Func<Task<string>> what) => Eventually.True(condition, what, Limit, Interval);

    /// <summary>
    /// Whether the condition holds within a time. The time passes as this process gets its turns: a machine that is too busy for the broker is too busy
    /// for these looks as well.
    /// </summary>
    public static Task<bool> IsSoonAsync(Func<bool> condition, TimeSpan limit) => IsSoonAsync(() => Task.FromResult(condition()), limit);

    /// <summary>The same for a condition that has to be asked for.</summary>
    public static async Task<bool> IsSoonAsync(Func<Task<bool>> condition, TimeSpan limit)
    {
        using PeriodicTimer timer = new(Interval);
        for (TimeSpan passed = TimeSpan.Zero; passed < limit; passed += Interval)
        {
            if (await condition().WaitAsync(Limit))
            {
                return true;
            }

            await timer.WaitForNextTickAsync(TestContext.Current.CancellationToken);
        }

        return false;
    }

    /// <summary>Asserts that something which must not happen does not, over a time in which it would have.</summary>
    public static async Task NeverAsync(Func<bool> condition, TimeSpan during, string what)
    {
        using PeriodicTimer timer = new(Interval);
        long start = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(start) < during)
        {
            Assert.False(condition(), what);
            await timer.WaitForNextTickAsync(TestContext.Current.CancellationToken);
        }
    }
}
