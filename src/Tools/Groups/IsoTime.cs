using System.Globalization;
using System.Text.RegularExpressions;
using Compat.Tools.Framework;

namespace Compat.Tools.Groups;

/// <summary>Times and durations in the forms that Kafka's resets accept.</summary>
internal static partial class IsoTime
{
    public const string ParseException = "java.text.ParseException";

    private const string TimeAdvice = "Write the time with milliseconds, such as 2026-01-31T12:00:00.000 for UTC or 2026-01-31T12:00:00.000+01:00.";

    /// <summary>Milliseconds since 1970. As in Kafka, the digits after the point count milliseconds, and each field must be in range.</summary>
    public static long ParseTime(string text)
    {
        if (text.Split('T') is not [_, [_, ..] time, ..])
        {
            throw new ToolException("Error parsing timestamp. It does not contain a 'T' according to ISO8601 format", ParseException) { Advice = TimeAdvice };
        }

        string zoned = time.AsSpan().ContainsAny('+', '-', 'Z') ? text : $"{text}Z";
        Match match = TimePattern().Match(zoned);
        if (!match.Success)
        {
            throw Unparseable(zoned);
        }

        if (!DateTime.TryParseExact(match.Groups[1].Value, "yyyy-M-d'T'H:m:s", CultureInfo.InvariantCulture, default, out DateTime local))
        {
            throw Unparseable(zoned);
        }

        TimeSpan sinceEpoch = local - DateTime.UnixEpoch + TimeSpan.FromMilliseconds(NumberOf(match, 2));
        TimeSpan zone = TimeSpan.FromHours(NumberOf(match, 4)) + TimeSpan.FromMinutes(NumberOf(match, 5));
        TimeSpan utc = match.Groups[3].Value == "-" ? sinceEpoch + zone : sinceEpoch - zone;
        return utc.Ticks / TimeSpan.TicksPerMillisecond;
    }

    /// <summary>The milliseconds of a duration such as P1DT2H30M.</summary>
    public static long ParseDuration(string text)
    {
        const string Whole = "[-+]?[0-9]{1,10}";
        Match match = Regex.Match(text.ToUpperInvariant(), $@"\A([-+]?)P(?!\z)(?:({Whole})D)?(?:T(?!\z)(?:({Whole})H)?(?:({Whole})M)?(?:({Whole}(?:[.,][0-9]{{0,9}})?)S)?)?\z");
        if (!match.Success)
        {
            throw new ToolException("Text cannot be parsed to a Duration", "java.time.format.DateTimeParseException")
            {
                Advice = "Write the duration as in ISO 8601, such as PT5M for five minutes or P1DT12H for a day and a half.",
            };
        }

        double seconds = (NumberOf(match, 2) * 86_400) + (NumberOf(match, 3) * 3_600) + (NumberOf(match, 4) * 60) + NumberOf(match, 5);
        return (long)Math.Round(seconds * (match.Groups[1].Value == "-" ? -1000 : 1000));
    }

    // A longer fraction would be misread as milliseconds, unless it is zero.
    [GeneratedRegex(@"\A([0-9-]+T[0-9:]+)\.([0-9]{1,3}|0+)(?:Z|([+-])([01][0-9]|2[0-3])(?::?([0-5][0-9]))?)\z")]
    private static partial Regex TimePattern();

    private static ToolException Unparseable(string text) => new($"Unparseable date: \"{text}\"", ParseException) { Advice = TimeAdvice };

    private static double NumberOf(Match match, int group) =>
        match.Groups[group].Success ? double.Parse(match.Groups[group].Value.Replace(',', '.'), CultureInfo.InvariantCulture) : 0;
}
