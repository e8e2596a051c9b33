using System.Globalization;
using System.Text.RegularExpressions;

namespace Compat.Text.Times;

/// <summary>Reads and writes times. Only Kafka's own tools have another parser, for Java's forms.</summary>
/// <param name="nowMs">The time from which relative times count.</param>
/// <param name="zone">The zone of written times, and of read times without an offset; null for UTC.</param>
public sealed partial class TimeText(long nowMs, TimeZoneInfo? zone = null)
{
    /// <summary>The forms that <see cref="Parse"/> reads, for error messages.</summary>
    public const string Forms = "ISO 8601 such as 2026-05-01T12:00:00Z, milliseconds since 1970, or a relative time such as -2h";

    // The last day of the year 9999 is left out, so that every zone can show the time.
    private const long LatestMs = 253_402_214_400_000;

    // As milliseconds, these numbers are days of early 1970. As seconds, they are the years 2001 to 2286.
    private const long FirstLikelySeconds = 1_000_000_000;
    private const long LastLikelySeconds = 9_999_999_999;

    private const int MaxLength = 100;

    /// <summary>The zone with a name such as <c>Europe/Berlin</c> or an offset such as <c>+02:00</c>; null if this machine does not know it.</summary>
    public static TimeZoneInfo? FindZone(string name)
    {
        // A plus sign that was not escaped in a URL arrives as a space.
        if (name is ['+' or '-' or ' ', ..])
        {
            return DateTimeOffset.TryParse($"2000-01-01T00:00:00{name.Replace(' ', '+')}", CultureInfo.InvariantCulture, DateTimeStyles.None, out DateTimeOffset time)
                ? TimeZoneInfo.CreateCustomTimeZone("offset", time.Offset, null, null)
                : null;
        }

        foreach (char letter in name)
        {
            if (!char.IsAsciiLetterOrDigit(letter) && letter is not ('/' or '_' or '+' or '-'))
            {
                return null;
            }
        }

        if (name is "Z" or "UTC" or "utc")
        {
            return TimeZoneInfo.Utc;
        }

        return name.Length is > 0 and < MaxLength && TimeZoneInfo.TryFindSystemTimeZoneById(name, out TimeZoneInfo? found) ? found : null;
    }

    /// <summary>A warning for milliseconds that are probably seconds, microseconds or nanoseconds; null for any other time.</summary>
    public static string? WrongUnitOf(long ms) => ms switch
    {
        >= FirstLikelySeconds and <= LastLikelySeconds =>
            $"The time {ms} counts as milliseconds, so it is in 1970. If it is in seconds, write {ms}000.",
        > LatestMs => $"The time {ms} counts as milliseconds, so it is after the year 9999. Convert it if it has a smaller unit.",
        _ => null,
    };

    /// <summary>Milliseconds since 1970; null if the text has none of the <see cref="Forms"/>.</summary>
    /// <remarks><c>2h</c> and <c>-2h</c> are in the past, and <c>+2h</c> is in the future. Any form may follow an <c>@</c>.</remarks>
    public long? Parse(string text)
    {
        if (text.Length > MaxLength)
        {
            return null;
        }

        string bare = text.TrimStart('@');
        return ParseNumber(bare) ?? ParseRelative(bare) ?? ParseDate(bare);
    }

    /// <summary>The time at which a read starts or ends. It is at least 0, because negative times are special in ListOffsets.</summary>
    public long? ParseBound(string text)
    {
        if (ParseNumber(text) < 0 || Parse(text) is not { } ms)
        {
            return null;
        }

        return Math.Max(0, ms);
    }

    /// <summary><see cref="ParseBound"/> for a change. It refuses likely seconds or microseconds, and an offset without a sign.</summary>
    public long? ParseStrictBound(string text)
    {
        long? ms = ParseBound(text);
        if (ms is null || ms > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())
        {
            return null;
        }

        bool isAmbiguous = ParseNumber(text) is >= FirstLikelySeconds and <= LastLikelySeconds || UnsignedOffset().IsMatch(text);
        return isAmbiguous ? null : ms;
    }

    /// <summary>ISO 8601 with milliseconds and the zone's offset; null for a timestamp that is no date.</summary>
    public string? Format(long ms)
    {
        if (ms is < 0 or > LatestMs)
        {
            return null;
        }

        var time = DateTimeOffset.FromUnixTimeMilliseconds(ms);
        Span<char> text = stackalloc char[40];
        time.ToOffset(zone?.GetUtcOffset(time) ?? default).TryFormat(text, out int length, "O", CultureInfo.InvariantCulture);
        ReadOnlySpan<char> offset = text[(length - 6)..length];
        return string.Concat(text[..23], offset is "+00:00" ? "Z" : offset);
    }

    private static long? ParseNumber(string text) =>
        long.TryParse(text.TrimStart('@'), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long ms) ? ms : null;

    // The framework also reads "1.5" as the fifth of January, and "01/05/2026" with the month first.
    [GeneratedRegex(@"\A\s*[0-9]{4}[-/.][0-9]|[A-Za-z]{3}[A-Za-z0-9, -]{1,14}[0-9]{4}")]
    private static partial Regex UnambiguousDate();

    // A plus sign that was not escaped in a URL arrives as a space.
    [GeneratedRegex(@"(:[0-9.,]+) +([0-9]{2}:[0-9]{2})\z")]
    private static partial Regex UnsignedOffset();

    private long? ParseRelative(string text)
    {
        string age = text is ['+' or '-', .. var unsigned] ? unsigned : text;

        // An age needs its unit. A leading space may be the plus sign of a URL, so it must not mean the past.
        bool isAge = age is [(>= '0' and <= '9') or '.', .., >= 'a' and <= 'z'];
        if (!isAge || DurationText.ParseSeconds(age) is not { } seconds)
        {
            return null;
        }

        long distanceMs = (long)Math.Round(seconds * 1000);
        return text[0] == '+' ? nowMs + distanceMs : nowMs - distanceMs;
    }

    private long? ParseDate(string text)
    {
        if (!UnambiguousDate().IsMatch(text))
        {
            return null;
        }

        string signed = UnsignedOffset().Replace(text, "$1+$2");
        if (!DateTime.TryParse(signed, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out DateTime time))
        {
            return null;
        }

        long ms = new DateTimeOffset(time.Ticks, TimeSpan.Zero).ToUnixTimeMilliseconds();
        bool hasOffset = time.Kind == DateTimeKind.Utc;
        return hasOffset || zone is null ? ms : ms - (long)zone.GetUtcOffset(time).TotalMilliseconds;
    }
}
