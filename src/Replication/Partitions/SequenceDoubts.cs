using Compat.Wire.Records;

namespace Compat.Replication.Partitions;

/// <summary>
/// Batches that this leader finds out of order. An unknown successor may have acknowledged the missing batches, and an
/// out-of-order error is fatal for a producer. So the producer first gets NOT_LEADER_OR_FOLLOWER. It gets the real error when it
/// retries the same batch after all in-sync replicas have fetched. <see cref="RefusedBatches"/> holds its later batches back meanwhile.
/// Guarded by the leader's lock.
/// </summary>
internal sealed class SequenceDoubts
{
    /// <summary>At this size the table is cleared, which costs some producers one more retry.</summary>
    public const int MaxProducers = 1_000;

    private readonly Dictionary<long, (short Epoch, int Sequence, long SinceMs)> _doubts = [];

    /// <summary>Whether a batch is certainly out of order. If not, it is recorded for its retry.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="nowMs">The time, ms of the monotonic clock.</param>
    /// <param name="followedUntilMs">Until when all replicas in sync certainly followed this leader.</param>
    public bool ConfirmOutOfOrder(in RecordBatchHeader batch, long nowMs, long followedUntilMs)
    {
        if (_doubts.TryGetValue(batch.ProducerId, out (short Epoch, int Sequence, long SinceMs) doubt)
            && (doubt.Epoch, doubt.Sequence) == (batch.ProducerEpoch, batch.BaseSequence))
        {
            return doubt.SinceMs < followedUntilMs && _doubts.Remove(batch.ProducerId);
        }
        if (_doubts.Count >= MaxProducers)
        {
            _doubts.Clear();
        }
        _doubts[batch.ProducerId] = (batch.ProducerEpoch, batch.BaseSequence, nowMs);
        return false;
    }
}
