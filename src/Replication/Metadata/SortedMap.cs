using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace Compat.Replication.Metadata;

/// <summary>Creates sorted maps.</summary>
public static class SortedMap
{
    /// <summary>Builds a map from a sequence. The last item with a key wins.</summary>
    public static SortedMap<TKey, TValue> ToSortedMap<TSource, TKey, TValue>(this IEnumerable<TSource> source, Func<TSource, TKey> keyOf, Func<TSource, TValue> valueOf)
        where TKey : notnull
    {
        SortedMap<TKey, TValue> map = SortedMap<TKey, TValue>.Empty;
        foreach (TSource each in source)
        {
            map = map.SetItem(keyOf(each), valueOf(each));
        }

        return map;
    }
}

/// <summary>
/// An immutable map sorted by key, with ordinal order for strings. It suits few entries, such as the nodes of a cluster, because each change copies them all. The
/// framework's map is a tree with pooled enumerators, whose code the start would have to load for each key and value type.
/// </summary>
/// <typeparam name="TKey">The key.</typeparam>
/// <typeparam name="TValue">The value.</typeparam>
public sealed class SortedMap<TKey, TValue> : IReadOnlyCollection<KeyValuePair<TKey, TValue>>
    where TKey : notnull
{
    private static readonly IComparer<TKey> Order = typeof(TKey) == typeof(string) ? (IComparer<TKey>)StringComparer.Ordinal : Comparer<TKey>.Default;

    private readonly TKey[] _keys;
    private readonly TValue[] _values;

    private SortedMap(TKey[] keys, TValue[] values)
    {
        _keys = keys;
        _values = values;
    }

    /// <summary>The map without entries.</summary>
    public static SortedMap<TKey, TValue> Empty { get; } = new([], []);

    /// <summary>Number of entries.</summary>
    public int Count => _keys.Length;

    /// <summary>True if there are no entries.</summary>
    public bool IsEmpty => _keys.Length == 0;

    /// <summary>The keys in their order.</summary>
    public IEnumerable<TKey> Keys => _keys;

    /// <summary>The values in the order of their keys.</summary>
    public IEnumerable<TValue> Values => _values;

    /// <summary>The value of a key.</summary>
    /// <exception cref="KeyNotFoundException">The key is missing.</exception>
    public TValue this[TKey key] => TryGetValue(key, out TValue? value) ? value : throw new KeyNotFoundException($"There is no {key}.");

    /// <summary>Finds the value of a key.</summary>
    public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        int index = Find(key);
        value = index < 0 ? default : _values[index];
        return index >= 0;
    }

    /// <summary>True if the key has a value.</summary>
    public bool ContainsKey(TKey key) => Find(key) >= 0;

    /// <summary>The value of a key, or the default of its type.</summary>
    public TValue? GetValueOrDefault(TKey key) => TryGetValue(key, out TValue? value) ? value : default;

    /// <summary>The map with a key added or replaced.</summary>
    public SortedMap<TKey, TValue> SetItem(TKey key, TValue value)
    {
        int index = Find(key);
        if (index >= 0)
        {
            var values = (TValue[])_values.Clone();
            values[index] = value;
            return new(_keys, values);
        }

        return new(Insert(_keys, ~index, key), Insert(_values, ~index, value));
    }

    /// <summary>The map without a key; the same one if it was not there.</summary>
    public SortedMap<TKey, TValue> Remove(TKey key)
    {
        int index = Find(key);
        return index < 0 ? this : Count == 1 ? Empty : new(RemoveAt(_keys, index), RemoveAt(_values, index));
    }

    /// <inheritdoc/>
    public IEnumerator<KeyValuePair<TKey, TValue>> GetEnumerator()
    {
        for (int index = 0; index < _keys.Length; index++)
        {
            yield return new(_keys[index], _values[index]);
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>The index of a key, or the complement of its insertion point.</summary>
    private int Find(TKey key)
    {
        (int low, int high) = (0, _keys.Length - 1);
        while (low <= high)
        {
            int middle = (low + high) >>> 1;
            int order = Order.Compare(_keys[middle], key);
            if (order == 0)
            {
                return middle;
            }

            (low, high) = order < 0 ? (middle + 1, high) : (low, middle - 1);
        }

        return ~low;
    }

    private static T[] Insert<T>(T[] items, int index, T item) => [.. items.AsSpan(0, index), item, .. items.AsSpan(index)];

    private static T[] RemoveAt<T>(T[] items, int index) => [.. items.AsSpan(0, index), .. items.AsSpan(index + 1)];
}
