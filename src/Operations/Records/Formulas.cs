using System.Buffers;

namespace Compat.Operations.Records;

/// <summary>
/// Finds what a spreadsheet would run as a formula. In some regions it splits a CSV file at semicolons. It then ignores the quotes
/// around our cells, so a formula can also begin after a semicolon, a tab or a line break inside a cell.
/// </summary>
internal static class Formulas
{
    private static readonly SearchValues<byte> Separators = SearchValues.Create(";\t\r\n"u8);

    /// <summary>Apostrophes are skipped, so that text which already has one before a formula gets a second one and keeps its own.</summary>
    public static bool Begins(ReadOnlySpan<byte> cell)
    {
        ReadOnlySpan<byte> content = cell.TrimStart("' "u8);
        return content is [(byte)'\t' or (byte)'\r' or (byte)'\n', ..] || BeginsWithSign(content);
    }

    public static bool IsInside(ReadOnlySpan<byte> cell) => IndexOfSeparator(cell) >= 0;

    /// <summary>The same JSON, without the separators before formulas. Only a string has a semicolon, and only white space the others.</summary>
    public static ReadOnlySpan<byte> EscapeInJson(ReadOnlySpan<byte> json) =>
        Replace(json, separator => separator == ';' ? "\\u003b"u8.ToArray() : [(byte)' ']);

    /// <summary>Puts an apostrophe before each formula inside a text that no import reads.</summary>
    public static ReadOnlySpan<byte> GuardInText(ReadOnlySpan<byte> text) => Replace(text, separator => [separator, (byte)'\'']);

    /// <summary>It replaces every separator of a run, because removing only the last would leave the formula behind the one before.</summary>
    private static ReadOnlySpan<byte> Replace(ReadOnlySpan<byte> text, Func<byte, byte[]> replacementOf)
    {
        if (!IsInside(text))
        {
            return text;
        }

        var result = new ArrayBufferWriter<byte>(text.Length);
        for (int index = IndexOfSeparator(text); index >= 0; index = IndexOfSeparator(text))
        {
            int start = text[..index].TrimEnd(" \t\r\n"u8).Length;
            result.Write(text[..start]);
            foreach (byte next in text[start..(index + 1)])
            {
                result.Write(Separators.Contains(next) ? replacementOf(next) : [next]);
            }

            text = text[(index + 1)..];
        }

        result.Write(text);
        return result.WrittenSpan;
    }

    /// <summary>The first separator that a formula follows; -1 if there is none.</summary>
    private static int IndexOfSeparator(ReadOnlySpan<byte> text)
    {
        int position = 0;
        while (text[position..].IndexOfAny(Separators) is >= 0 and var found)
        {
            position += found + 1;
            if (BeginsWithSign(text[position..].TrimStart(" \""u8)))
            {
                return position - 1;
            }
        }

        return -1;
    }

    private static bool BeginsWithSign(ReadOnlySpan<byte> text) => text
        is [(byte)'=' or (byte)'+' or (byte)'-' or (byte)'@', ..]
        or [0xEF, 0xBC, 0x9D or 0x8B or 0x8D or 0xA0, ..]; // The same four signs in full width.
}
