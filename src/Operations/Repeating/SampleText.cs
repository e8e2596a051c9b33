using System.Text;

namespace Compat.Operations.Repeating;

/// <summary>A key, value or header of a sample, split at its placeholders. Latin-1 keeps every byte as one character.</summary>
internal sealed class SampleText
{
    private readonly string[] _literals;

    /// <summary><paramref name="markers"/> has the text that stands for each <see cref="Placeholder"/>.</summary>
    public SampleText(string text, string[] markers)
    {
        _literals = text.Split(markers, StringSplitOptions.None);
        int position = 0;
        foreach (string literal in _literals.SkipLast(1))
        {
            position += literal.Length;
            int found = Array.FindIndex(markers, marker => text.AsSpan(position).StartsWith(marker, StringComparison.Ordinal));
            Slots.Add((Placeholder)found);
            position += markers[found].Length;
        }
    }

    public List<Placeholder> Slots { get; } = [];

    public ReadOnlyMemory<byte> Fill(IdSequence ids, CopyFacts copy)
    {
        string[] pieces = new string[_literals.Length + Slots.Count];
        for (int i = 0; i < pieces.Length; i++)
        {
            pieces[i] = i % 2 == 0 ? _literals[i / 2] : ids.ValueOf(Slots[i / 2], copy);
        }

        return Encoding.Latin1.GetBytes(string.Concat(pieces));
    }
}
