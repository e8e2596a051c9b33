using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Replication.Partitions;

/// <summary>
/// Batches of idempotent producers that a leader refused for a temporary reason, such as a full disk. Producers send them again, but have already
/// sent the batches after them. Those are refused for the same reason until the first ones arrive. If librdkafka were told that records are missing, it would
/// begin a new epoch and repeat everything without an answer on all partitions, and no broker could recognize the duplicates.
/// </summary>
internal sealed class RefusedBatches
{
    /// <summary>For so long a batch is expected again; clients wait for a second at most between two tries.</summary>
    public const long ExpectedForMs = 10_000;

    // Beyond that many, those of some are forgotten.
    private const int MaxProducers = 1_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<long, (short Epoch, int Sequence, ErrorCode Reason, long SinceMs)> _refused = [];
    private long _lastMs;
    private volatile bool _isEmpty = true;

    /// <summary>Whether there is none, as nearly always.</summary>
    public bool IsEmpty => _isEmpty;

    /// <summary>Why a batch that follows a refused one cannot be taken yet; none if it does not follow one.</summary>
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
                // Of producers that have gone.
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

    /// <summary>Notes what became of a batch that follows no refused one.</summary>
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
