using System.Diagnostics.CodeAnalysis;

namespace Compat.Log.Timing;

/// <summary>
/// A binary heap ordered by due time. Items store their index, so rescheduling one (all that a heartbeat does) costs a few swaps and no
/// allocation. The heap has no clock and no lock, and its owner defines the time unit.
/// </summary>
/// <typeparam name="T">The items.</typeparam>
public sealed class DeadlineHeap<T>
    where T : Scheduled
{
    private readonly List<T> _items = [];
    private long _order;

    /// <summary>The number of items.</summary>
    public int Count => _items.Count;

    /// <summary>When the next item is due; <see cref="long.MaxValue"/> when there is none.</summary>
    public long NextDueAt => _items.Count == 0 ? long.MaxValue : _items[0].DueAt;

    /// <summary>Adds an item, or moves one that is in the heap.</summary>
    public void Set(T item, long dueAt)
    {
        item.DueAt = dueAt;
        item.Order = _order++;
        if (!item.IsSet)
        {
            item.Index = _items.Count;
            _items.Add(item);
        }

        Restore(item.Index);
    }

    /// <summary>Removes an item; false when it is not in the heap.</summary>
    public bool Cancel(T item)
    {
        if (!item.IsSet)
        {
            return false;
        }

        int index = item.Index;
        T last = _items[^1];
        _items.RemoveAt(_items.Count - 1);
        item.Index = -1;
        if (!ReferenceEquals(last, item))
        {
            Put(last, index);
            Restore(index);
        }

        return true;
    }

    /// <summary>Takes the next item that is due by <paramref name="now"/>.</summary>
    public bool TryTakeDue(long now, [NotNullWhen(true)] out T? item)
    {
        item = null;
        if (NextDueAt > now)
        {
            return false;
        }

        item = _items[0];
        Cancel(item);
        return true;
    }

    private void Restore(int index)
    {
        if (index > 0 && IsBefore(_items[index], _items[Parent(index)]))
        {
            RiseFrom(index);
        }
        else
        {
            SinkFrom(index);
        }
    }

    private void RiseFrom(int index)
    {
        T item = _items[index];
        while (index > 0 && IsBefore(item, _items[Parent(index)]))
        {
            Put(_items[Parent(index)], index);
            index = Parent(index);
        }

        Put(item, index);
    }

    private void SinkFrom(int index)
    {
        T item = _items[index];
        for (int child = (2 * index) + 1; child < _items.Count; child = (2 * index) + 1)
        {
            if (child + 1 < _items.Count && IsBefore(_items[child + 1], _items[child]))
            {
                child++;
            }

            if (!IsBefore(_items[child], item))
            {
                break;
            }

            Put(_items[child], index);
            index = child;
        }

        Put(item, index);
    }

    private void Put(T item, int index)
    {
        _items[index] = item;
        item.Index = index;
    }

    private static int Parent(int index) => (index - 1) / 2;

    private static bool IsBefore(T left, T right) =>
        left.DueAt != right.DueAt ? left.DueAt < right.DueAt : left.Order < right.Order;
}
