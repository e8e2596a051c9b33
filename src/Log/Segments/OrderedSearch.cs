namespace Compat.Log.Segments;

/// <summary>Binary search in items that are ordered by an offset.</summary>
public static class OrderedSearch
{
    /// <summary>The index of the first item whose offset is at least <paramref name="offset"/>; the number of items if there is none.</summary>
    public static int FirstAtOrAfter<T>(ReadOnlySpan<T> items, long offset, Func<T, long> offsetOf)
    {
        (int low, int high) = (0, items.Length);
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            (low, high) = offsetOf(items[middle]) < offset ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
