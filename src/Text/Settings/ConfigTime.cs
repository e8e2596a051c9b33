namespace Compat.Text.Settings;

/// <summary>Limits times from settings to the range of a timer.</summary>
public static class ConfigTime
{
    /// <summary>The longest time that a timer accepts, about 49 days. A longer time means "practically never".</summary>
    private const long MaxTimerMs = uint.MaxValue - 1L;

    /// <summary>Milliseconds within the range of a timer.</summary>
    public static long TimerMs(long milliseconds) => Math.Clamp(milliseconds, 0, MaxTimerMs);

    /// <summary>The same as a time span.</summary>
    public static TimeSpan Milliseconds(long milliseconds) => TimeSpan.FromMilliseconds(TimerMs(milliseconds));
}
