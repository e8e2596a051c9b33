namespace Compat.Log.Cleaning;

/// <summary>
/// Groups adjacent segments that together fit the configured segment size. Each group becomes one segment, so that repeated cleaning does
/// not leave many small segments.
/// </summary>
internal static class SegmentGroups
{
    /// <summary>The groups of segments that start below an offset, as ranges of the log's segment list.</summary>
    public static IEnumerable<Range> Of(LogToClean dirty, long endOffset)
    {
        int from = 0;
        while (from < dirty.CleanableCount && dirty.Segments[from].BaseOffset < endOffset)
        {
            int to = from + 1;
            long size = dirty.Segments[from].Size;
            while (to < dirty.CleanableCount && dirty.Segments[to].BaseOffset < endOffset
                && size + dirty.Segments[to].Size <= dirty.Config.SegmentBytes
                && dirty.Segments[to + 1].BaseOffset - 1 - dirty.Segments[from].BaseOffset <= int.MaxValue)
            {
                size += dirty.Segments[to].Size;
                to++;
            }

            yield return from..to;
            from = to;
        }
    }
}
