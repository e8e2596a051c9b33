namespace Compat.Replication.Controller;

/// <summary>Finds what a request names more than once.</summary>
public static class Duplicates
{
    /// <summary>The repeated items, in the order of their first repetition.</summary>
    public static HashSet<T> Of<T>(IEnumerable<T> items)
    {
        HashSet<T> seen = [];
        return [.. items.Where(item => !seen.Add(item))];
    }
}
