namespace Compat.Log.Segments;

/// <summary>
/// Aborted transactions in marker order. A list is immutable, but a longer list may share its array and write after its last entry. An
/// append therefore costs only its own entries.
/// </summary>
internal sealed class AbortedTransactions
{
    /// <summary>A list without entries.</summary>
    public static readonly AbortedTransactions None = new([]);

    private readonly AbortedTransaction[] _items;

    /// <summary>Creates a list that takes ownership of the array.</summary>
    public AbortedTransactions(AbortedTransaction[] items)
        : this(items, items.Length)
    {
    }

    private AbortedTransactions(AbortedTransaction[] items, int count)
    {
        _items = items;
        Count = count;
    }

    /// <summary>The number of entries.</summary>
    public int Count { get; }

    /// <summary>The entries.</summary>
    public ReadOnlySpan<AbortedTransaction> Span => _items.AsSpan(0, Count);

    /// <summary>This list followed by more entries. Only the longest list on an array may be extended, so a truncated list gets its own array.</summary>
    public AbortedTransactions Add(ReadOnlySpan<AbortedTransaction> transactions)
    {
        int count = Count + transactions.Length;
        AbortedTransaction[] items = _items;
        if (count > items.Length)
        {
            items = new AbortedTransaction[Math.Max(count, 2 * Count)];
            Span.CopyTo(items);
        }

        transactions.CopyTo(items.AsSpan(Count));
        return new AbortedTransactions(items, count);
    }

    /// <summary>The first entries of this list.</summary>
    public AbortedTransactions Take(int count) => new(_items[..count]);

    /// <summary>The index of the first transaction whose marker is at or after an offset; <see cref="Count"/> if there is none.</summary>
    public int FirstEndedAtOrAfter(long offset) => OrderedSearch.FirstAtOrAfter(Span, offset, static transaction => transaction.LastOffset);
}
