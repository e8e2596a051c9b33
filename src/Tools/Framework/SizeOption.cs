using System.Globalization;

namespace Compat.Tools.Framework;

/// <summary>An option whose value is a number of bytes, such as 20MB.</summary>
internal static class SizeOption
{
    public static long Read(ParsedArguments arguments, string option)
    {
        const NumberStyles Styles = NumberStyles.AllowDecimalPoint | NumberStyles.AllowTrailingWhite;
        string text = arguments.Text(option)!;
        string size = text.ToUpperInvariant().Replace("/S", "", StringComparison.Ordinal).TrimEnd('B');
        int kilo = 1000;
        if (size is [.., 'K' or 'M' or 'G' or 'T', 'I'])
        {
            kilo = 1024;
            size = size[..^1];
        }

        int power = size is [.., var unit] ? "KMGT".IndexOf(unit, StringComparison.Ordinal) + 1 : 0;
        bool isNumber = double.TryParse(power > 0 ? size[..^1] : size, Styles, CultureInfo.InvariantCulture, out double number);
        double bytes = number * Math.Pow(kilo, power);
        if (!isNumber || bytes is not (>= 1 and < 1e18))
        {
            throw UsageException.BadValue(option, "a size such as 500kB, 20MB or 1GB", text);
        }

        return (long)bytes;
    }
}
