namespace Compat.Operations.Masking;

/// <summary>
/// The masked values that records still have in another place. Each is a leak, except for a plain word that several records with
/// other masked values share, because such a word identifies nobody.
/// </summary>
internal sealed class RepeatedValues
{
    private const int MaxWords = 1000;
    private const int LeastOwners = 3;

    private readonly Dictionary<ulong, Word> _words = [];
    private long _leaks;
    private string? _firstField;

    /// <summary>The records with a leak.</summary>
    public long Count => _leaks + RareWords.Sum(word => word.Count);

    /// <summary>The masked field of one of them.</summary>
    public string? Field => _firstField ?? RareWords.FirstOrDefault()?.Field;

    private IEnumerable<Word> RareWords => _words.Values.Where(word => word.Owners.Count < LeastOwners);

    public void AddLeak(string field)
    {
        _leaks++;
        _firstField ??= field;
    }

    /// <summary>False if there are too many different words for them to be common.</summary>
    public bool TryAddWord(ulong hash, string field, ulong owner)
    {
        if (!_words.TryGetValue(hash, out Word? word))
        {
            if (_words.Count == MaxWords)
            {
                return false;
            }

            word = new Word(field);
            _words[hash] = word;
        }

        word.Count++;
        if (word.Owners.Count < LeastOwners)
        {
            word.Owners.Add(owner);
        }

        return true;
    }

    private sealed record Word(string Field)
    {
        public HashSet<ulong> Owners { get; } = [];

        public long Count { get; set; }
    }
}
