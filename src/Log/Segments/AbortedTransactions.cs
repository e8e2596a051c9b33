namespace Compat.Log.Segments;

/// <summary>
/// Aborted transactions in the order of their markers. A list never changes: one with more entries may share its array, and begins to write behind
/// the last entry that this one reads. So an append costs no more than its own entries, however many there are.
/// </summary>
internal sealed class AbortedTransactions
{
    /// <summary>A list without entries.</summary>
    public static readonly AbortedTransactions None = new([]);

    private readonly AbortedTransaction[] _items;

    /// <summary>A list of these entries. The array is the list's from now on.</summary>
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

    /// <summary>This list and more entries behind it. Only the longest list may be continued; one that was cut off has an array of its own.</summary>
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
