namespace Compat.Sequences.Tests;

/// <summary>Waits whose expiry is no failure, because what the client saw last is its answer.</summary>
internal static class Polling
{
    public const int PatienceMs = 60_000;

    private const int FirstPauseMs = 15;
    private const int LongestPauseMs = 250;

    public static Task PauseAsync(int milliseconds)
    {
        TimeSpan pause = TimeSpan.FromMilliseconds(milliseconds);
        return Task.Delay(pause, TimeProvider.System);
    }

    /// <summary>Looks until the result is the awaited one. Only the pauses count toward the limit, so a stalled machine extends it.</summary>
    public static async Task<T> UntilAsync<T>(Func<Task<T>> look, Func<T, bool> isDone, int limitMs = PatienceMs)
    {
        T seen = await look();
        for (int pauseMs = FirstPauseMs; limitMs > 0 && !isDone(seen); pauseMs = Math.Min(2 * pauseMs, LongestPauseMs))
        {
            await PauseAsync(pauseMs);
            limitMs -= pauseMs;
            seen = await look();
        }

        return seen;
    }
}
