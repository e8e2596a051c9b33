using System.Globalization;

namespace Compat.Text.Times;

/// <summary>Reads and writes the timestamps of records as text.</summary>
/// <param name="nowMs">The time from which relative times count.</param>
/// <param name="zone">The zone of written times, and of read times without an offset; null for UTC.</param>
public sealed class TimeText(long nowMs, TimeZoneInfo? zone = null)
{
    /// <summary>The forms that <see cref="Parse"/> reads, for error messages.</summary>
    public const string Forms = "ISO 8601 such as 2026-05-01T12:00:00Z, milliseconds since 1970, or a relative time such as -2h";

    // The last day of the year 9999 is left out, so that every zone can show the time.
    private const long LatestMs = 253_402_214_400_000;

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

        return name is "Z" or "UTC" or "utc" ? TimeZoneInfo.Utc : name.Length is > 0 and < 100 && TimeZoneInfo.TryFindSystemTimeZoneById(name, out TimeZoneInfo? found) ? found : null;
    }

    /// <summary>Milliseconds since 1970; null if the text has none of the <see cref="Forms"/>.</summary>
    public long? Parse(string text)
    {
        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long ms))
        {
            return ms;
        }

        if (text is ['-' or '+', .., var unit] && int.TryParse(text.AsSpan(..^1), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int count))
        {
            return unit switch { 's' => 1000L, 'm' => 60_000L, 'h' => 3_600_000L, 'd' => 86_400_000L, _ => 0 } is > 0 and var unitMs ? nowMs + (count * unitMs) : null;
        }

        if (text is not [_, _, _, _, '-', _, _, '-', _, _, ..] || text.Length > 40)
        {
            return null;
        }

        // Here too, a space may be a plus sign.
        text = text is [.., ' ', _, _, ':', _, _] && text.Length > 16 ? $"{text[..^6].TrimEnd()}{(text[..^6].Trim().Length > 10 ? '+' : ' ')}{text[^5..]}" : text;
        if (!DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time))
        {
            return null;
        }

        bool hasOffset = text.AsSpan(10).ContainsAny("+-Zz");
        return time.ToUnixTimeMilliseconds() - (hasOffset || zone is null ? 0 : (long)zone.GetUtcOffset(time.DateTime).TotalMilliseconds);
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
}
