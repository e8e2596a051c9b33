using System.Collections;
using System.Collections.Immutable;

namespace Compat.Coordination.Groups.Common;

/// <summary>
/// A set of partitions by topic id, or of tasks by subtopology name. It is immutable and sorted, so equal sets serialize identically. Set operations take linear time.
/// </summary>
/// <typeparam name="TKey">The key of partitions.</typeparam>
internal sealed class PartitionSet<TKey> : IEquatable<PartitionSet<TKey>>, IReadOnlyCollection<PartitionSet<TKey>.Entry>
    where TKey : IComparable<TKey>, IEquatable<TKey>
{
    // The order of names must not depend on the culture of the process that the broker is embedded in.
    private static readonly IComparer<TKey> Order =
        typeof(TKey) == typeof(string) ? (IComparer<TKey>)(object)StringComparer.Ordinal : Comparer<TKey>.Default;

    private static readonly Comparer<Entry> ByKey = Comparer<Entry>.Create((left, right) => Order.Compare(left.Key, right.Key));

    private readonly ImmutableArray<Entry> _entries;

    private PartitionSet(ImmutableArray<Entry> entries)
    {
        _entries = entries;
        foreach (Entry entry in entries)
        {
            PartitionCount += entry.Partitions.Length;
        }
    }

    /// <summary>No partitions.</summary>
    public static PartitionSet<TKey> Empty { get; } = new([]);

    /// <summary>The total number of partitions.</summary>
    public int PartitionCount { get; }

    /// <summary>The number of keys with at least one partition.</summary>
    public int Count => _entries.Length;

    /// <summary>True when there is no partition.</summary>
    public bool IsEmpty => _entries.IsEmpty;

    /// <summary>Each partition with its key, in order.</summary>
    public IEnumerable<(TKey Key, int Partition)> Pairs => _entries.SelectMany(entry => entry.Partitions.Select(partition => (entry.Key, partition)));

    /// <summary>The partitions of a key in ascending order; none when the key is unknown.</summary>
    public ImmutableArray<int> this[TKey key] => _entries.BinarySearch(new Entry(key, default), ByKey) is >= 0 and int place ? _entries[place].Partitions : [];

    /// <summary>A set of partitions in any order; duplicates count once.</summary>
    public static PartitionSet<TKey> From(IEnumerable<(TKey Key, int Partition)> partitions) => FromOrdered(
        [.. partitions.GroupBy(each => each.Key, each => each.Partition).Select(key => new Entry(key.Key, [.. key.Distinct().Order()])).Order(ByKey)]);

    /// <summary>The set for a list of a message, whose items each have a key and its partitions.</summary>
    public static PartitionSet<TKey> From<T>(IEnumerable<T> items, Func<T, (TKey Key, IEnumerable<int> Partitions)> read) =>
        From(items.Select(read).SelectMany(item => item.Partitions.Select(partition => (item.Key, partition))));

    /// <summary>A set whose keys and partitions are in order already.</summary>
    public static PartitionSet<TKey> FromOrdered(ImmutableArray<Entry> entries) => entries.IsEmpty ? Empty : new PartitionSet<TKey>(entries);

    /// <summary>The set as a list of a message, with one item for each key.</summary>
    public List<T> ToList<T>(Func<TKey, List<int>, T> create) => [.. _entries.Select(entry => create(entry.Key, [.. entry.Partitions]))];

    /// <summary>Whether the partition is in the set.</summary>
    public bool Contains(TKey key, int partition) => this[key].BinarySearch(partition) >= 0;

    /// <summary>The partitions that are in either set.</summary>
    public PartitionSet<TKey> Union(PartitionSet<TKey> other) => Combine(other, inLeft: true, inBoth: true, inRight: true);

    /// <summary>The partitions that are in both sets.</summary>
    public PartitionSet<TKey> Intersect(PartitionSet<TKey> other) => Combine(other, inLeft: false, inBoth: true, inRight: false);

    /// <summary>The partitions that are in this set and not in the other.</summary>
    public PartitionSet<TKey> Except(PartitionSet<TKey> other) => Combine(other, inLeft: true, inBoth: false, inRight: false);

    /// <summary>The partitions for which a condition holds.</summary>
    public PartitionSet<TKey> Where(Func<TKey, int, bool> condition)
    {
        ImmutableArray<Entry>.Builder entries = ImmutableArray.CreateBuilder<Entry>(_entries.Length);
        foreach (Entry entry in _entries)
        {
            TKey key = entry.Key;
            Add(entries, key, entry.Partitions.RemoveAll(partition => !condition(key, partition)));
        }

        return Same(entries, this) ? this : new PartitionSet<TKey>(entries.DrainToImmutable());
    }

    /// <inheritdoc/>
    public bool Equals(PartitionSet<TKey>? other) => other is not null && _entries.SequenceEqual(
        other._entries, static (left, right) => left.Key.Equals(right.Key) && left.Partitions.AsSpan().SequenceEqual(right.Partitions.AsSpan()));

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as PartitionSet<TKey>);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Count, PartitionCount);

    /// <summary>The keys and their partitions, in order.</summary>
    public ImmutableArray<Entry>.Enumerator GetEnumerator() => _entries.GetEnumerator();

    /// <inheritdoc/>
    IEnumerator<Entry> IEnumerable<Entry>.GetEnumerator() => ((IEnumerable<Entry>)_entries).GetEnumerator();

    /// <inheritdoc/>
    IEnumerator IEnumerable.GetEnumerator() => ((IEnumerable)_entries).GetEnumerator();

    /// <inheritdoc/>
    public override string ToString() => string.Join(", ", _entries.Select(entry => $"{entry.Key}: {string.Join(' ', entry.Partitions)}"));

    private static void Add(ImmutableArray<Entry>.Builder entries, TKey key, ImmutableArray<int> partitions)
    {
        if (!partitions.IsEmpty)
        {
            entries.Add(new Entry(key, partitions));
        }
    }

    private static bool Same(ImmutableArray<Entry>.Builder entries, PartitionSet<TKey> set) =>
        entries.Count == set.Count && entries.Sum(entry => entry.Partitions.Length) == set.PartitionCount;

    private static ImmutableArray<int> Merge(ImmutableArray<int> left, ImmutableArray<int> right, bool inLeft, bool inBoth, bool inRight)
    {
        ImmutableArray<int>.Builder merged = ImmutableArray.CreateBuilder<int>();
        int leftPlace = 0;
        int rightPlace = 0;
        while (leftPlace < left.Length || rightPlace < right.Length)
        {
            int order = leftPlace == left.Length ? 1 : rightPlace == right.Length ? -1 : left[leftPlace].CompareTo(right[rightPlace]);
            int partition = order <= 0 ? left[leftPlace] : right[rightPlace];
            if (order < 0 ? inLeft : order > 0 ? inRight : inBoth)
            {
                merged.Add(partition);
            }

            leftPlace += order <= 0 ? 1 : 0;
            rightPlace += order >= 0 ? 1 : 0;
        }

        return merged.DrainToImmutable();
    }

    private PartitionSet<TKey> Combine(PartitionSet<TKey> other, bool inLeft, bool inBoth, bool inRight)
    {
        ImmutableArray<Entry>.Builder entries = ImmutableArray.CreateBuilder<Entry>();
        int leftPlace = 0;
        int rightPlace = 0;
        while (leftPlace < Count || rightPlace < other.Count)
        {
            int order = leftPlace == Count ? 1 : rightPlace == other.Count ? -1 : Order.Compare(_entries[leftPlace].Key, other._entries[rightPlace].Key);
            Entry left = order <= 0 ? _entries[leftPlace++] : default;
            Entry right = order >= 0 ? other._entries[rightPlace++] : default;
            if (order == 0)
            {
                Add(entries, left.Key, Merge(left.Partitions, right.Partitions, inLeft, inBoth, inRight));
            }
            else if (order < 0 ? inLeft : inRight)
            {
                entries.Add(order < 0 ? left : right);
            }
        }

        return entries.Count == 0 ? Empty : Same(entries, this) && inLeft ? this : new PartitionSet<TKey>(entries.DrainToImmutable());
    }

    /// <summary>A key with its partitions.</summary>
    /// <param name="Key">The topic or subtopology.</param>
    /// <param name="Partitions">Its partitions, in ascending order.</param>
    public readonly record struct Entry(TKey Key, ImmutableArray<int> Partitions);
}
