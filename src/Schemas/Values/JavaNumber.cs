using System.Globalization;

namespace Compat.Schemas.Values;

/// <summary>Prints fractions as Java does: <c>1.0</c>, <c>0.001</c>, <c>1.0E-4</c>, <c>1.0E7</c>. The text is part of a schema's GUID and of the tools' output.</summary>
public static class JavaNumber
{
    /// <summary><c>Double.toString</c>.</summary>
    public static string Print(double value) => Print(value, value.ToString("R", CultureInfo.InvariantCulture));

    /// <summary><c>Float.toString</c>.</summary>
    public static string Print(float value) => Print(value, value.ToString("R", CultureInfo.InvariantCulture));

    /// <summary>Whether a printed number is NaN or an infinity, which JSON holds as a string.</summary>
    public static bool IsWord(string number) => !char.IsAsciiDigit(number[^1]);

    private static string Print(double value, string shortest)
    {
        if (!double.IsFinite(value))
        {
            return shortest;
        }

        if (value == 0 || Math.Abs(value) is >= 1e-3 and < 1e7)
        {
            return shortest.Contains('.') ? shortest : shortest + ".0";
        }

        int mark = shortest.IndexOf('E');
        string mantissa = (mark < 0 ? shortest : shortest[..mark]).TrimStart('-');
        string digits = mantissa.Replace(".", "", StringComparison.Ordinal);
        int point = mantissa.IndexOf('.') is >= 0 and var found ? found : mantissa.Length;
        int exponent = (mark < 0 ? 0 : int.Parse(shortest.AsSpan(mark + 1), CultureInfo.InvariantCulture)) + point - 1 - digits.AsSpan().IndexOfAnyExcept('0');
        digits = digits.Trim('0');

        // Java prints at least two digits, and the nearest two: the smallest double is 4.9E-324, not 5.0E-324.
        return digits.Length == 1
            ? value.ToString("0.0E0", CultureInfo.InvariantCulture)
            : $"{(value < 0 ? "-" : "")}{digits[0]}.{digits[1..]}E{exponent.ToString(CultureInfo.InvariantCulture)}";
    }
}
