using System.Globalization;

namespace Compat.Text.Times;

/// <summary>Reads durations such as <c>500ms</c>, <c>30s</c>, <c>1.5m</c>, <c>2h</c> and <c>7d</c>. A number without a unit is seconds.</summary>
public static class DurationText
{
    // A larger number is a timestamp, as in 1767225600000ms. The limit also keeps every duration's milliseconds within a long.
    private const double MaxNumber = uint.MaxValue;

    /// <summary>The duration in seconds; null if the text is no duration, or a negative one.</summary>
    public static double? ParseSeconds(string text) => text switch
    {
        [.. var number, 'm', 's'] => ParseNumber(number) / 1000,
        [.. var number, 's'] => ParseNumber(number),
        [.. var number, 'm'] => ParseNumber(number) * 60,
        [.. var number, 'h'] => ParseNumber(number) * 3600,
        [.. var number, 'd'] => ParseNumber(number) * 86_400,
        _ => ParseNumber(text),
    };

    private static double? ParseNumber(string text)
    {
        bool isNumber = double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number);
        return isNumber && number is >= 0 and <= MaxNumber ? number : null;
    }
}
