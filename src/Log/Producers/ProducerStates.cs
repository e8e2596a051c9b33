using Compat.Log.Segments;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log.Producers;

/// <summary>
/// The state of a partition's idempotent producers. It detects duplicate and out-of-order batches, and tracks the first unstable offset. It
/// is replayed from the log and reflects the log up to <see cref="EndOffset"/>.
/// </summary>
/// <remarks>Not thread-safe; the log's lock guards it.</remarks>
internal sealed class ProducerStates
{
    private readonly Dictionary<long, ProducerState> _producers = [];
    private readonly OpenTransactions _transactions = new();
    private long? _gapEnd;

    // False while these states reflect every batch since offset 0. An unknown producer has then written none.
    private bool _mayHaveForgotten;

    /// <summary>The transaction verifications in progress.</summary>
    public TransactionVerifications Verifications { get; } = new();

    /// <summary>The offset up to which the log is reflected here.</summary>
    public long EndOffset { get; set; }

    /// <summary>The number of producers known.</summary>
    public int Count => _producers.Count;

    /// <summary>The producers known, in no particular order.</summary>
    public IReadOnlyCollection<ProducerState> Producers => _producers.Values;

    /// <summary>The first offset of a transaction that is open or whose marker is not yet committed; -1 if there is none.</summary>
    public long FirstUnstableOffset => _transactions.FirstUnstableOffset;

    /// <summary>The producer whose open transaction has the lowest first offset, or null.</summary>
    public ProducerState? FirstInTransaction =>
        _producers.Values.Where(state => state.IsInTransaction).MinBy(state => state.TransactionFirstOffset);

    /// <summary>Whether the producer has a transaction open with this epoch.</summary>
    public bool HasOpenTransaction(long producerId, short epoch) =>
        _producers.TryGetValue(producerId, out ProducerState? state) && state.IsInTransaction && state.Epoch == epoch;

    /// <inheritdoc cref="OpenTransactions.CopyTo"/>
    public void CopyOpenTransactions(Dictionary<long, long> openSince) => _transactions.CopyTo(openSince);

    /// <summary>A producer's state, or null.</summary>
    public ProducerState? Find(long producerId) => _producers.GetValueOrDefault(producerId);

    /// <summary>Checks whether a batch may be appended. Nothing changes.</summary>
    /// <param name="batch">The batch; it has a producer id.</param>
    /// <param name="origin">Its origin.</param>
    /// <param name="transactionVersion">The transaction protocol's version, for markers.</param>
    /// <param name="duplicate">The original batch, if the result is <see cref="ErrorCode.DuplicateSequenceNumber"/>.</param>
    /// <param name="mayOvertake">Whether it is a client's batch whose predecessor is unknown.</param>
    public ErrorCode Check(in RecordBatch batch, AppendOrigin origin, short transactionVersion, out ProducerBatch duplicate, out bool mayOvertake)
    {
        duplicate = default;
        ProducerState? state = Find(batch.ProducerId);
        mayOvertake = origin == AppendOrigin.Client && ProducerCheck.MayOvertake(state, batch.Header);
        if (batch.IsControl)
        {
            return TransactionMarker.TryRead(batch, out TransactionMarker marker)
                ? ProducerCheck.CheckMarker(state, batch.Header, marker.CoordinatorEpoch, transactionVersion)
                : ErrorCode.None;
        }

        if (origin == AppendOrigin.Client && state is not null)
        {
            // A client that missed the response to a write and aborted may reuse the sequence number for other records. Treating them
            // as a duplicate would lose them. After this error clients abort and continue with a new epoch (KIP-360).
            if (batch.IsTransactional && state.IsOfEndedTransaction(batch.ProducerEpoch, batch.BaseSequence))
            {
                return ErrorCode.UnknownProducerId;
            }

            if (state.TryFindDuplicate(batch.ProducerEpoch, batch.BaseSequence, batch.LastSequence, out duplicate))
            {
                return ErrorCode.DuplicateSequenceNumber;
            }
        }

        return ProducerCheck.CheckData(state, batch.Header, origin);
    }

    /// <summary>Applies a batch that is in the log.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="appendedMs">When it was appended by the broker's clock, ms, or not long after.</param>
    /// <returns>The transaction that it ended, if it is a marker that ended one with records in this partition.</returns>
    public EndedTransaction? Apply(in RecordBatch batch, long appendedMs)
    {
        SkipTo(batch.BaseOffset);
        EndedTransaction? ended = null;
        if (batch.HasProducerId)
        {
            ended = batch.IsControl ? ApplyMarker(batch, appendedMs) : ApplyData(batch.Header, appendedMs);
            Verifications.OnAppended(batch);
        }

        EndOffset = batch.NextOffset;
        return ended;
    }

    /// <summary>Passes the offsets below an offset, which have no batch. <see cref="AccountForGaps"/> must follow.</summary>
    public void SkipTo(long offset)
    {
        if (offset > EndOffset)
        {
            _gapEnd = offset;
            _mayHaveForgotten = true;
            EndOffset = offset;
        }
    }

    /// <summary>
    /// Lets the producers continue at any later sequence number whose last batch may have been in a gap among the applied batches.
    /// Compaction removes that batch once its producer has expired, but an earlier one makes the producer known again here.
    /// </summary>
    public void AccountForGaps(ReadOnlySpan<Segment> segments, LogContext context)
    {
        if (_gapEnd is not { } gapEnd)
        {
            return;
        }

        _gapEnd = null;
        long expiredMs = context.NowMs - context.ProducerIdExpirationMs;
        foreach (ProducerState state in _producers.Values)
        {
            // Only a marker tells of its epoch, whose batches may have been in the gap.
            if (!state.HasBatches)
            {
                state.AllowMissedBatches();
                continue;
            }

            if (state.LastBatch is not { IsExact: true } last || last.LastOffset >= gapEnd)
            {
                continue;
            }

            if (state.LacksBatchTimestamp && last.Timestamp > expiredMs)
            {
                last = state.SetBatchTimestamp(ProducerReplay.ReadTimestamp(segments, last.LastOffset) ?? last.Timestamp);
            }

            if (last.Timestamp <= expiredMs)
            {
                state.AllowMissedBatches();
            }
        }
    }

    /// <summary>
    /// The last stable offset after a transaction ends: the first offset of another open one, or the offset after the marker.
    /// </summary>
    public long LastStableOffsetAfter(EndedTransaction ended) =>
        _transactions.FirstOpenOffsetOfOthers(ended.ProducerId) ?? ended.LastOffset + 1;

    /// <summary>Records that markers below an offset are committed.</summary>
    public void OnHighWatermark(long highWatermark) => _transactions.Forget(highWatermark);

    /// <summary>Removes the producers that have been idle for too long. A producer with an open transaction never expires.</summary>
    public void RemoveExpired(RetentionTime now, long expirationMs)
    {
        foreach (ProducerState state in _producers.Values)
        {
            if (IsExpired(state, now, expirationMs))
            {
                Forget(state);
            }
        }
    }

    /// <summary>Removes all producers without an open transaction.</summary>
    public void RemoveIdle()
    {
        foreach (ProducerState state in _producers.Values.Where(state => !state.IsInTransaction))
        {
            Forget(state);
        }
    }

    /// <summary>
    /// Caps append times at the current time. A later time, from a fast clock or another broker's snapshot, would delay expiration.
    /// </summary>
    public void LimitAppendTimes(long nowMs)
    {
        foreach (ProducerState state in _producers.Values)
        {
            state.LimitAppendTime(nowMs);
        }
    }

    /// <summary>Adopts the leader's state for producers that are unknown here or whose state differs.</summary>
    public void Add(IEnumerable<ProducerState> producers)
    {
        foreach (ProducerState state in producers)
        {
            if (Find(state.ProducerId) is not { } known || (known.Epoch, known.LastSequence) != (state.Epoch, state.LastSequence))
            {
                Take(state);
            }
        }
    }

    /// <summary>Clears the state and continues at an offset.</summary>
    public void Reset(long offset)
    {
        _producers.Clear();
        _transactions.Clear();
        Verifications.Clear();
        _gapEnd = null;
        _mayHaveForgotten = offset > 0;
        EndOffset = offset;
    }

    /// <summary>
    /// Continues at the offset where an emptied log restarts. Below the end offset, a producer's last batch before the offset is
    /// still its last. Beyond the end offset, it may have appended others.
    /// </summary>
    /// <param name="offset">The offset.</param>
    /// <param name="committed">The high watermark. If the log restarts at or beyond its end, only batches below it are sure to be in the leader's log.</param>
    public void RestartAt(long offset, long committed)
    {
        bool isAfterGap = offset > EndOffset || (offset == EndOffset && committed < offset);
        long end = isAfterGap ? committed : offset;
        List<ProducerState> kept = [.. _producers.Values.Select(state => state.Before(end, isAfterGap)).OfType<ProducerState>()];
        Reset(offset);
        foreach (ProducerState state in kept)
        {
            Take(state);
        }
    }

    /// <summary>Replaces the state with a snapshot taken at an offset.</summary>
    public void Load(IEnumerable<ProducerState> producers, long offset)
    {
        Reset(offset);
        foreach (ProducerState state in producers)
        {
            Take(state);
        }
    }

    private void Take(ProducerState state)
    {
        _producers[state.ProducerId] = state;
        if (state.IsInTransaction)
        {
            _transactions.Begin(state.ProducerId, state.TransactionFirstOffset);
        }
    }

    private void Forget(ProducerState state)
    {
        _producers.Remove(state.ProducerId);
        _mayHaveForgotten = true;
    }

    private static bool IsExpired(ProducerState state, RetentionTime now, long expirationMs) =>
        !state.IsInTransaction && now.AgeOf(state.LastAppendMs) >= expirationMs;

    private EndedTransaction? ApplyData(in RecordBatchHeader header, long appendedMs)
    {
        ProducerState state = GetOrAdd(header.ProducerId);
        if (header.IsTransactional && !state.IsInTransaction)
        {
            state.Rewind(header.BaseSequence);
            state.BeginTransaction(header.BaseOffset);
            _transactions.Begin(header.ProducerId, header.BaseOffset);
        }

        state.Add(header.ProducerEpoch, new ProducerBatch(
            header.LastSequence, header.LastOffset, header.LastOffsetDelta, header.MaxTimestamp), appendedMs);
        return null;
    }

    private EndedTransaction? ApplyMarker(in RecordBatch batch, long appendedMs)
    {
        // Compaction may leave an empty batch of a marker behind.
        if (!TransactionMarker.TryRead(batch, out TransactionMarker marker))
        {
            return null;
        }

        bool mayBeForgotten = _mayHaveForgotten && Find(batch.ProducerId) is null;
        ProducerState state = GetOrAdd(batch.ProducerId);
        if (mayBeForgotten)
        {
            state.AllowMissedBatches();
        }

        long firstOffset = state.TransactionFirstOffset;
        state.EndTransaction(batch.ProducerEpoch, marker.CoordinatorEpoch, marker.Timestamp, appendedMs);
        if (firstOffset == ProducerState.NoOffset)
        {
            return null;
        }

        _transactions.End(firstOffset, batch.BaseOffset);
        return new EndedTransaction(batch.ProducerId, firstOffset, batch.BaseOffset, !marker.IsCommit);
    }

    private ProducerState GetOrAdd(long producerId)
    {
        if (!_producers.TryGetValue(producerId, out ProducerState? state))
        {
            state = new ProducerState(producerId);
            _producers.Add(producerId, state);
        }

        return state;
    }
}

/// <summary>A transaction that a marker has ended in this partition.</summary>
/// <param name="ProducerId">The producer.</param>
/// <param name="FirstOffset">Its first record.</param>
/// <param name="LastOffset">The marker.</param>
/// <param name="IsAborted">Whether the marker aborts it.</param>
internal readonly record struct EndedTransaction(long ProducerId, long FirstOffset, long LastOffset, bool IsAborted);
