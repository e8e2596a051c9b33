using Compat.Text.Times;

namespace Compat.Tools.Framework;

/// <summary>The durations and the time range of compat's own commands.</summary>
public static class TimeOptions
{
    private const double MinSeconds = 0.001;

    /// <summary>The duration of an option in seconds; null if the option was not given.</summary>
    /// <exception cref="UsageException">The value is no duration, or is out of range.</exception>
    public static double? SecondsOf(ParsedArguments arguments, string option, TimeSpan longest)
    {
        if (arguments.Text(option) is not { } text)
        {
            return null;
        }

        double? seconds = DurationText.ParseSeconds(text);
        return seconds >= MinSeconds && seconds <= longest.TotalSeconds
            ? seconds
            : throw UsageException.BadValue(option, $"a time from 1ms to {longest.TotalHours}h, such as 30s or 5m", text);
    }

    /// <summary><c>--since</c>, and both names of the range's end.</summary>
    internal static Option[] Range(string subject) =>
    [
        Option.Value(
            "since",
            "TIME",
            $"only {subject} from this time on: an age such as 90s, 1.5h or 7d, 2026-01-31T12:00 (UTC unless it has an offset), or milliseconds since 1970"),
        Option.Value("until", "TIME", $"only {subject} before this time"),
        Option.Value("before", "TIME", "the same as --until").Excludes("until"),
    ];

    /// <summary>The option that has the range's end, so that an error names what the user typed.</summary>
    internal static string EndOption(ParsedArguments arguments) => arguments.Has("before") ? "before" : "until";
}
