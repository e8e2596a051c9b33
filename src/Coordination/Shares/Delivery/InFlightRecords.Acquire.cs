namespace Compat.Coordination.Shares.Delivery;

/// <summary>Acquisition of records by a member.</summary>
public sealed partial class InFlightRecords
{
    /// <summary>Acquires records from the batches that were read: first released records, then new ones.</summary>
    /// <param name="request">The member's request.</param>
    /// <param name="readFrom">The offset at which the read started.</param>
    /// <param name="batches">The batches that the read returned.</param>
    /// <param name="limits">The group's limits.</param>
    /// <param name="nowMs">The owner's clock.</param>
    /// <returns>The acquired records; empty if other members were faster, or if all batches are skipped.</returns>
    public List<DeliveredBatch> Acquire(in Acquisition request, long readFrom, IReadOnlyList<ReadBatch> batches, DeliveryLimits limits, long nowMs)
    {
        var acquired = new List<DeliveredBatch>();
        if (batches.Count == 0)
        {
            return acquired;
        }

        SkipMissing(readFrom, batches, nowMs);
        long left = AcquireReleased(request, batches, limits, nowMs, acquired);
        AcquireNew(request, batches, limits, nowMs, Math.Min(left, FindRoom(limits)), acquired);
        Advance();
        return acquired;
    }

    /// <summary>Archives released records that are no longer in the log or must not be delivered.</summary>
    private void SkipMissing(long readFrom, IReadOnlyList<ReadBatch> batches, long nowMs)
    {
        long next = readFrom;
        foreach (ReadBatch batch in batches)
        {
            Skip(next, batch.BaseOffset - 1, nowMs);
            if (batch.IsSkipped)
            {
                Skip(batch.BaseOffset, batch.LastOffset, nowMs);
            }

            next = batch.LastOffset + 1;
        }
    }

    private void Skip(long first, long last, long nowMs)
    {
        for (int index = IndexOf(first); first <= last && index < _spans.Count && _spans[index].FirstOffset <= last; index++)
        {
            if (_spans[index].IsAvailable(nowMs))
            {
                RecordSpan skipped = Cut(ref index, first, last);
                skipped.State = DeliveryState.Archived;
            }
        }
    }

    /// <summary>Acquires released records, and returns how many more the member may have.</summary>
    private long AcquireReleased(in Acquisition request, IReadOnlyList<ReadBatch> batches, DeliveryLimits limits, long nowMs, List<DeliveredBatch> acquired)
    {
        long left = request.MaxRecords;
        long read = batches[^1].LastOffset;
        for (int index = IndexOf(batches[0].BaseOffset); left > 0 && index < _spans.Count && _spans[index].FirstOffset <= read; index++)
        {
            if (!_spans[index].IsAvailable(nowMs))
            {
                continue;
            }

            RecordSpan span = _spans[index];
            long together = limits.BatchLimitAfter(span.DeliveryCount, span.BatchLength);
            bool isApart = together < long.MaxValue;
            if (isApart && acquired.Count > 0)
            {
                return 0;
            }

            long first = Math.Max(span.FirstOffset, batches[0].BaseOffset);
            long last = Math.Min(span.LastOffset, read);
            last = isApart ? Math.Min(last, first + Math.Min(together, left) - 1) : Math.Min(last, LastWithin(first, left, request.Surplus, batches));
            span = Cut(ref index, first, last);
            Lock(span, request.MemberId, limits, nowMs);
            acquired.Add(new DeliveredBatch(span.FirstOffset, span.LastOffset, DeliveryState.Acquired, span.DeliveryCount));
            left -= span.Length;
            if (isApart)
            {
                return 0;
            }
        }

        return left;
    }

    private void AcquireNew(
        in Acquisition request, IReadOnlyList<ReadBatch> batches, DeliveryLimits limits, long nowMs, long left, List<DeliveredBatch> acquired)
    {
        RecordSpan? open = null;
        foreach (ReadBatch batch in batches)
        {
            if (batch.LastOffset < EndOffset)
            {
                continue;
            }

            if (left <= 0)
            {
                return;
            }

            if (batch.IsSkipped || batch.BaseOffset > EndOffset)
            {
                Add((batch.IsSkipped ? batch.LastOffset : batch.BaseOffset - 1), DeliveryState.Archived, 0);
                open = null;
            }

            if (batch.IsSkipped)
            {
                continue;
            }

            long last = Math.Min(batch.LastOffset, EndOffset + left + request.Surplus - 1);
            left -= last - EndOffset + 1;
            if (open is not null && (request.IsExact || open.Length < request.BatchSize))
            {
                EndOffset = last + 1;
                open.LastOffset = last;
                open.BatchLength = open.Length;
                acquired[^1] = acquired[^1] with { LastOffset = last };
                continue;
            }

            open = Add(last, DeliveryState.Acquired, 0)!;
            Lock(open, request.MemberId, limits, nowMs);
            acquired.Add(new DeliveredBatch(open.FirstOffset, last, DeliveryState.Acquired, open.DeliveryCount));
        }
    }

    private static void Lock(RecordSpan span, string memberId, DeliveryLimits limits, long nowMs)
    {
        span.State = DeliveryState.Acquired;
        span.DeliveryCount++;
        span.MemberId = memberId;
        span.LockedUntilMs = nowMs + limits.LockMs;
    }

    /// <summary>The offset after <paramref name="count"/> records, extended by at most the surplus to the end of its batch.</summary>
    private static long LastWithin(long first, long count, long surplus, IReadOnlyList<ReadBatch> batches)
    {
        long last = first + count - 1;
        foreach (ReadBatch batch in batches)
        {
            if (batch.BaseOffset <= last && last <= batch.LastOffset)
            {
                return Math.Min(batch.LastOffset, last + surplus);
            }
        }

        return last;
    }
}
