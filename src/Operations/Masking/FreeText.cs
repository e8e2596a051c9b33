using System.Text;

namespace Compat.Operations.Masking;

/// <summary>Masks a string or header that no rule selects, but that may hold a document with selected fields.</summary>
internal static class FreeText
{
    /// <summary>How often JSON may be inside a string of other JSON. Deeper JSON counts as unreadable.</summary>
    private const int MaxEmbeddings = 4;

    /// <summary>The masked text; null if it stays as it is.</summary>
    public static byte[]? Mask(MaskSet rules, ReadOnlySpan<byte> text, int embeddings = 0)
    {
        if (embeddings == MaxEmbeddings && JsonMask.IsContainer(text))
        {
            return [];
        }

        if (embeddings < MaxEmbeddings && JsonMask.TryApply(rules, 0, text, out byte[]? json, embeddings + 1))
        {
            return json;
        }

        ulong selection = SelectByLabels(rules, text);
        if (selection != 0)
        {
            return rules.Transform(selection, text).ToArray();
        }

        rules.Repeats.AddKept(text);
        return null;
    }

    /// <summary>The rules for the names before a colon, an equals sign or the end of a tag, as in truncated JSON, logs and XML.</summary>
    private static ulong SelectByLabels(MaskSet rules, ReadOnlySpan<byte> bytes)
    {
        if (!bytes.ContainsAny(":=>"u8))
        {
            return 0;
        }

        // Without its zero bytes, an ASCII name in UTF-16 reads as UTF-8.
        ReadOnlySpan<char> text = Encoding.UTF8.GetString(bytes).Replace("\0", "", StringComparison.Ordinal);
        ulong selection = 0;
        for (int end = text.IndexOfAny(":=>"); end >= 0; end = text.IndexOfAny(":=>"))
        {
            ReadOnlySpan<char> before = text[..end].TrimEnd("\"'\\ \t\r\n");
            int start = before.Length;
            while (start > 0 && (char.IsLetterOrDigit(before[start - 1]) || before[start - 1] is '_' or '-'))
            {
                start--;
            }

            if (start < before.Length)
            {
                selection |= rules.SelectByName(before[start..].ToString());
            }

            text = text[(end + 1)..];
        }

        return selection;
    }
}
