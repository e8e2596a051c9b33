using System.Collections;
using System.Runtime.InteropServices;
using Compat.Log.Segments;

namespace Compat.Coordination.Shares;

/// <summary>The delivered records of a share partition, sorted and without overlaps. A change examines only the batches that it touches.</summary>
internal sealed class DeliveredBatches : IReadOnlyList<DeliveredBatch>
{
    private readonly List<DeliveredBatch> _batches = [];
    private readonly List<DeliveredBatch> _merged = [];

    /// <inheritdoc/>
    public int Count => _batches.Count;

    /// <inheritdoc/>
    public DeliveredBatch this[int index] => _batches[index];

    /// <summary>Merges a batch, except where the known state is newer.</summary>
    public void Merge(in DeliveredBatch change)
    {
        if (change.LastOffset < change.FirstOffset)
        {
            return;
        }

        // The neighbours on both sides may now have the same state.
        int from = Math.Max(0, FindFirstEndingFrom(change.FirstOffset) - 1);
        int to = from;
        long next = change.FirstOffset;
        _merged.Clear();
        for (; to < _batches.Count && _batches[to].FirstOffset <= change.LastOffset; to++)
        {
            DeliveredBatch known = _batches[to];
            if (known.LastOffset < change.FirstOffset)
            {
                Append(known);
                continue;
            }

            long first = Math.Max(known.FirstOffset, change.FirstOffset);
            long last = Math.Min(known.LastOffset, change.LastOffset);
            Append(known with { LastOffset = first - 1 });
            Append(change with { FirstOffset = next, LastOffset = first - 1 });
            Append((change.Supersedes(known) ? change : known) with { FirstOffset = first, LastOffset = last });
            Append(known with { FirstOffset = last + 1 });
            next = last + 1;
        }

        Append(change with { FirstOffset = next });
        if (to < _batches.Count)
        {
            Append(_batches[to++]);
        }

        _batches.RemoveRange(from, to - from);
        _batches.InsertRange(from, _merged);
    }

    /// <summary>Removes the records before an offset.</summary>
    public void RemoveBefore(long offset)
    {
        int index = FindFirstEndingFrom(offset);
        _batches.RemoveRange(0, index);
        if (_batches.Count > 0 && _batches[0].FirstOffset < offset)
        {
            _batches[0] = _batches[0] with { FirstOffset = offset };
        }
    }

    /// <summary>Removes all batches.</summary>
    public void Clear() => _batches.Clear();

    /// <inheritdoc/>
    public IEnumerator<DeliveredBatch> GetEnumerator() => _batches.GetEnumerator();

    /// <inheritdoc/>
    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private int FindFirstEndingFrom(long offset) => OrderedSearch.FirstAtOrAfter<DeliveredBatch>(CollectionsMarshal.AsSpan(_batches), offset, static batch => batch.LastOffset);

    private void Append(in DeliveredBatch batch) => batch.AppendTo(_merged);
}
