namespace Compat.Web.Console.Records.Scanning;

/// <summary>A selected record.</summary>
/// <param name="partition">Its partition.</param>
/// <param name="offset">Its offset.</param>
/// <param name="rank">Its timestamp as <see cref="ScanQuery.RankOf"/> orders it.</param>
/// <param name="text">Its text in the query's format. It is empty in an export if the record is large or unreadable, and is then loaded alone.</param>
internal sealed class Row(int partition, long offset, long rank, ReadOnlyMemory<byte> text)
{
    public int Partition => partition;

    public long Offset => offset;

    public long Rank => rank;

    public ReadOnlyMemory<byte> Text => text;
}

/// <summary>Rows whose order a merge keeps: those of a partition, or those that a broker has merged.</summary>
internal class RowSource(int id) : IComparable<RowSource>
{
    public Queue<Row> Rows { get; } = new();

    /// <summary>The greatest rank that the row after <see cref="Rows"/> can have; null if there is none.</summary>
    public long? Frontier { get; set; }

    private long? Rank => Rows.TryPeek(out Row? row) ? row.Rank : Frontier;

    protected int Id => id;

    /// <summary>
    /// Moves rows to <paramref name="merged"/> by rank, until that is full or the source that is next has no rows yet and does not advance.
    /// A source is thus read only when it may have the next row.
    /// </summary>
    /// <returns>The rank of what is left; null if nothing is.</returns>
    public static long? Merge(IEnumerable<RowSource> sources, ScanQuery query, List<Row> merged)
    {
        var heap = new PriorityQueue<RowSource, RowSource>();
        foreach (RowSource source in sources)
        {
            Offer(source);
        }

        for (long bytes = 0; heap.TryDequeue(out RowSource? next, out _); Offer(next))
        {
            if (merged.Count >= query.MaxRows || bytes >= query.MaxBytes)
            {
                return next.Rank;
            }

            if (next.Rows.TryDequeue(out Row? row))
            {
                merged.Add(row);
                bytes += row.Text.Length;
            }
            else if (!next.Advance(hasRows: merged.Count > 0))
            {
                return next.Rank;
            }
        }

        return null;

        void Offer(RowSource source)
        {
            if (source.Rank is not null)
            {
                heap.Enqueue(source, source);
            }
        }
    }

    /// <summary>Moves the positions back to the rows that a merge has left, so that the next scan finds them again.</summary>
    public void GiveBack(ScanQuery query, Func<int, ScanRange> rangeOf)
    {
        while (Rows.TryDequeue(out Row? row))
        {
            ScanRange range = rangeOf(row.Partition);
            range.Position = query.IsBackward ? Math.Max(range.Position, row.Offset + 1) : Math.Min(range.Position, row.Offset);
        }
    }

    public int CompareTo(RowSource? other) => other!.Rank!.Value.CompareTo(Rank!.Value) is not 0 and var order ? order : id.CompareTo(other.Id);

    /// <summary>Reads on. Returns false if the merge has to end instead.</summary>
    protected virtual bool Advance(bool hasRows) => false;
}
