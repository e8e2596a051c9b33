using System.Globalization;
using System.Text.RegularExpressions;
using Compat.Tools.Framework;

namespace Compat.Tools.Groups;

/// <summary>Times and durations in the forms that Kafka's resets accept.</summary>
internal static class IsoTime
{
    public const string ParseException = "java.text.ParseException";

    private const string TimeAdvice = "Write the time with milliseconds, such as 2026-01-31T12:00:00.000 for UTC or 2026-01-31T12:00:00.000+01:00.";

    /// <summary>Milliseconds since 1970. As in Java, a field beyond its range carries into the next one.</summary>
    public static long ParseTime(string text)
    {
        if (text.Split('T') is not [_, [_, ..] time, ..])
        {
            throw new ToolException("Error parsing timestamp. It does not contain a 'T' according to ISO8601 format", ParseException) { Advice = TimeAdvice };
        }

        text += time.AsSpan().ContainsAny('+', '-', 'Z') ? "" : "Z";
        const string Field = "([0-9]{1,4})";
        Match match = Regex.Match(text, $@"\A{Field}-{Field}-{Field}T{Field}:{Field}:{Field}\.([0-9]{{1,9}})(?:Z|([+-])([0-9]{{2}})(?::?([0-9]{{2}}))?)\z");
        if (!match.Success || NumberOf(match, 1) is < 2 or > 9000)
        {
            throw new ToolException($"Unparseable date: \"{text}\"", ParseException) { Advice = TimeAdvice };
        }

        double zoneMinutes = (match.Groups[8].Value == "-" ? -1 : 1) * ((NumberOf(match, 9) * 60) + NumberOf(match, 10));
        return new DateTimeOffset((int)NumberOf(match, 1), 1, 1, 0, 0, 0, TimeSpan.Zero).AddMonths((int)NumberOf(match, 2) - 1).AddDays(NumberOf(match, 3) - 1)
            .AddHours(NumberOf(match, 4)).AddMinutes(NumberOf(match, 5) - zoneMinutes).AddSeconds(NumberOf(match, 6)).ToUnixTimeMilliseconds() + (long)NumberOf(match, 7);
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

    private static double NumberOf(Match match, int group) =>
        match.Groups[group].Success ? double.Parse(match.Groups[group].Value.Replace(',', '.'), CultureInfo.InvariantCulture) : 0;
}
