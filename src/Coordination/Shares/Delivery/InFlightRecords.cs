using System.Runtime.InteropServices;
using Compat.Log.Segments;

namespace Compat.Coordination.Shares.Delivery;

/// <summary>
/// The in-flight records of a share partition. All records before the start offset are finished, and none from the end offset on has been delivered. It has no clock, log
/// or thread: its owner passes in the time and serializes the calls.
/// </summary>
public sealed partial class InFlightRecords
{
    // Sorted and without gaps. Adjacent finished spans are merged, so the count grows only with the unfinished records.
    private readonly List<RecordSpan> _spans = [];

    /// <summary>Restores the state that the previous leader logged.</summary>
    /// <param name="startOffset">All records before it are finished.</param>
    /// <param name="delivered">The logged state of the records from the start offset on.</param>
    /// <param name="limits">The group's limits.</param>
    /// <param name="nowMs">The owner's clock.</param>
    public InFlightRecords(long startOffset, IEnumerable<DeliveredBatch> delivered, DeliveryLimits limits, long nowMs)
    {
        StartOffset = EndOffset = startOffset;
        foreach (DeliveredBatch batch in delivered.Where(batch => batch.LastOffset >= startOffset).OrderBy(batch => batch.FirstOffset))
        {
            // The records in the gap were delivered but never acknowledged.
            Add(Math.Max(batch.FirstOffset, EndOffset) - 1, DeliveryState.Available, 0);
            RecordSpan? span = Add(batch.LastOffset, batch.State == DeliveryState.Acquired ? DeliveryState.Available : batch.State, batch.DeliveryCount);
            if (span is { State: DeliveryState.Available } && limits.PauseMs > 0)
            {
                // The start of the backoff is not logged. Restarting it is safer than cutting it short.
                span.DueAtMs = nowMs + limits.PauseAfter(batch.DeliveryCount);
            }
        }

        Advance();
    }

    /// <summary>All records before it are finished.</summary>
    public long StartOffset { get; private set; }

    /// <summary>The first offset that has never been delivered.</summary>
    public long EndOffset { get; private set; }

    /// <summary>The number of records from the start offset on that are finished, or will be after their pending write.</summary>
    public int FinishedCount
    {
        get
        {
            long count = 0;
            foreach (RecordSpan span in _spans)
            {
                count += span.WillBeFinished ? span.Length : 0;
            }

            return (int)count;
        }
    }

    /// <summary>Whether no record is acquired, waiting for its dead letter, or being logged.</summary>
    public bool IsIdle => _spans.TrueForAll(span => span is { State: not (DeliveryState.Acquired or DeliveryState.Archiving), NextState: null });

    /// <summary>Whether there are released records that no member has acquired again.</summary>
    public bool HasReleased => _spans.Exists(span => span.State == DeliveryState.Available);

    /// <summary>The next time at which a lock or a backoff expires.</summary>
    public long NextDueMs(long nowMs)
    {
        long next = long.MaxValue;
        foreach (RecordSpan span in _spans)
        {
            if (span is { State: DeliveryState.Acquired, NextState: null })
            {
                next = Math.Min(next, span.LockedUntilMs);
            }
            else if (span.State == DeliveryState.Available && span.DueAtMs > nowMs)
            {
                next = Math.Min(next, span.DueAtMs);
            }
        }

        return next;
    }

    /// <summary>The next offset to read for a member; null if the group has reached its limit of in-flight records.</summary>
    public long? FindNext(DeliveryLimits limits, long nowMs)
    {
        foreach (RecordSpan span in _spans)
        {
            if (span.IsAvailable(nowMs))
            {
                return span.FirstOffset;
            }
        }

        return FindRoom(limits) > 0 ? EndOffset : null;
    }

    /// <summary>The last offset that must be read to deliver so many records.</summary>
    public long FindLast(int maxRecords, long nowMs)
    {
        long left = maxRecords;
        foreach (RecordSpan span in _spans)
        {
            if (span.IsAvailable(nowMs))
            {
                left -= span.Length;
                if (left <= 0)
                {
                    return span.LastOffset + left;
                }
            }
        }

        return EndOffset + left - 1;
    }

    /// <summary>Drops the records before the log start offset.</summary>
    public void RemoveBefore(long offset)
    {
        if (offset <= StartOffset)
        {
            return;
        }

        _spans.RemoveRange(0, IndexOf(offset));
        if (_spans.Count > 0 && _spans[0].FirstOffset < offset)
        {
            _spans[0].FirstOffset = offset;
        }

        StartOffset = offset;
        EndOffset = Math.Max(EndOffset, offset);
        Advance();
    }

    /// <summary>
    /// How many new records the limit allows. Records at the start that only wait for the flush of their acknowledgement do not count, or
    /// the group would finish at most one limit's worth of records with each flush.
    /// </summary>
    private long FindRoom(DeliveryLimits limits)
    {
        long firstUnfinished = _spans.Find(static span => !span.WillBeFinished)?.FirstOffset ?? EndOffset;
        return limits.Records - (EndOffset - firstUnfinished);
    }

    /// <summary>The first span that ends at an offset or after it.</summary>
    private int IndexOf(long offset) => OrderedSearch.FirstAtOrAfter<RecordSpan>(CollectionsMarshal.AsSpan(_spans), offset, static span => span.LastOffset);

    /// <summary>Splits the span at an index so that it lies within two offsets. The index then points to that part.</summary>
    private RecordSpan Cut(ref int index, long first, long last)
    {
        if (_spans[index].FirstOffset < first)
        {
            _spans.Insert(index + 1, _spans[index].SplitAt(first));
            index++;
        }

        if (_spans[index].LastOffset > last)
        {
            _spans.Insert(index + 1, _spans[index].SplitAt(last + 1));
        }

        return _spans[index];
    }

    private RecordSpan? Add(long lastOffset, DeliveryState state, short deliveryCount)
    {
        if (lastOffset < EndOffset)
        {
            return null;
        }

        var span = new RecordSpan
        {
            FirstOffset = EndOffset,
            LastOffset = lastOffset,
            State = state,
            DeliveryCount = deliveryCount,
            BatchOffset = EndOffset,
            BatchLength = lastOffset - EndOffset + 1,
        };
        EndOffset = lastOffset + 1;
        if (_spans.Count > 0 && _spans[^1].ContinuesIn(span))
        {
            _spans[^1].LastOffset = lastOffset;
            return _spans[^1];
        }

        _spans.Add(span);
        return span;
    }

    /// <summary>Merges a span with neighbours that have the same state.</summary>
    private void Join(RecordSpan span)
    {
        int index = IndexOf(span.FirstOffset);
        if (index >= _spans.Count || !ReferenceEquals(_spans[index], span))
        {
            // The span was removed in the meantime.
            return;
        }

        if (index + 1 < _spans.Count && span.ContinuesIn(_spans[index + 1]))
        {
            span.LastOffset = _spans[index + 1].LastOffset;
            _spans.RemoveAt(index + 1);
        }

        if (index > 0 && _spans[index - 1].ContinuesIn(span))
        {
            _spans[index - 1].LastOffset = span.LastOffset;
            _spans.RemoveAt(index);
        }
    }

    private void Advance()
    {
        int finished = 0;
        while (finished < _spans.Count && _spans[finished].IsFinished)
        {
            finished++;
        }

        _spans.RemoveRange(0, finished);
        StartOffset = _spans.Count > 0 ? _spans[0].FirstOffset : EndOffset;
    }
}
