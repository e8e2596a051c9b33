using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Replication.Partitions;

/// <summary>
/// Batches of idempotent producers that a leader rejected with a transient error, such as a full disk. A producer retries such a batch, but
/// has already sent later ones. Those get the same error until the retry arrives. After an out-of-order error, librdkafka would start a new
/// epoch and resend all unacknowledged batches of all partitions, and no broker could detect the duplicates.
/// </summary>
internal sealed class RefusedBatches
{
    /// <summary>How long a retry is expected. Clients wait at most a second between attempts.</summary>
    public const long ExpectedForMs = 10_000;

    // At this size the table is cleared.
    private const int MaxProducers = 1_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<long, (short Epoch, int Sequence, ErrorCode Reason, long SinceMs)> _refused = [];
    private long _lastMs;
    private volatile bool _isEmpty = true;

    /// <summary>Whether there is no rejected batch, which is the usual case.</summary>
    public bool IsEmpty => _isEmpty;

    /// <summary>The error for a batch that follows a rejected one; None for any other batch.</summary>
    public ErrorCode ReasonToWait(ReadOnlySpan<byte> bytes, long nowMs)
    {
        if (bytes.Length < RecordBatch.HeaderSize)
        {
            return ErrorCode.None;
        }
        RecordBatchHeader batch = RecordBatchHeader.Read(bytes);
        lock (_lock)
        {
            if (nowMs - _lastMs >= ExpectedForMs)
            {
                // All entries have expired.
                _refused.Clear();
                _isEmpty = true;
            }
            return _refused.TryGetValue(batch.ProducerId, out (short Epoch, int Sequence, ErrorCode Reason, long SinceMs) first)
                && first.Epoch == batch.ProducerEpoch
                && nowMs - first.SinceMs < ExpectedForMs
                && RecordBatch.DecrementSequence(batch.BaseSequence, first.Sequence) is > 0 and < int.MaxValue / 2
                ? first.Reason : ErrorCode.None;
        }
    }

    /// <summary>Records the result of a batch that does not follow a rejected one.</summary>
    public void Note(ReadOnlySpan<byte> bytes, ErrorCode result, long nowMs)
    {
        // It may have been refused before it was validated.
        if (bytes.Length < RecordBatch.HeaderSize || RecordBatchHeader.Read(bytes) is not { HasProducerId: true } batch)
        {
            return;
        }
        lock (_lock)
        {
            if (result is ErrorCode.NotEnoughReplicas or ErrorCode.KafkaStorageError or ErrorCode.ConcurrentTransactions)
            {
                if (_refused.Count >= MaxProducers)
                {
                    _refused.Clear();
                }
                _refused[batch.ProducerId] = (batch.ProducerEpoch, batch.BaseSequence, result, nowMs);
                _lastMs = nowMs;
            }
            else
            {
                _refused.Remove(batch.ProducerId);
            }
            _isEmpty = _refused.Count == 0;
        }
    }
}
