using System.Text;

namespace Compat.Schemas.Protobuf.Model;

/// <summary>Quotes a user's text in an error.</summary>
internal static class Excerpt
{
    private const int MaxLength = 80;

    /// <summary>The start of the text in quotes. Anything but printable ASCII appears as an escape, because it may be invisible.</summary>
    public static string Of(ReadOnlySpan<char> text)
    {
        var quoted = new StringBuilder("'");
        foreach (char c in text[..Math.Min(text.Length, MaxLength)])
        {
            _ = c is >= ' ' and <= '~' ? quoted.Append(c) : quoted.Append("\\u").Append(((int)c).ToString("X4", null));
        }

        return quoted.Append(text.Length > MaxLength ? "...'" : "'").ToString();
    }
}
