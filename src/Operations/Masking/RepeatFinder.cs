namespace Compat.Operations.Masking;

/// <summary>
/// Finds values that were masked in one place of a record and kept in another. It compares hashes of whole words, so case and punctuation
/// do not matter. Time and memory are linear in the size of the record.
/// </summary>
internal sealed class RepeatFinder
{
    // Shorter values are equal by chance too often.
    private const int MinCharacters = 4;
    private const int MinDigits = 6;

    private const int MaxComparedWords = 8;
    private const int MaxIdleEntries = 512;
    private const ulong Multiplier = 0x9E3779B97F4A7C15;
    private const ulong EndOfText = 0;

    private readonly Dictionary<ulong, (string Field, bool IsWord)> _maskedFields = [];
    private readonly List<ulong> _keptWords = [];

    // A hash of all masked values, which tells the records of different people apart.
    private ulong _owner;

    /// <summary>The position after the text that was kept so far.</summary>
    public int Position => _keptWords.Count;

    public void Clear()
    {
        _maskedFields.Clear();
        _keptWords.Clear();
        _owner = 0;

        // Each of thousands of topics has a finder, so none keeps the memory of a large record.
        _maskedFields.TrimExcess(MaxIdleEntries);
        _keptWords.Capacity = Math.Min(_keptWords.Capacity, MaxIdleEntries);
    }

    /// <summary>Forgets the text after a position, because its payload turned out to be unreadable.</summary>
    public void Rewind(int position) => _keptWords.RemoveRange(position, _keptWords.Count - position);

    public void AddMasked(string field, ReadOnlySpan<byte> text)
    {
        if (!IsDistinctive(text))
        {
            return;
        }

        bool isWord = IsPlainWord(text);
        ulong phrase = 0;
        for (int i = 0; i < MaxComparedWords && TryReadWord(ref text, out ulong word); i++)
        {
            phrase = Combine(phrase, word);
        }

        _owner += _maskedFields.TryAdd(phrase, (field, isWord)) ? phrase : 0;
    }

    public void AddKept(ReadOnlySpan<byte> text)
    {
        while (TryReadWord(ref text, out ulong word))
        {
            _keptWords.Add(word);
        }

        _keptWords.Add(EndOfText);
    }

    /// <summary>Counts the masked values that are in the kept text between two positions.</summary>
    public void Count(int start, int end, RepeatedValues repeats)
    {
        for (int first = start; first < end && _maskedFields.Count > 0; first++)
        {
            ulong phrase = 0;
            for (int i = first; i < first + MaxComparedWords && _keptWords[i] != EndOfText; i++)
            {
                phrase = Combine(phrase, _keptWords[i]);
                if (_maskedFields.TryGetValue(phrase, out (string Field, bool IsWord) masked) && !(masked.IsWord && repeats.TryAddWord(phrase, masked.Field, _owner)))
                {
                    repeats.AddLeak(masked.Field);
                    return;
                }
            }
        }
    }

    /// <summary>Whether a text may be a status or a category. Ids and addresses have digits or signs, and full names several capitals.</summary>
    private static bool IsPlainWord(ReadOnlySpan<byte> text)
    {
        for (int i = 0; i < text.Length; i++)
        {
            bool isLetter = IsInWord(text[i]) && !char.IsAsciiDigit((char)text[i]);
            bool beginsName = i > 0 && text[i - 1] == ' ' && char.IsAsciiLetterUpper((char)text[i]);
            if (beginsName || !(isLetter || " _-"u8.Contains(text[i])))
            {
                return false;
            }
        }

        return true;
    }

    private static bool IsDistinctive(ReadOnlySpan<byte> text)
    {
        if (text.SequenceEqual("true"u8) || text.SequenceEqual("false"u8) || text.SequenceEqual("null"u8))
        {
            return false;
        }

        int characters = 0;
        int digits = 0;
        foreach (byte each in text)
        {
            characters += IsInWord(each) ? 1 : 0;
            digits += char.IsAsciiDigit((char)each) ? 1 : 0;
        }

        return characters >= (digits == characters ? MinDigits : MinCharacters);
    }

    private static bool TryReadWord(ref ReadOnlySpan<byte> text, out ulong hash)
    {
        const ulong LowerCaseBit = 0x20;
        while (!text.IsEmpty && !IsInWord(text[0]))
        {
            text = text[1..];
        }

        bool hasWord = !text.IsEmpty;
        hash = 1;
        while (!text.IsEmpty && IsInWord(text[0]))
        {
            hash = Combine(hash, text[0] | LowerCaseBit);
            text = text[1..];
        }

        return hasWord;
    }

    private static bool IsInWord(byte each) => !char.IsAscii((char)each) || char.IsAsciiLetterOrDigit((char)each);

    private static ulong Combine(ulong hash, ulong next) => (ulong.RotateLeft(hash, 29) ^ next) * Multiplier;
}
