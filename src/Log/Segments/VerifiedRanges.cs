namespace Compat.Log.Segments;

/// <summary>
/// The parts of a segment that need no verification: the end that this process has written or recovered, and a few ranges that readers
/// have verified. Lookups take no lock.
/// </summary>
/// <param name="file">The segment's file. The batches that it has now are unverified.</param>
internal sealed class VerifiedRanges(RecordFile file)
{
    /// <summary>The limit of ranges. Each reader extends one, and a forgotten one only costs another verification.</summary>
    public const int MaxCount = 16;

    private readonly Lock _lock = new();

    // Replaced, never changed. No two ranges touch.
    private Range[] _ranges = [];
    private int _trustedFrom = file.Size;

    /// <summary>The position from which all batches are verified, including future ones.</summary>
    public int TrustedFrom => Volatile.Read(ref _trustedFrom);

    /// <summary>The number of ranges.</summary>
    public int Count => Volatile.Read(ref _ranges).Length;

    /// <summary>The end of the range that contains a position or ends at it; null if there is none.</summary>
    public BatchPlace? EndOfRangeAt(int position)
    {
        foreach (Range range in Volatile.Read(ref _ranges))
        {
            if (range.Start <= position && position <= range.End.Position)
            {
                return range.End;
            }
        }

        return null;
    }

    /// <summary>Adds a range, unless the file was truncated since <see cref="RecordFile.Cuts"/> was <paramref name="cuts"/>.</summary>
    public void Add(int start, BatchPlace end, int cuts)
    {
        lock (_lock)
        {
            if (start == end.Position || cuts != file.Cuts)
            {
                return;
            }

            Range added = new(start, end);
            List<Range> others = [];
            foreach (Range range in _ranges)
            {
                if (range.Start > end.Position || range.End.Position < start)
                {
                    others.Add(range);
                    continue;
                }

                added = new Range(Math.Min(range.Start, added.Start), range.End.Position > added.End.Position ? range.End : added.End);
            }

            if (others.Count == MaxCount)
            {
                others.Remove(others.MinBy(range => range.End.Position - range.Start));
            }

            Volatile.Write(ref _ranges, [added, .. others]);
        }
    }

    /// <summary>Treats all batches from a position on as verified, after a recovery or a truncation.</summary>
    public void TrustFrom(int position)
    {
        lock (_lock)
        {
            Volatile.Write(ref _ranges, Array.FindAll(_ranges, range => range.End.Position <= position));
            Volatile.Write(ref _trustedFrom, Math.Min(_trustedFrom, position));
        }
    }

    /// <summary>Treats all present batches as unverified, because the file may have changed.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            Volatile.Write(ref _trustedFrom, file.Size);
            Volatile.Write(ref _ranges, []);
        }
    }

    private readonly record struct Range(int Start, BatchPlace End);
}
