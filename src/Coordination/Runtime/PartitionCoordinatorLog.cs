using Compat.Log;
using Compat.Log.Damage;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Coordination.Runtime;

/// <summary>A partition as a coordinator's log, for one leader epoch. Records decided in that epoch cannot be appended in another.</summary>
internal sealed class PartitionCoordinatorLog(Partition partition) : ICoordinatorLog, IPartitionWaiter
{
    // A coordinator waits for all replicas in sync, like a producer with acks=all.
    private const short AllInSync = -1;

    private volatile Action? _changed;

    /// <inheritdoc/>
    public Leadership Leadership { get; } = new(partition.TopicId, partition.TopicPartition.Partition, partition.LeaderEpoch);

    /// <inheritdoc/>
    public long StartOffset => partition.Log.LogStartOffset;

    /// <inheritdoc/>
    public long EpochStartOffset { get; } = partition.LeaderStartOffset;

    /// <inheritdoc/>
    public long EndOffset => partition.Log.LogEndOffset;

    /// <inheritdoc/>
    public bool IsEmpty => StartOffset == EndOffset && !partition.Log.Damage.HasKnownLosses;

    /// <inheritdoc/>
    public long HighWatermark => partition.HighWatermarkIn(Leadership.Epoch);

    /// <inheritdoc/>
    public bool IsSure => partition.IsSureToLead;

    /// <inheritdoc/>
    public bool HasEnoughInSync => partition.HasEnoughInSync;

    /// <inheritdoc/>
    public int MaxBatchBytes => Math.Min(partition.Log.Config.MaxMessageBytes, partition.Log.Config.SegmentBytes);

    /// <inheritdoc/>
    public (ErrorCode Error, long BaseOffset) Append(Memory<byte> batch)
    {
        AppendResult result = partition.AppendAsLeader(batch, AllInSync, AppendOrigin.Coordinator, Leadership.Epoch);
        return (result.ErrorCode, result.FirstOffset);
    }

    /// <inheritdoc/>
    public ErrorCode CheckTransaction(in TransactionalProducer producer) =>
        partition.Log.CheckTransaction(producer.ProducerId, producer.ProducerEpoch);

    /// <inheritdoc/>
    public ErrorCode EndTransaction(in TransactionEnd end) => partition.EndTransaction(end, Leadership.Epoch).ErrorCode;

    /// <inheritdoc/>
    public bool HasOpenTransaction(long producerId) => partition.Log.HasOpenTransaction(producerId);

    /// <inheritdoc/>
    public IEnumerable<RecordBatch> ReadBatches(Action<LostOffsets> onLost) => partition.Log.ReplayBatches(partition.Log.LogStartOffset, onLost);

    /// <inheritdoc/>
    public void OnChanged(Action? changed)
    {
        bool wasWaiting = _changed is not null;
        _changed = changed;
        if (changed is not null && !wasWaiting)
        {
            partition.AddWaiter(this);
        }
        else if (changed is null && wasWaiting)
        {
            partition.RemoveWaiter(this);
        }
    }

    /// <inheritdoc/>
    public void OnChanged(Partition changed) => _changed?.Invoke();
}
