using Compat.Log.Segments;
using Compat.Wire.Records;

namespace Compat.Log.Producers;

/// <summary>Brings producers to where they stood at an offset: from the latest usable snapshot on by reading the log.</summary>
internal static class ProducerReplay
{
    /// <summary>
    /// Sets the state to that at an offset. Records below the log start count as long as their segment is there, since their producer may
    /// still repeat them.
    /// </summary>
    /// <param name="producers">The state to set.</param>
    /// <param name="snapshots">The snapshots of the log; normally there is one at the very offset.</param>
    /// <param name="segments">The segments of the log, ascending.</param>
    /// <param name="offset">The offset.</param>
    /// <param name="context">The clock, and when a producer expires.</param>
    public static void Load(ProducerStates producers, ProducerSnapshots snapshots, ReadOnlySpan<Segment> segments, long offset, LogContext context)
    {
        snapshots.LoadInto(producers, offset, segments[0].BaseOffset, context.RetentionClock.NowMs, context.ProducerIdExpirationMs);
        for (int index = 0; index < segments.Length && segments[index].BaseOffset < offset && producers.EndOffset < offset; index++)
        {
            if (segments[index].Size > 0 && (index + 1 == segments.Length || segments[index + 1].BaseOffset > producers.EndOffset))
            {
                Replay(producers, segments[index], offset);
            }
        }

        producers.LimitAppendTimes(context.NowMs);
        producers.EndOffset = offset;
    }

    /// <summary>Applies a batch of a segment. If it aborts a transaction, the segment's transaction index gets the entry.</summary>
    public static void ApplyAndIndex(ProducerStates producers, in RecordBatch batch, long appendedMs, Segment segment)
    {
        if (producers.Apply(batch, appendedMs) is { IsAborted: true } ended)
        {
            segment.TransactionIndex.Append(new AbortedTransaction(
                ended.ProducerId, ended.FirstOffset, ended.LastOffset, producers.LastStableOffsetAfter(ended)));
        }
    }

    private static void Replay(ProducerStates producers, Segment segment, long toOffset)
    {
        // Records do not say when they were appended. This is an upper limit, and close for producers that may still repeat a batch.
        long writtenMs = segment.LastModifiedMs;
        long fromOffset = producers.EndOffset;
        using BatchReader reader = segment.OpenReader(fromOffset, segment.Size);
        while (reader.MoveNext() && reader.Current.BaseOffset < toOffset)
        {
            if (reader.Current.LastOffset >= fromOffset)
            {
                producers.Apply(reader.Current, writtenMs);
            }
        }
    }
}
