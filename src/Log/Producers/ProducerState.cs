using System.Runtime.CompilerServices;
using Compat.Wire.Records;

namespace Compat.Log.Producers;

/// <summary>One producer's state in one partition: its epoch, its last five batches and its open transaction, if any.</summary>
internal sealed class ProducerState(long producerId)
{
    /// <summary>A producer has at most five requests in flight (KIP-98), so a retry is one of the last five batches.</summary>
    public const int BatchesRetained = 5;

    public const long NoOffset = -1;

    private BatchRing _batches;
    private byte _oldest;
    private byte _count;

    // Applies while there is no batch: a marker has told the epoch, but that epoch may have batches that this log has forgotten.
    private bool _isSequenceUnknown;

    public long ProducerId => producerId;

    /// <summary>The latest epoch seen; no epoch when nothing but the id is known.</summary>
    public short Epoch { get; private set; } = RecordBatch.NoProducerEpoch;

    /// <summary>The epoch of the transaction coordinator that wrote the last marker, -1 before one.</summary>
    public int CoordinatorEpoch { get; private set; } = -1;

    /// <summary>The greatest timestamp of the last batch or marker, ms.</summary>
    public long LastTimestamp { get; private set; } = RecordBatch.NoTimestamp;

    /// <summary>
    /// The broker's time at the last append, ms. Expiration cannot use record timestamps, because an active producer may copy old records.
    /// </summary>
    public long LastAppendMs { get; private set; }

    /// <summary>The first offset of the open transaction, or <see cref="NoOffset"/>.</summary>
    public long TransactionFirstOffset { get; private set; } = NoOffset;

    /// <summary>Whether its records are refused, because the leader is aborting its transaction.</summary>
    public bool IsHeld { get; set; }

    public bool HasBatches => _count > 0;

    /// <summary>The number of retained batches.</summary>
    public int BatchCount => _count;

    /// <summary>Whether the producer may have appended unknown batches, so that any later sequence number is accepted.</summary>
    public bool MayHaveMissed => LastBatch is { } last ? !last.IsExact : _isSequenceUnknown;

    /// <summary>Whether the last batch has the time of its append instead of its own, as in a snapshot. A replica may have copied it much later.</summary>
    public bool LacksBatchTimestamp { get; private set; }

    public bool IsInTransaction => TransactionFirstOffset != NoOffset;

    public ProducerBatch? LastBatch => _count == 0 ? null : Batch(_count - 1);

    public int LastSequence => LastBatch?.LastSequence ?? RecordBatch.NoSequence;

    public long LastOffset => LastBatch?.LastOffset ?? NoOffset;

    /// <summary>A retained batch; index 0 is the oldest.</summary>
    public ProducerBatch Batch(int index) => _batches[(_oldest + index) % BatchesRetained];

    /// <summary>Creates the state from a snapshot entry, which describes one batch, and from the producer's earlier entries.</summary>
    public static ProducerState FromSnapshot(
        long producerId, short epoch, int coordinatorEpoch, long transactionFirstOffset, ProducerBatch last, ProducerState? earlier = null)
    {
        ProducerState state = new(producerId)
        {
            Epoch = epoch,
            CoordinatorEpoch = coordinatorEpoch,
            LastTimestamp = last.Timestamp,
            LastAppendMs = last.Timestamp,
            LacksBatchTimestamp = true,
            TransactionFirstOffset = transactionFirstOffset,
            _isSequenceUnknown = !last.IsExact,
        };
        for (int index = 0; earlier?.Epoch == epoch && index < earlier.BatchCount; index++)
        {
            state.Remember(earlier.Batch(index));
        }

        if (last.LastOffset >= 0)
        {
            state.Remember(last);
        }

        return state;
    }

    /// <summary>The last sequence number of the retained batches that end before an offset, or none.</summary>
    public int LastSequenceBefore(long offset)
    {
        int count = _count;
        while (count > 0 && Batch(count - 1).LastOffset >= offset)
        {
            count--;
        }

        return count > 0 ? Batch(count - 1).LastSequence : RecordBatch.NoSequence;
    }

    /// <summary>The sequence number that a truncation to an offset would make the last one. It is none if no batch would go, or none would stay.</summary>
    public int FindSequenceAfterTruncation(long offset)
    {
        for (int index = 0; index < _count; index++)
        {
            if (Batch(index) is { IsExact: true } batch && batch.LastOffset >= offset)
            {
                return batch.FirstSequence > 0 ? batch.FirstSequence - 1 : RecordBatch.NoSequence;
            }
        }

        return RecordBatch.NoSequence;
    }

    /// <summary>Whether a transaction that has ended used this sequence number in this epoch.</summary>
    public bool IsOfEndedTransaction(short epoch, int sequence)
    {
        int lastEnded = IsInTransaction ? LastSequenceBefore(TransactionFirstOffset) : LastSequence;
        return epoch == Epoch && lastEnded != RecordBatch.NoSequence && ProducerBatch.IsAtOrBefore(sequence, lastEnded);
    }

    /// <summary>The retained batch that starts at a sequence number, or null.</summary>
    public ProducerBatch? BatchAt(int firstSequence)
    {
        for (int index = 0; index < _count; index++)
        {
            if (Batch(index) is { IsExact: true } batch && batch.FirstSequence == firstSequence)
            {
                return batch;
            }
        }

        return null;
    }

    /// <summary>Drops the batches from a sequence number on, because the producer reuses their numbers.</summary>
    public void Rewind(int sequence)
    {
        while (LastBatch is { } last && ProducerBatch.IsAtOrBefore(sequence, last.LastSequence))
        {
            _count--;
        }
    }

    /// <summary>Finds the retained batch with these sequence numbers, if the epoch is the current one.</summary>
    public bool TryFindDuplicate(short epoch, int firstSequence, int lastSequence, out ProducerBatch duplicate)
    {
        duplicate = default;
        for (int index = 0; epoch == Epoch && index < _count; index++)
        {
            duplicate = Batch(index);
            if (duplicate.IsRepeatedBy(firstSequence, lastSequence))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Adds a data batch that was appended.</summary>
    /// <param name="epoch">The producer's epoch.</param>
    /// <param name="batch">The batch.</param>
    /// <param name="appendedMs">When it was appended by the broker's clock, ms.</param>
    public void Add(short epoch, ProducerBatch batch, long appendedMs)
    {
        SetEpoch(epoch);
        Remember(batch);
        LastTimestamp = batch.Timestamp;
        LastAppendMs = appendedMs;
        LacksBatchTimestamp = false;
    }

    /// <summary>Gives the last batch the timestamp that it has in the log, and returns that batch.</summary>
    public ProducerBatch SetBatchTimestamp(long timestamp)
    {
        ProducerBatch last = Batch(_count - 1) with { Timestamp = timestamp };
        _count--;
        Remember(last);
        LacksBatchTimestamp = false;
        return last;
    }

    /// <summary>The state that remains if the log ends at an offset; null if nothing is known of the time before it.</summary>
    /// <param name="offset">The offset.</param>
    /// <param name="mayHaveMissed">Whether the producer may have appended batches that this log never received.</param>
    public ProducerState? Before(long offset, bool mayHaveMissed)
    {
        // Only a marker is known. Its epoch still fences the producer's earlier ones.
        if (!HasBatches && !IsInTransaction && !mayHaveMissed)
        {
            return this;
        }

        ProducerState left = new(ProducerId)
        {
            CoordinatorEpoch = CoordinatorEpoch,
            TransactionFirstOffset = TransactionFirstOffset < offset && !mayHaveMissed ? TransactionFirstOffset : NoOffset,
        };
        for (int index = 0; index < _count && Batch(index).LastOffset < offset; index++)
        {
            left.Add(Epoch, Batch(index), LastAppendMs);
        }

        if (mayHaveMissed && left.LastBatch is { IsExact: true } last)
        {
            left.Add(Epoch, ProducerBatch.UpTo(last.LastSequence, last.Timestamp), LastAppendMs);
        }

        return left.HasBatches ? left : null;
    }

    /// <summary>Sets <see cref="MayHaveMissed"/>. The last offset stays, so that compaction still keeps that batch.</summary>
    public void AllowMissedBatches()
    {
        _isSequenceUnknown = true;
        if (LastBatch is { } last)
        {
            Remember(ProducerBatch.UpTo(last.LastSequence, last.Timestamp) with { LastOffset = last.LastOffset });
        }
    }

    /// <summary>Caps the last append time at the current time.</summary>
    public void LimitAppendTime(long nowMs) => LastAppendMs = Math.Min(LastAppendMs, nowMs);

    public void BeginTransaction(long firstOffset) => TransactionFirstOffset = firstOffset;

    /// <summary>Applies an appended marker, which ends the open transaction.</summary>
    public void EndTransaction(short epoch, int coordinatorEpoch, long timestamp, long appendedMs)
    {
        _isSequenceUnknown = MayHaveMissed;
        SetEpoch(epoch);
        CoordinatorEpoch = coordinatorEpoch;
        LastTimestamp = timestamp;
        LastAppendMs = appendedMs;
        TransactionFirstOffset = NoOffset;
    }

    private void SetEpoch(short epoch)
    {
        if (epoch != Epoch)
        {
            // Sequence numbers restart at 0 in a new epoch, so the old batches are obsolete.
            _count = 0;
            Epoch = epoch;
        }
    }

    private void Remember(ProducerBatch batch)
    {
        if (_count == BatchesRetained)
        {
            _oldest = (byte)((_oldest + 1) % BatchesRetained);
            _count--;
        }

        _batches[(_oldest + _count) % BatchesRetained] = batch;
        _count++;
    }

    [InlineArray(BatchesRetained)]
    private struct BatchRing
    {
        private ProducerBatch _first;
    }
}
