using System.Globalization;
using System.Text.RegularExpressions;

namespace Compat.Text.Times;

/// <summary>Parses a time that selects the records of a change, such as an offset reset or a redrive. It refuses ambiguous text.</summary>
public static partial class TimeBound
{
    // As milliseconds, these numbers are days of early 1970. As seconds, they are the years 2001 to 2286.
    private const long FirstLikelySeconds = 1_000_000_000;
    private const long LastLikelySeconds = 9_999_999_999;

    /// <summary>Milliseconds since 1970, at least 0; null if the text is not clearly one time. A time without a zone is UTC.</summary>
    public static long? Parse(string text)
    {
        if (long.TryParse(text.TrimStart('@'), NumberStyles.None, CultureInfo.InvariantCulture, out long number))
        {
            bool isOtherUnit = number is >= FirstLikelySeconds and <= LastLikelySeconds
                || number > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
            return isOtherUnit ? null : number;
        }

        if (!UnambiguousDate().IsMatch(text))
        {
            return null;
        }

        if (!DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time))
        {
            return null;
        }

        // ListOffsets gives negative timestamps special meanings.
        return Math.Max(0, time.ToUnixTimeMilliseconds());
    }

    // The framework also reads "1.5" as the fifth of January, and "01/05/2026" with the month first.
    [GeneratedRegex(@"\A\s*[0-9]{4}[-/.][0-9]|[A-Za-z]{3}[A-Za-z0-9, -]{1,14}[0-9]{4}")]
    private static partial Regex UnambiguousDate();
}
