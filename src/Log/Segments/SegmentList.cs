namespace Compat.Log.Segments;

/// <summary>The segments of a log by base offset, never empty. Immutable: the log replaces the list, readers keep the one they took.</summary>
internal sealed class SegmentList(Segment[] segments)
{
    /// <summary>The number of segments, at least 1.</summary>
    public int Count => segments.Length;

    /// <summary>The segment that is appended to.</summary>
    public Segment Active => segments[^1];

    /// <summary>The segment with the lowest offsets.</summary>
    public Segment First => segments[0];

    /// <summary>The bytes of all segments.</summary>
    public long Size
    {
        get
        {
            long size = 0;
            foreach (Segment segment in segments)
            {
                size += segment.Size;
            }

            return size;
        }
    }

    public Segment this[int index] => segments[index];

    /// <summary>The segment that holds an offset if any does: the last one that begins at or before it; -1 when all begin after it.</summary>
    public int FloorIndex(long offset) =>
        // A reader at the tail, and thus nearly every reader, wants the last one.
        segments[^1].BaseOffset <= offset ? segments.Length - 1 : OrderedSearch.FirstAtOrAfter(AsSpan(), offset + 1, static segment => segment.BaseOffset) - 1;

    /// <summary>The aborted transactions that overlap a range of offsets, in marker order. The upper bound is exclusive.</summary>
    public List<AbortedTransaction> AbortedTransactions(long from, long to)
    {
        List<AbortedTransaction> aborted = [];
        int index = Math.Max(0, FloorIndex(from));
        while (index < segments.Length && !segments[index].TransactionIndex.Collect(from, to, aborted))
        {
            index++;
        }

        return aborted;
    }

    public SegmentList Add(Segment segment) => new([.. segments, segment]);

    public SegmentList Without(IReadOnlyCollection<Segment> removed) => new([.. segments.Where(segment => !removed.Contains(segment))]);

    /// <summary>The list with adjacent segments replaced; null if one of them is no longer in it.</summary>
    public SegmentList? Replace(IReadOnlyList<Segment> removed, IReadOnlyList<Segment> added)
    {
        int from = Array.IndexOf(segments, removed[0]);
        return from >= 0 && from + removed.Count <= segments.Length && removed.SequenceEqual(segments.Skip(from).Take(removed.Count))
            ? new([.. segments[..from], .. added, .. segments[(from + removed.Count)..]])
            : null;
    }

    public ReadOnlySpan<Segment> AsSpan() => segments;
}
