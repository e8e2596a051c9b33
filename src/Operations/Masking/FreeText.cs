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

    private static ulong SelectByLabels(MaskSet rules, ReadOnlySpan<byte> text)
    {
        ulong selection = 0;
        foreach (string label in TextLabels.Find(text))
        {
            selection |= rules.SelectByName(label);
        }

        return selection;
    }
}
