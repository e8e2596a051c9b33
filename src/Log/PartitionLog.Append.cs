using Compat.Log.Configuration;
using Compat.Log.Producers;
using Compat.Log.Segments;
using Compat.Log.Validation;
using Compat.Platform.Files;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log;

/// <summary>Appending.</summary>
public sealed partial class PartitionLog
{
    /// <summary>
    /// Appends a batch as the leader: validates it, assigns the next offsets and the epoch, and writes it with one call. When
    /// this returns, the batch survives a process crash. <see cref="AcknowledgeableOffset"/> determines whether it may be
    /// acknowledged: <c>flush.messages</c> may require a flush first, which this method requests but does not wait for.
    /// </summary>
    /// <param name="batches">
    /// One whole batch from a producer, or one or more from a coordinator or a quorum leader. They are modified in place, and the
    /// caller may reuse the memory afterwards.
    /// </param>
    /// <param name="leaderEpoch">The epoch in which this broker leads.</param>
    /// <param name="origin">Where the batch comes from.</param>
    /// <param name="transactionVersion">The version of the transaction protocol, for markers; from 2 on they need a new epoch (KIP-890).</param>
    public AppendResult AppendAsLeader(
        Memory<byte> batches, int leaderEpoch, AppendOrigin origin = AppendOrigin.Client, short transactionVersion = 0) =>
        AppendAsLeader(batches, leaderEpoch, origin, transactionVersion, mayStartAt: null);

    /// <summary>
    /// Like the other overload, but <paramref name="mayStartAt"/> can refuse a client's batch with NOT_LEADER_OR_FOLLOWER. Without it, an
    /// unknown producer may start at any sequence.
    /// </summary>
    public AppendResult AppendAsLeader(
        Memory<byte> batches, int leaderEpoch, AppendOrigin origin, short transactionVersion, SequenceStartCheck? mayStartAt)
    {
        LogConfig config = Config;
        AppendValidator validator = new(config, _context.NowMs, origin, leaderEpoch);
        if (validator.Validate(batches) is { } problem)
        {
            return AppendResult.Failed(problem.Code, problem.Message, LogStartOffset, problem.Records);
        }

        if (StoredStart.EraseWithdrawn() is { } failure)
        {
            return WriteFailed(failure);
        }

        AppendResult result;
        lock (_lock)
        {
            result = AppendLocked(validator.Batches, leaderEpoch, origin, transactionVersion, config, validator.LogAppendTimeMs, mayStartAt);
        }

        if (result.ErrorCode == ErrorCode.None && result.LastOffset >= AcknowledgeableOffset)
        {
            _flusher.RequestFlush();
        }

        return result;
    }

    /// <summary>
    /// Appends batches from the leader, with their offsets and epochs. It waits for a flush that is due, because the leader
    /// treats the next fetch as confirmation that this replica has the records.
    /// </summary>
    /// <param name="batches">Whole batches. A partial batch at the end is ignored.</param>
    /// <param name="leaderEpoch">
    /// The leader epoch of the fetch. Batches of a later epoch are ignored, because they come from the response of a leader that
    /// has been replaced (KAFKA-18723).
    /// </param>
    /// <param name="flush">False if the caller performs a flush that is due.</param>
    /// <returns>OffsetOutOfRange when the first batch begins below the log end, CorruptMessage for damaged batches.</returns>
    public AppendResult AppendAsFollower(ReadOnlyMemory<byte> batches, int leaderEpoch = int.MaxValue, bool flush = true)
    {
        LogConfig config = Config;
        FollowerBatches validated = FollowerBatches.Validate(batches, leaderEpoch, LatestEpoch);
        if (validated.Problem is { } problem)
        {
            return AppendResult.Failed(problem.Code, problem.Message, LogStartOffset);
        }

        if (StoredStart.EraseWithdrawn() is { } failure)
        {
            return WriteFailed(failure);
        }

        Damage.ForgetLostEnds();
        AppendResult result;
        lock (_lock)
        {
            result = AppendFollowedLocked(validated.Batches, config);
        }

        return flush && result.ErrorCode == ErrorCode.None && result.LastOffset >= AcknowledgeableOffset ? FlushBefore(result) : result;
    }

    private AppendResult AppendLocked(
        Memory<byte> batches, int leaderEpoch, AppendOrigin origin, short transactionVersion, LogConfig config, long appendTimeMs,
        SequenceStartCheck? mayStartAt)
    {
        if (RefusedForState() is { } refused)
        {
            return refused;
        }

        long firstOffset = _end.Offset;
        if (origin == AppendOrigin.RaftLeader)
        {
            if (new RecordBatch(batches).BaseOffset != firstOffset)
            {
                return AppendResult.Failed(ErrorCode.InvalidRecord, $"The batches do not begin at the log end offset {firstOffset}.", _logStartOffset);
            }
        }
        else
        {
            AssignOffsets(batches.Span, firstOffset, leaderEpoch);
        }

        if (batches.Length > config.SegmentBytes && origin != AppendOrigin.Coordinator)
        {
            return AppendResult.Failed(
                ErrorCode.RecordListTooLarge, $"{batches.Length} bytes exceed the {config.SegmentBytes} of segment.bytes.", _logStartOffset);
        }

        return CheckProducers(batches, origin, transactionVersion, mayStartAt, out ProducerBatch duplicate) switch
        {
            ErrorCode.None => Write(batches, firstOffset, appendTimeMs, config),
            ErrorCode.DuplicateSequenceNumber when duplicate.IsExact => Duplicate(duplicate),
            var code => AppendResult.Failed(code, ProducerProblem(code, batches), _logStartOffset),
        };
    }

    private AppendResult AppendFollowedLocked(ReadOnlyMemory<byte> batches, LogConfig config)
    {
        if (RefusedForState() is { } refused)
        {
            return refused;
        }

        if (batches.IsEmpty)
        {
            return new AppendResult { FirstOffset = -1, LastOffset = -1, LogAppendTimeMs = -1, LogStartOffset = _logStartOffset };
        }

        long firstOffset = new RecordBatch(batches).BaseOffset;
        if (firstOffset < _end.Offset)
        {
            return AppendResult.Failed(
                ErrorCode.OffsetOutOfRange, $"The first offset {firstOffset} is below the log end offset {_end.Offset}.", _logStartOffset);
        }

        return Write(batches, firstOffset, appendTimeMs: -1, config);
    }

    private AppendResult? RefusedForState() => _isClosed || _isFailed
        ? AppendResult.Failed(ErrorCode.KafkaStorageError, $"The log of {TopicPartition} is {(_isClosed ? "closed" : "offline")}.", _logStartOffset)
        : null;

    private static void AssignOffsets(Span<byte> batches, long offset, int leaderEpoch)
    {
        while (!batches.IsEmpty)
        {
            RecordBatchHeader header = RecordBatchHeader.Read(batches);
            RecordBatchPatch.SetBaseOffset(batches, offset);
            RecordBatchPatch.SetPartitionLeaderEpoch(batches, leaderEpoch);
            offset += header.LastOffsetDelta + 1L;
            batches = batches[(int)header.SizeInBytes..];
        }
    }

    private ErrorCode CheckProducers(
        ReadOnlyMemory<byte> batches, AppendOrigin origin, short transactionVersion, SequenceStartCheck? mayStartAt, out ProducerBatch duplicate)
    {
        foreach (RecordBatch batch in new RecordBatches(batches))
        {
            if (batch.HasProducerId)
            {
                ErrorCode code = _producers.Check(batch, origin, transactionVersion, out duplicate, out bool mayOvertake);
                if (code == ErrorCode.UnknownProducerId && ReplacesEndedBatch(batch))
                {
                    code = ErrorCode.None;
                }

                if (code is ErrorCode.None or ErrorCode.OutOfOrderSequenceNumber or ErrorCode.UnknownProducerId
                    && batch is { IsTransactional: true, IsControl: false }
                    && origin is AppendOrigin.Client or AppendOrigin.Coordinator
                    && !IsPartOfTransaction(batch.ProducerId, batch.ProducerEpoch))
                {
                    code = ErrorCode.InvalidTxnState;
                }

                if (code != ErrorCode.None)
                {
                    return code;
                }

                if (mayOvertake && mayStartAt?.Invoke(TopicPartition, batch.Header) == false)
                {
                    return ErrorCode.NotLeaderOrFollower;
                }
            }
        }

        duplicate = default;
        return ErrorCode.None;
    }

    // Whether a batch opens a transaction with other records than the ended batch of its first sequence number. A retry has the timestamp of
    // its original, which is read from the log because snapshots store the append time instead.
    private bool ReplacesEndedBatch(in RecordBatch batch)
    {
        if (batch.TimestampType != TimestampType.CreateTime
            || _producers.Find(batch.ProducerId) is not { IsInTransaction: false } producer
            || producer.BatchAt(batch.BaseSequence) is not { } ended)
        {
            return false;
        }

        try
        {
            // Retention or compaction may have removed the original or some of its records.
            using IEnumerator<RecordBatch> stored = ReadBatches(ended.FirstOffset).GetEnumerator();
            return stored.MoveNext()
                && stored.Current is { TimestampType: TimestampType.CreateTime } original
                && original.BaseOffset == ended.FirstOffset
                && original.RecordCount == ended.OffsetDelta + 1
                && original.MaxTimestamp != batch.MaxTimestamp;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private AppendResult Write(ReadOnlyMemory<byte> batches, long firstOffset, long appendTimeMs, LogConfig config)
    {
        (long lastOffset, long maxTimestamp) = LastOffsetAndMaxTimestamp(batches);
        try
        {
            Segment segment;
            try
            {
                segment = WriteToSegment(batches, firstOffset, lastOffset, maxTimestamp, config);
            }
            catch (StorageFullException) when (_context.Zeros.IsInUse)
            {
                _context.Zeros.GiveUp();
                segment = WriteToSegment(batches, firstOffset, lastOffset, maxTimestamp, config);
            }

            Publish(batches, segment, lastOffset + 1);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return WriteFailed(exception);
        }

        return new AppendResult
        {
            FirstOffset = firstOffset,
            LastOffset = lastOffset,
            LogAppendTimeMs = appendTimeMs,
            LogStartOffset = _logStartOffset,
        };
    }

    private Segment WriteToSegment(ReadOnlyMemory<byte> batches, long firstOffset, long lastOffset, long maxTimestamp, LogConfig config)
    {
        if (_lacksFirstSnapshot)
        {
            StoreProducersAndId();
        }

        Segment segment = MaybeRoll(batches.Length, firstOffset, lastOffset, maxTimestamp, config);
        segment.Append(batches, config);
        return segment;
    }

    // The records are in the file. Update all state that readers depend on before advancing the log end offset.
    private void Publish(ReadOnlyMemory<byte> batches, Segment segment, long nextOffset)
    {
        bool endIsHighWatermark = _highWatermark.Offset >= nextOffset;
        foreach (RecordBatch batch in new RecordBatches(batches))
        {
            _epochs.Assign(batch.PartitionLeaderEpoch, batch.BaseOffset);
            ProducerReplay.ApplyAndIndex(_producers, batch, batch.HasProducerId ? _context.NowMs : 0, segment);
        }

        _producers.AccountForGaps(_segments.AsSpan(), _context);
        UpdateFirstUnstable();
        LogOffsetMetadata end = new(nextOffset, segment.BaseOffset, segment.Size);
        Volatile.Write(ref _end, end);
        if (endIsHighWatermark)
        {
            Volatile.Write(ref _highWatermark, end);
        }

        _flusher.ScheduleFlush();
    }

    private AppendResult Duplicate(ProducerBatch batch) => new()
    {
        FirstOffset = batch.FirstOffset,
        LastOffset = batch.LastOffset,
        LogAppendTimeMs = Config.MessageTimestampType == TimestampType.LogAppendTime ? batch.Timestamp : -1,
        LogStartOffset = _logStartOffset,
        IsDuplicate = true,
    };

    // A full disk fails only this append. After any other error, the file's content is unknown.
    private AppendResult WriteFailed(Exception exception)
    {
        if (exception is StorageFullException full)
        {
            _context.RefusedWrites.Note(_flusher.DeviceDirectory, TopicPartition, full);
        }
        else
        {
            LogMessages.WriteFailed(_context.Logger, TopicPartition, _folder.Path, exception);
            Fail(exception);
        }

        return AppendResult.Failed(ErrorCode.KafkaStorageError, exception.Message, _logStartOffset);
    }

    private string ProducerProblem(ErrorCode code, ReadOnlyMemory<byte> batches)
    {
        RecordBatch batch = new(batches);
        ProducerState? state = _producers.Find(batch.ProducerId);
        return code switch
        {
            ErrorCode.OutOfOrderSequenceNumber =>
                $"Producer {batch.ProducerId} sent sequence number {batch.BaseSequence} of epoch {batch.ProducerEpoch} after {state?.LastSequence} of epoch {state?.Epoch}.",
            ErrorCode.InvalidProducerEpoch =>
                $"Producer {batch.ProducerId} sent epoch {batch.ProducerEpoch}, the latest is {state?.Epoch}.",
            ErrorCode.InvalidTxnState =>
                $"Producer {batch.ProducerId} sent a batch outside of its open transaction.",
            ErrorCode.UnknownProducerId =>
                $"Producer {batch.ProducerId} reused sequence number {batch.BaseSequence} of an ended transaction. Abort the transaction and get a new epoch.",
            ErrorCode.DuplicateSequenceNumber =>
                $"Producer {batch.ProducerId} sent sequence number {batch.BaseSequence} again; its offset is not known any more.",
            _ => $"Producer {batch.ProducerId} may not append: {code}.",
        };
    }

    private static (long LastOffset, long MaxTimestamp) LastOffsetAndMaxTimestamp(ReadOnlyMemory<byte> batches)
    {
        long lastOffset = -1;
        long maxTimestamp = RecordBatch.NoTimestamp;
        foreach (RecordBatch batch in new RecordBatches(batches))
        {
            lastOffset = batch.LastOffset;
            maxTimestamp = Math.Max(maxTimestamp, batch.MaxTimestamp);
        }

        return (lastOffset, maxTimestamp);
    }
}
