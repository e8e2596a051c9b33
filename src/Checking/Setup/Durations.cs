namespace Compat.Checking.Setup;

internal static class Durations
{
    /// <summary>Zero if there is none.</summary>
    public static TimeSpan Longest(params IEnumerable<TimeSpan> times) => times.DefaultIfEmpty().Max();

    public static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;
}
