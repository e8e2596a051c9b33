using Compat.Log.Segments;
using Compat.Wire.Records;

namespace Compat.Log.Producers;

/// <summary>Rebuilds the producer state at an offset: it loads the latest usable snapshot and replays the log from there.</summary>
internal static class ProducerReplay
{
    // The usual distance between two entries of an offset index.
    private const int SearchChunkBytes = 4096;

    /// <summary>
    /// Rebuilds the state at an offset. Records below the log start offset count while their segment exists, because their producer may
    /// still retry them.
    /// </summary>
    /// <param name="producers">The state to set.</param>
    /// <param name="snapshots">The log's snapshots. Normally one exists at exactly that offset.</param>
    /// <param name="segments">The segments of the log, ascending.</param>
    /// <param name="offset">The offset.</param>
    /// <param name="context">Supplies the clock and the producer expiration time.</param>
    public static void Load(ProducerStates producers, ProducerSnapshots snapshots, ReadOnlySpan<Segment> segments, long offset, LogContext context)
    {
        // A later marker would make an expired producer known again without its sequence number. So a snapshot loses none while batches follow it.
        snapshots.LoadInto(producers, offset, segments[0].BaseOffset);
        Segment active = segments[^1];
        bool isAtEnd = offset > active.BaseOffset || (offset == active.BaseOffset && active.Size == 0);
        if (isAtEnd && producers.EndOffset == offset)
        {
            producers.RemoveExpired(context.RetentionClock.Read(), context.ProducerIdExpirationMs);
        }

        for (int index = 0; index < segments.Length && segments[index].BaseOffset < offset && producers.EndOffset < offset; index++)
        {
            if (segments[index].Size > 0 && (index + 1 == segments.Length || segments[index + 1].BaseOffset > producers.EndOffset))
            {
                Replay(producers, segments[index], offset);
            }
        }

        producers.SkipTo(offset);
        producers.AccountForGaps(segments, context);
        producers.LimitAppendTimes(context.NowMs);
        producers.EndOffset = offset;
    }

    /// <summary>Applies a batch of a segment. If it aborts a transaction, the segment's transaction index gets the entry.</summary>
    public static void ApplyAndIndex(ProducerStates producers, in RecordBatch batch, long appendedMs, Segment segment)
    {
        if (Apply(producers, batch, appendedMs) is { } aborted)
        {
            segment.TransactionIndex.Append(aborted);
        }
    }

    /// <summary>Applies a batch, and returns the transaction that it aborts, if any.</summary>
    public static AbortedTransaction? Apply(ProducerStates producers, in RecordBatch batch, long appendedMs) =>
        producers.Apply(batch, appendedMs) is { IsAborted: true } ended
            ? new AbortedTransaction(ended.ProducerId, ended.FirstOffset, ended.LastOffset, producers.LastStableOffsetAfter(ended))
            : null;

    /// <summary>The greatest timestamp of the batch that ends at an offset; null if that batch is gone or cannot be read.</summary>
    public static long? ReadTimestamp(ReadOnlySpan<Segment> segments, long lastOffset)
    {
        int index = OrderedSearch.FirstAtOrAfter(segments, lastOffset + 1, static segment => segment.BaseOffset) - 1;
        if (index < 0 || segments[index].Size == 0)
        {
            return null;
        }

        try
        {
            using BatchReader reader = segments[index].OpenReader(lastOffset, segments[index].Size, SearchChunkBytes);
            while (reader.MoveNext() && reader.Current.LastOffset <= lastOffset)
            {
                if (reader.Current.LastOffset == lastOffset)
                {
                    return reader.Current.MaxTimestamp;
                }
            }

            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The append that has found the gap is already in the file, so it must not fail.
            return null;
        }
    }

    private static void Replay(ProducerStates producers, Segment segment, long toOffset)
    {
        // Records do not store their append time. The file's time is an upper bound, and is close for producers that may still retry.
        long writtenMs = segment.LastModifiedMs;
        long fromOffset = producers.EndOffset;
        long next = fromOffset;
        while (next < toOffset)
        {
            using BatchReader reader = segment.OpenReader(next, segment.Size);
            while (reader.MoveNext())
            {
                // A corrupt batch could give a producer another epoch or sequence number, or end its transaction.
                if (!reader.Current.IsCrcValid() || reader.Current.LastOffset < fromOffset)
                {
                    continue;
                }

                if (reader.Current.BaseOffset >= toOffset)
                {
                    return;
                }

                producers.Apply(reader.Current, writtenMs);
            }

            DamagedRange? damage = reader.Problem is null ? null : segment.DamageAt(reader.NextPosition, Math.Max(producers.EndOffset, segment.BaseOffset), reader.End);
            next = damage?.ToOffset > next ? damage.ToOffset : toOffset;
        }
    }
}
