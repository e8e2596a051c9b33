using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Compat.Operations.Repeating;

/// <summary>Decodes the bytes that envelopes and databases write as base64, as hexadecimal digits or as an array of numbers.</summary>
internal static partial class EmbeddedBytes
{
    private const int Base64Block = 4;

    /// <summary>The text of every run of characters that may be such an encoding.</summary>
    public static IEnumerable<string> In(string text)
    {
        string unescaped = text.Replace(@"\u002B", "+", StringComparison.OrdinalIgnoreCase).Replace(@"\/", "/", StringComparison.Ordinal);
        return Base64Run().Matches(unescaped).Select(run => FromBase64(run.Value))
            .Concat(HexRun().Matches(text).Select(run => Convert.FromHexString(run.Value)))
            .Concat(NumberRun().Matches(text).Select(run => FromNumbers(run.Value)))
            .Select(Encoding.UTF8.GetString);
    }

    // The digit A stands for zero bits, so it completes a run of any length.
    private static byte[] FromBase64(string run) =>
        Convert.FromBase64String(run.Replace('-', '+').Replace('_', '/') + new string('A', Base64Block - (run.Length % Base64Block)));

    private static byte[] FromNumbers(string run) =>
        Array.ConvertAll(run.Split(','), number => unchecked((byte)int.Parse(number, CultureInfo.InvariantCulture)));

    // The shortest id has ten bytes.
    [GeneratedRegex("[A-Za-z0-9+/_-]{14,}")]
    private static partial Regex Base64Run();

    [GeneratedRegex("(?:[0-9A-Fa-f]{2}){10,}")]
    private static partial Regex HexRun();

    [GeneratedRegex("[0-9]{1,3}(?:, ?[0-9]{1,3}){9,}")]
    private static partial Regex NumberRun();
}
