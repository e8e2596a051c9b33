namespace Compat.Coordination.Runtime;

/// <summary>A secondary index of a table: a set of values for each key. A key is removed with its last value.</summary>
internal sealed class SetIndex<TKey, TValue>
    where TKey : notnull
{
    private readonly Dictionary<TKey, HashSet<TValue>> _sets = [];

    /// <summary>The keys that have a value.</summary>
    public IEnumerable<TKey> Keys => _sets.Keys;

    /// <summary>The values of a key. Copy them before changing the index.</summary>
    public IEnumerable<TValue> Of(TKey key) => _sets.TryGetValue(key, out HashSet<TValue>? values) ? values : Array.Empty<TValue>();

    public void Add(TKey key, TValue value) => _sets.GetOrAdd(key).Add(value);

    public void Remove(TKey key, TValue value)
    {
        if (_sets.TryGetValue(key, out HashSet<TValue>? values) && values.Remove(value) && values.Count == 0)
        {
            _sets.Remove(key);
        }
    }
}
