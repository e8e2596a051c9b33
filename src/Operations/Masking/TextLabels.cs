using System.Net;
using System.Text;

namespace Compat.Operations.Masking;

/// <summary>Finds the words that may name a value in truncated JSON, logs, forms, SQL and XML.</summary>
internal static class TextLabels
{
    private const string Padding = "\"'`\\ \t\r\n";

    public static IEnumerable<string> Find(ReadOnlySpan<byte> bytes)
    {
        if (!bytes.ContainsAny(":=>%&("u8))
        {
            return [];
        }

        // Without its zero bytes, an ASCII name in UTF-16 reads as UTF-8.
        string text = Encoding.UTF8.GetString(bytes).Replace("\0", "", StringComparison.Ordinal);
        string decoded = WebUtility.HtmlDecode(Uri.UnescapeDataString(text));
        return decoded == text ? FindIn(text) : FindIn(text).Concat(FindIn(decoded));
    }

    private static IEnumerable<string> FindIn(string text)
    {
        // The end of the brackets that were last examined, and whether a value follows them.
        int bracketsEnd = 0;
        bool bracketsAreLabel = false;
        int position = 0;
        while (position < text.Length)
        {
            int start = position;
            while (position < text.Length && (char.IsLetterOrDigit(text[position]) || text[position] is '_' or '-'))
            {
                position++;
            }

            if (position >= bracketsEnd && text.AsSpan(position) is ['(' or '[', ..])
            {
                bracketsEnd = EndOfBrackets(text, position);
                ReadOnlySpan<char> rest = text.AsSpan(bracketsEnd).TrimStart(Padding);
                bracketsAreLabel = BeginsValue(rest) || rest.StartsWith("values", StringComparison.OrdinalIgnoreCase);
            }

            bool isInLabel = bracketsAreLabel && start < bracketsEnd;
            if (position > start && (isInLabel || BeginsValue(text.AsSpan(position)) || IntroducesName(text.AsSpan(0, start))))
            {
                yield return text[start..position];
            }

            position++;
        }
    }

    // Closing brackets count as padding, because the opening ones may be cut off or nested in others.
    private static bool BeginsValue(ReadOnlySpan<char> after) => after.TrimStart(Padding + ")[]") is [':' or '=' or '>', ..];

    private static bool IntroducesName(ReadOnlySpan<char> before) =>
        before is [.., '<'] || before.EndsWith(" name=\"", StringComparison.OrdinalIgnoreCase);

    /// <summary>The position after adjacent brackets, as in <c>[email][0]</c> and <c>(email, tenant)</c>, or before nested ones.</summary>
    private static int EndOfBrackets(string text, int start)
    {
        int end = start;
        while (text.AsSpan(end) is ['(' or '[', .. var inner])
        {
            int length = inner.IndexOfAny("()[]");
            if (length < 0 || inner[length] is '(' or '[')
            {
                return end + 1;
            }

            end += length + 2;
        }

        return end;
    }
}
