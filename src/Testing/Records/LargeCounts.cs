namespace Compat.Testing.Records;

/// <summary>The results of large counts that a .NET test still holds. Their records are only in the topic.</summary>
internal sealed class LargeCounts
{
    private readonly Lock _lock = new();
    private readonly List<WeakReference<CountedRecords>> _results = [];

    public void Add(CountedRecords records)
    {
        lock (_lock)
        {
            _results.RemoveAll(result => !result.TryGetTarget(out _));
            _results.Add(new(records));
        }
    }

    /// <summary>Copies their records, before an operation removes them from the topic.</summary>
    public async Task LoadAsync()
    {
        WeakReference<CountedRecords>[] results;
        lock (_lock)
        {
            results = [.. _results];
            _results.Clear();
        }

        if (results.Length == 0)
        {
            return;
        }

        // Most tests discard the result, and only a collection reveals that.
        GC.Collect();
        foreach (WeakReference<CountedRecords> result in results)
        {
            if (result.TryGetTarget(out CountedRecords? records))
            {
                await records.TryKeepAllAsync();
            }
        }
    }
}
