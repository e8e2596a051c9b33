using Compat.Log.Damage;
using Compat.Log.Segments;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log;

/// <summary>Reading.</summary>
public sealed partial class PartitionLog
{
    /// <summary>Reads batches, starting with the one that contains an offset. They end before the first damaged one.</summary>
    /// <param name="offset">The offset of the first record wanted; the batch that holds it may begin before it.</param>
    /// <param name="maxBytes">The size limit. As in Kafka, it may cut off the last batch.</param>
    /// <param name="isolation">Determines the offset at which the read ends.</param>
    /// <param name="minOneBatch">Whether the first batch is returned even if it exceeds the limit.</param>
    /// <param name="endsAtBatch">
    /// Whether to end before the batch that would be cut off, if the index knows a place. The reader would discard that part and fetch it again.
    /// </param>
    /// <returns>
    /// OffsetOutOfRange for an offset below the log start or above the log end. CorruptMessage if the first batch is damaged, because the
    /// reader must decide whether to skip it. Consumers get NotLeaderOrFollower instead while another replica may be whole. No records and no
    /// error if there are none below the isolation level's bound.
    /// </returns>
    public LogReadResult Read(long offset, int maxBytes, FetchIsolation isolation, bool minOneBatch, bool endsAtBatch = false)
    {
        try
        {
            LogReadResult result = ReadWithRetry(offset, maxBytes, isolation, minOneBatch, endsAtBatch);
            if (offset >= result.LogStartOffset || result.ErrorCode == ErrorCode.NotLeaderOrFollower)
            {
                return result;
            }

            // Retention moves the start before it removes segments. If it did so during the read, the result may begin with later records.
            result.Dispose();
            return result with { ErrorCode = ErrorCode.OffsetOutOfRange, Records = RecordsPayload.Empty, AbortedTransactions = null, DamagedOffsets = null };
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException or UnauthorizedAccessException)
        {
            // Reads can still arrive after a directory failure or a shutdown has closed the log.
            bool isExpected = IsDeleted || (IsClosed && exception is ObjectDisposedException);
            if (!isExpected)
            {
                LogMessages.ReadFailed(_context.Logger, TopicPartition, _folder.Path, exception);
                Damage.Suspect(offset);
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
                    Damage.Suspect(read);
                }
            }

            // The next search starts after the corrupt range, so the loop always makes progress.
            long resumeAt = Math.Max(next, damage?.ToOffset ?? walked.NextOffset);
            next = Math.Min(resumeAt, walked.NextOffset);
        }
    }

    /// <summary>
    /// Enumerates the valid batches, from the one that contains an offset to the log end at the start of the enumeration. A batch is valid
    /// until the next one is read. Damage is reported, so that the replica can be healed, and is passed only if <see cref="LogDamage.IsFinal"/>.
    /// </summary>
    /// <param name="fromOffset">The first offset.</param>
    /// <param name="onLost">Gets each loss that is passed, between the batches that were written before and after the lost ones.</param>
    /// <exception cref="LogDamagedException">Records are missing or corrupt, and another replica may have them.</exception>
    /// <exception cref="IOException">The device fails, or the log was truncated meanwhile.</exception>
    public IEnumerable<RecordBatch> ReplayBatches(long fromOffset, Action<LostOffsets>? onLost = null) => new CheckedReplay(this).From(fromOffset, onLost);

    /// <summary>The list is taken again for each segment, because compaction may replace the segments that are left.</summary>
    internal WalkedSegment? NextToWalk(long next, LogOffsetMetadata end)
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

    internal SegmentBounds BoundsOf(SegmentList segments, int index, LogOffsetMetadata end) => new(
        segments[index].BaseOffset, LimitOf(segments[index], end), index + 1 < segments.Count ? segments[index + 1].BaseOffset : end.Offset, _epochFor);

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
        catch (Exception exception) when (!IsClosed && exception is ObjectDisposedException or FileNotFoundException or RecordsGoneException)
        {
            // The segment was deleted or truncated after the segment list was read. A truncation replaces that list only later, but within the lock.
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
        if (isolation != FetchIsolation.LogEnd && Damage.IsInHealableHole(offset))
        {
            // The consumer would skip records that another replica has.
            return Result(ErrorCode.NotLeaderOrFollower, RecordsPayload.Empty, end, null, highWatermark);
        }

        if (offset < LogStartOffset || offset > end.Offset)
        {
            return Result(ErrorCode.OffsetOutOfRange, RecordsPayload.Empty, end, null, highWatermark);
        }

        List<AbortedTransaction>? aborted = isolation == FetchIsolation.TransactionCommitted ? [] : null;
        if (aborted is not null && Damage.UnknownResults.FindFrom(offset) is { } unknown)
        {
            // A consumer in a gap before the range would get empty responses for good.
            if (unknown.From <= offset || !this.HasBatchIn(offset, unknown.From))
            {
                return Result(Damage.RefuseUnknown(unknown), RecordsPayload.Empty, end, null) with { DamagedOffsets = (Math.Min(offset, unknown.From), unknown.To) };
            }

            bound = unknown.From < bound.Offset ? Locate(unknown.From, end) : bound;
        }

        if (offset >= bound.Offset)
        {
            return Result(ErrorCode.None, RecordsPayload.Empty, end, aborted, highWatermark);
        }

        SegmentList segments = Volatile.Read(ref _segments);

        // The first segment may begin above the log start, where compaction has left nothing.
        for (int index = Math.Max(0, segments.FloorIndex(offset)); index < segments.Count; index++)
        {
            Segment segment = segments[index];
            SegmentBounds bounds = BoundsOf(segments, index, end);

            // Read the count first: a concurrent truncation then shows in the size now, or in the count when the slice is read.
            int cuts = segment.Records.Cuts;
            if (Search(segment, bounds, offset, LimitOf(segment, bound), maxBytes, isolation, cuts) is not { } found)
            {
                continue;
            }

            if (found.Damage is { } damage)
            {
                (ErrorCode code, long from, long to) = Damage.Refuse(offset, damage, bounds, isConsumer: isolation != FetchIsolation.LogEnd);
                return Result(code, RecordsPayload.Empty, end, null) with { DamagedOffsets = (from, to) };
            }

            int length = LengthOf(segment, found, maxBytes, minOneBatch, endsAtBatch);
            if (aborted is not null)
            {
                CollectAborted(segments, index, offset, length == 0 ? 0 : found.Position + length, end.Offset, aborted);
            }

            return Result(ErrorCode.None, Slice(segment, cuts, found.Position, length), end, aborted, highWatermark);
        }

        return Result(ErrorCode.None, RecordsPayload.Empty, end, aborted, highWatermark);
    }

    // Null if the segment has no record at or after the offset.
    private FoundBatches? Search(Segment segment, SegmentBounds bounds, long offset, int limit, int maxBytes, FetchIsolation isolation, int cuts)
    {
        if (limit == 0)
        {
            return null;
        }

        using SharedFile file = segment.Records.Acquire();

        // A follower that keeps up needs no header from the file, because it verifies what it gets.
        if (isolation == FetchIsolation.LogEnd && segment.TryFindInTail(offset, out int tail)
            && tail >= segment.Verified.TrustedFrom && tail < limit && limit - tail <= maxBytes)
        {
            return new FoundBatches(tail, FirstSize: 0, limit);
        }

        if (!_flusher.IsReadWhole)
        {
            return new IntactSearch(segment, file.File, bounds, limit, cuts).Find(offset, maxBytes);
        }

        // No client reads the metadata log. The nodes verify what they fetch, and the quorum handles what they reject.
        if (!segment.TryFindBatch(file.File, offset, limit, out int position, out int size))
        {
            return null;
        }

        return size > 0
            ? new FoundBatches(position, size, limit)
            : FoundBatches.Of(segment.DamageAt(file.File, position, offset, limit) ?? throw new RecordsGoneException($"{segment} is being truncated"));
    }

    // Zero if the first batch does not fit.
    private static int LengthOf(Segment segment, FoundBatches found, int maxBytes, bool minOneBatch, bool endsAtBatch)
    {
        int available = found.End - found.Position;
        int length = Math.Min(available, minOneBatch ? Math.Max(maxBytes, found.FirstSize) : maxBytes);
        if (length <= 0 || length < found.FirstSize)
        {
            return 0;
        }

        if (!endsAtBatch || length == available)
        {
            return length;
        }

        // The first batch is never cut off, regardless of the index.
        int whole = segment.OffsetIndex.FloorPosition((long)found.Position + length) - found.Position;
        return whole > 0 && whole >= found.FirstSize ? Math.Min(whole, length) : length;
    }

    private static RecordsPayload Slice(Segment segment, int cuts, int position, int length)
    {
        if (length == 0)
        {
            return RecordsPayload.Empty;
        }

        segment.Records.AddResponse();
        return new RecordsPayload(new SegmentSlice(segment.Records, cuts, position, length));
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

            if (segment.TryFindInTail(offset, out int position))
            {
                return new LogOffsetMetadata(offset, segment.BaseOffset, position);
            }

            if (Search(segment, BoundsOf(segments, index, end), offset, limit, maxBytes: 0, FetchIsolation.LogEnd, segment.Records.Cuts) is { } found)
            {
                // The readers of earlier offsets within damage must reach it, or they would wait without an error.
                int place = found.Damage is { } damage && damage.FromOffset < offset ? Math.Min(damage.End, limit) : found.Position;
                return new LogOffsetMetadata(offset, segment.BaseOffset, place);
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

    /// <summary>A segment, its reader and the base offset of the next segment.</summary>
    internal readonly record struct WalkedSegment(Segment Segment, BatchReader Reader, long NextOffset);
}
