namespace Compat.Platform;

/// <summary>Exponential backoff: the delay doubles with each consecutive failure, up to a limit.</summary>
/// <param name="First">The delay after the first failure.</param>
/// <param name="Longest">The limit.</param>
public readonly record struct Backoff(TimeSpan First, TimeSpan Longest)
{
    /// <summary>A backoff between two delays in milliseconds.</summary>
    public static Backoff FromMilliseconds(long first, long longest) => new(TimeSpan.FromMilliseconds(first), TimeSpan.FromMilliseconds(longest));

    /// <summary>The delay after a number of consecutive failures; 0 counts as 1.</summary>
    public TimeSpan After(int failures)
    {
        int doublings = Math.Clamp(failures - 1, 0, 62);
        return First.Ticks > Longest.Ticks >> doublings ? Longest : TimeSpan.FromTicks(First.Ticks << doublings);
    }
}
