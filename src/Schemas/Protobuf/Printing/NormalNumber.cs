using System.Globalization;
using Compat.Schemas.Protobuf.Syntax;

namespace Compat.Schemas.Protobuf.Printing;

/// <summary>Writes a number as Confluent's normalization does: in decimal, without an exponent, and with at most three decimal places.</summary>
internal static class NormalNumber
{
    public static string Of(string text)
    {
        var invariant = CultureInfo.InvariantCulture;
        if (Literals.TryInteger(text, out bool isNegative, out ulong magnitude))
        {
            return (isNegative && magnitude != 0 ? "-" : "") + magnitude.ToString(invariant);
        }

        if (text.AsSpan().IndexOfAny(".eEfF") < 0
            || !double.TryParse(text.AsSpan().TrimEnd("fF"), NumberStyles.Float, invariant, out double value) || !double.IsFinite(value))
        {
            return text;
        }

        // Java reads the number as a float if that prints the same, and then shows the float's error.
        if (double.Parse(((float)value).ToString(invariant), invariant) == value)
        {
            value = (float)value;
        }

        string shortest = Math.Round(value, 3, MidpointRounding.ToEven).ToString(invariant);
        int exponent = shortest.IndexOf('E');
        return exponent < 0 ? shortest
            : shortest[..exponent].Replace(".", "").PadRight(int.Parse(shortest.AsSpan(exponent + 1), invariant) + (value < 0 ? 2 : 1), '0');
    }
}
