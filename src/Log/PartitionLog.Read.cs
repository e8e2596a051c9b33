using Compat.Log.Segments;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log;

/// <summary>Reading.</summary>
public sealed partial class PartitionLog
{
    /// <summary>Reads batches, starting with the one that contains an offset.</summary>
    /// <param name="offset">The offset of the first record wanted; the batch that holds it may begin before it.</param>
    /// <param name="maxBytes">The size limit. As in Kafka, it may cut off the last batch.</param>
    /// <param name="isolation">Determines the offset at which the read ends.</param>
    /// <param name="minOneBatch">Whether the first batch is returned even if it exceeds the limit.</param>
    /// <param name="endsAtBatch">
    /// Whether to end before the batch that would be cut off, if the index knows a place. The reader would discard that part and fetch it again.
    /// </param>
    /// <returns>
    /// OffsetOutOfRange for an offset below the log start or above the log end. CorruptMessage for a corrupt record, because the
    /// reader must decide whether to skip it. No records and no error if there are none below the isolation level's bound.
    /// </returns>
    public LogReadResult Read(long offset, int maxBytes, FetchIsolation isolation, bool minOneBatch, bool endsAtBatch = false)
    {
        try
        {
            LogReadResult result = ReadWithRetry(offset, maxBytes, isolation, minOneBatch, endsAtBatch);
            if (offset >= result.LogStartOffset)
            {
                return result;
            }

            // Retention moves the start before it removes segments. If it did so during the read, the result may begin with later records.
            result.Dispose();
            return result with { ErrorCode = ErrorCode.OffsetOutOfRange, Records = RecordsPayload.Empty, AbortedTransactions = null };
        }
        catch (LogDamagedException)
        {
            SuspectDamage(offset);
            return Result(ErrorCode.CorruptMessage, RecordsPayload.Empty, Volatile.Read(ref _end), null);
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException or UnauthorizedAccessException)
        {
            // Reads can still arrive after a directory failure or a shutdown has closed the log.
            bool isExpected = IsDeleted || (IsClosed && exception is ObjectDisposedException);
            if (!isExpected)
            {
                LogMessages.ReadFailed(_context.Logger, TopicPartition, _folder.Path, exception);
                SuspectDamage(offset);
            }

            return Result(ErrorCode.KafkaStorageError, RecordsPayload.Empty, Volatile.Read(ref _end), null);
        }
    }

    /// <summary>
    /// Enumerates the batches for a replay, from the one that contains an offset to the log end at the start of the enumeration.
    /// A batch is valid until the next one is read. Corrupt ranges are skipped, and their offsets are logged.
    /// </summary>
    /// <exception cref="IOException">The device fails.</exception>
    public IEnumerable<RecordBatch> ReadBatches(long fromOffset)
    {
        ThrowIfClosed();
        LogOffsetMetadata end = Volatile.Read(ref _end);
        long next = fromOffset;
        while (NextToWalk(next, end) is { } walked)
        {
            long read = walked.Segment.BaseOffset;
            DamagedRange? damage = null;
            using (walked.Reader)
            {
                while (walked.Reader.MoveNext() && walked.Reader.Current.BaseOffset < end.Offset)
                {
                    read = walked.Reader.Current.NextOffset;
                    if (walked.Reader.Current.LastOffset >= next)
                    {
                        yield return walked.Reader.Current;
                    }
                }

                if (walked.Reader.Problem is not null)
                {
                    damage = walked.Segment.DamageAt(walked.Reader.NextPosition, read, walked.Reader.End);
                    SuspectDamage(read);
                }
            }

            // The next search starts after the corrupt range, so the loop always makes progress.
            long resumeAt = Math.Max(next, damage?.ToOffset ?? walked.NextOffset);
            next = Math.Min(resumeAt, walked.NextOffset);
        }
    }

    // The list is taken again for each segment, because compaction may replace the segments that are left.
    private WalkedSegment? NextToWalk(long next, LogOffsetMetadata end)
    {
        while (next < end.Offset)
        {
            SegmentList segments = Segments;
            int index = Math.Max(0, segments.FloorIndex(next));
            long nextOffset = index + 1 < segments.Count ? Math.Min(segments[index + 1].BaseOffset, end.Offset) : end.Offset;
            int limit = LimitOf(segments[index], end);
            try
            {
                if (limit > 0)
                {
                    return new WalkedSegment(segments[index], segments[index].OpenReader(next, limit), nextOffset);
                }

                next = nextOffset;
            }
            catch (Exception exception) when (!IsClosed && !ReferenceEquals(segments, Segments) && exception is ObjectDisposedException or FileNotFoundException)
            {
                // Replaced or deleted since the list was taken.
            }
        }

        return null;
    }

    // How much of a segment lies before a bound.
    private static int LimitOf(Segment segment, LogOffsetMetadata bound)
    {
        if (segment.BaseOffset < bound.SegmentBaseOffset)
        {
            return segment.Size;
        }

        // Truncation may have made the segment shorter since the bound was taken.
        return segment.BaseOffset == bound.SegmentBaseOffset ? Math.Min(bound.Position, segment.Size) : 0;
    }

    private LogReadResult ReadWithRetry(long offset, int maxBytes, FetchIsolation isolation, bool minOneBatch, bool endsAtBatch)
    {
        try
        {
            return ReadOnce(offset, maxBytes, isolation, minOneBatch, endsAtBatch);
        }
        catch (Exception exception) when (!IsClosed && exception is ObjectDisposedException or FileNotFoundException)
        {
            // The segment was deleted after the segment list was read. A truncation replaces that list only later, but within the lock.
            lock (_lock)
            {
                ThrowIfClosed();
            }

            return ReadOnce(offset, maxBytes, isolation, minOneBatch, endsAtBatch);
        }
    }

    private LogReadResult ReadOnce(long offset, int maxBytes, FetchIsolation isolation, bool minOneBatch, bool endsAtBatch)
    {
        ThrowIfClosed();

        // Read the bound, then the log end, then the segments, so that each later value covers the earlier ones.
        long before = EndFor(FetchIsolation.HighWatermark);
        LogOffsetMetadata bound = BoundOf(isolation);

        // Consumers treat an empty response as the end of the log unless its high watermark is higher. So the response reports no higher one than this read used.
        long? highWatermark = isolation == FetchIsolation.LogEnd ? null : Math.Max(before, bound.Offset);
        LogOffsetMetadata end = Volatile.Read(ref _end);
        if (offset < LogStartOffset || offset > end.Offset)
        {
            return Result(ErrorCode.OffsetOutOfRange, RecordsPayload.Empty, end, null, highWatermark);
        }

        List<AbortedTransaction>? aborted = isolation == FetchIsolation.TransactionCommitted ? [] : null;
        if (offset >= bound.Offset)
        {
            return Result(ErrorCode.None, RecordsPayload.Empty, end, aborted, highWatermark);
        }

        SegmentList segments = Volatile.Read(ref _segments);

        // The first segment may begin above the log start, where compaction has left nothing.
        for (int index = Math.Max(0, segments.FloorIndex(offset)); index < segments.Count; index++)
        {
            if (TrySlice(segments[index], offset, LimitOf(segments[index], bound), maxBytes, minOneBatch, endsAtBatch, out SegmentSlice? slice, out int sliceEnd))
            {
                if (aborted is not null)
                {
                    CollectAborted(segments, index, offset, sliceEnd, end.Offset, aborted);
                }

                return Result(ErrorCode.None, slice is null ? RecordsPayload.Empty : new RecordsPayload(slice), end, aborted, highWatermark);
            }
        }

        return Result(ErrorCode.None, RecordsPayload.Empty, end, aborted, highWatermark);
    }

    // False if the segment has no record at or after the offset, so that the caller tries the next segment.
    private static bool TrySlice(
        Segment segment, long offset, int limit, int maxBytes, bool minOneBatch, bool endsAtBatch, out SegmentSlice? slice, out int sliceEnd)
    {
        slice = null;
        sliceEnd = 0;
        if (limit == 0)
        {
            return false;
        }

        // Read the count first: a concurrent truncation then shows in the size now, or in the count when the slice is read.
        int cuts = segment.Records.Cuts;
        using SharedFile file = segment.Records.Acquire();
        limit = Math.Min(limit, segment.Size);
        int batchSize = 0;
        bool isInTail = segment.TryFindInTail(offset, out int position) && position < limit;
        if (!(isInTail && limit - position <= maxBytes) && !segment.TryFindBatch(file.File, offset, limit, out position, out batchSize))
        {
            return false;
        }

        if (batchSize == 0 && !isInTail)
        {
            throw new LogDamagedException($"The offset {offset} is in a damaged part of {segment}.");
        }

        int length = Math.Min(limit - position, minOneBatch ? Math.Max(maxBytes, batchSize) : maxBytes);
        if (length > 0 && length >= batchSize)
        {
            if (endsAtBatch && length < limit - position)
            {
                // The first batch is never cut off, regardless of the index.
                int whole = segment.OffsetIndex.FloorPosition((long)position + length) - position;
                length = whole > 0 && whole >= batchSize ? whole : length;
            }

            segment.Records.AddResponse();
            slice = new SegmentSlice(segment.Records, cuts, position, length);
            sliceEnd = position + length;
        }

        return true;
    }

    private static void CollectAborted(
        SegmentList segments, int index, long offset, int sliceEnd, long endOffset, List<AbortedTransaction> aborted)
    {
        long upperBound = long.MinValue;
        for (int each = index; each < segments.Count; each++)
        {
            if (segments[each].TransactionIndex.IsEmpty)
            {
                continue;
            }

            if (upperBound == long.MinValue)
            {
                upperBound = segments[index].OffsetAfter(sliceEnd)
                    ?? (index + 1 < segments.Count ? segments[index + 1].BaseOffset : endOffset);
            }

            if (segments[each].TransactionIndex.Collect(offset, upperBound, aborted))
            {
                return;
            }
        }
    }

    private LogOffsetMetadata BoundOf(FetchIsolation isolation)
    {
        if (isolation == FetchIsolation.LogEnd)
        {
            return Volatile.Read(ref _end);
        }

        // In this order, as for the last stable offset.
        LogOffsetMetadata highWatermark = Volatile.Read(ref _highWatermark);
        LogOffsetMetadata? unstable = isolation == FetchIsolation.TransactionCommitted ? Volatile.Read(ref _firstUnstable) : null;
        LogOffsetMetadata bound = unstable is not null && unstable.Offset < highWatermark.Offset
            ? Resolve(ref _firstUnstable, unstable)
            : Resolve(ref _highWatermark!, highWatermark);
        return Config.DeliveryDelayMs >= 0 && FindHidden().Offset is var hidden && hidden < bound.Offset
            ? Locate(hidden, Volatile.Read(ref _end))
            : bound;
    }

    // Finds an offset's file position and caches it, unless the offset has advanced meanwhile.
    private LogOffsetMetadata Resolve(ref LogOffsetMetadata? place, LogOffsetMetadata metadata)
    {
        if (metadata.IsResolved)
        {
            return metadata;
        }

        LogOffsetMetadata end = Volatile.Read(ref _end);
        LogOffsetMetadata resolved = metadata.Offset >= end.Offset ? end : Locate(metadata.Offset, end);
        Interlocked.CompareExchange(ref place, resolved, metadata);
        return resolved;
    }

    private LogOffsetMetadata Locate(long offset, LogOffsetMetadata end)
    {
        SegmentList segments = Volatile.Read(ref _segments);
        for (int index = Math.Max(0, segments.FloorIndex(offset)); index < segments.Count; index++)
        {
            Segment segment = segments[index];
            int limit = LimitOf(segment, end);
            if (limit == 0)
            {
                continue;
            }

            using SharedFile file = segment.Records.Acquire();
            if (segment.TryFindInTail(offset, out int position) || segment.TryFindBatch(file.File, offset, limit, out position, out _))
            {
                return new LogOffsetMetadata(offset, segment.BaseOffset, position);
            }
        }

        return end;
    }

    private LogReadResult Result(
        ErrorCode code, RecordsPayload records, LogOffsetMetadata end, List<AbortedTransaction>? aborted, long? highWatermark = null) => new()
        {
            ErrorCode = code,
            Records = records,
            HighWatermark = highWatermark ?? HighWatermark,
            LastStableOffset = Math.Min(LastStableOffset, highWatermark ?? long.MaxValue),
            LogStartOffset = LogStartOffset,
            LogEndOffset = end.Offset,
            AbortedTransactions = aborted,
        };

    // A segment, its reader and the base offset of the next segment.
    private readonly record struct WalkedSegment(Segment Segment, BatchReader Reader, long NextOffset);
}
