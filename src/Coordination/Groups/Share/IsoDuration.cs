using System.Globalization;

namespace Compat.Coordination.Groups.Share;

/// <summary>Parses ISO 8601 durations: <c>PnDTnHnMn.nS</c>.</summary>
internal static class IsoDuration
{
    private static readonly (char Name, int Seconds)[] DateUnits = [('D', 86_400)];
    private static readonly (char Name, int Seconds)[] TimeUnits = [('H', 3_600), ('M', 60), ('S', 1)];

    /// <summary>Reads a non-negative duration. One that exceeds the range of <see cref="TimeSpan"/> becomes the maximum.</summary>
    public static bool TryRead(string text, out TimeSpan duration)
    {
        duration = default;
        if (!text.StartsWith('P'))
        {
            return false;
        }

        int time = text.IndexOf('T', StringComparison.Ordinal);
        string date = time < 0 ? text[1..] : text[1..time];
        double seconds = 0;
        bool isDuration = ConsistsOf(date, DateUnits, ref seconds)
            && (time < 0 ? date.Length > 0 : time + 1 < text.Length && ConsistsOf(text[(time + 1)..], TimeUnits, ref seconds));
        duration = seconds < TimeSpan.MaxValue.TotalSeconds ? TimeSpan.FromSeconds(seconds) : TimeSpan.MaxValue;
        return isDuration;
    }

    /// <summary>True when the text consists of numbers with units that come in the given order, each at most once; only seconds have a fraction.</summary>
    private static bool ConsistsOf(string text, ReadOnlySpan<(char Name, int Seconds)> units, ref double seconds)
    {
        foreach ((char name, int length) in units)
        {
            int end = text.IndexOf(name, StringComparison.Ordinal);
            if (end < 0)
            {
                continue;
            }

            NumberStyles style = name == 'S' ? NumberStyles.AllowDecimalPoint : NumberStyles.None;
            if (!decimal.TryParse(text.AsSpan(0, end), style, CultureInfo.InvariantCulture, out decimal count))
            {
                return false;
            }

            seconds += (double)count * length;
            text = text[(end + 1)..];
        }

        return text.Length == 0;
    }
}
