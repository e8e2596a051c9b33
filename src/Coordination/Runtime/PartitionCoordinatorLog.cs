using Compat.Log;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Coordination.Runtime;

/// <summary>A partition as its coordinator's log, in one leader epoch: what was decided in it is not written in another.</summary>
internal sealed class PartitionCoordinatorLog : ICoordinatorLog, IPartitionWaiter
{
    // A coordinator waits for all replicas in sync, like a producer with acks=all.
    private const short AllInSync = -1;

    private readonly Partition _partition;
    private volatile Action? _changed;

    public PartitionCoordinatorLog(Partition partition)
    {
        _partition = partition;
        Leadership = new Leadership(partition.TopicId, partition.TopicPartition.Partition, partition.LeaderEpoch);
        EpochStartOffset = partition.LeaderStartOffset;
    }

    /// <inheritdoc/>
    public Leadership Leadership { get; }

    /// <inheritdoc/>
    public long StartOffset => _partition.Log.LogStartOffset;

    /// <inheritdoc/>
    public long EpochStartOffset { get; }

    /// <inheritdoc/>
    public long EndOffset => _partition.Log.LogEndOffset;

    /// <inheritdoc/>
    public long HighWatermark => _partition.HighWatermarkIn(Leadership.Epoch);

    /// <inheritdoc/>
    public bool IsSure => _partition.IsSureToLead;

    /// <inheritdoc/>
    public bool HasEnoughInSync => _partition.HasEnoughInSync;

    /// <inheritdoc/>
    public int MaxBatchBytes => _partition.Log.Config.MaxMessageBytes;

    /// <inheritdoc/>
    public (ErrorCode Error, long BaseOffset) Append(Memory<byte> batch)
    {
        AppendResult result = _partition.AppendAsLeader(batch, AllInSync, AppendOrigin.Coordinator, Leadership.Epoch);
        return (result.ErrorCode, result.FirstOffset);
    }

    /// <inheritdoc/>
    public ErrorCode CheckTransaction(in TransactionalProducer producer) =>
        _partition.Log.CheckTransaction(producer.ProducerId, producer.ProducerEpoch);

    /// <inheritdoc/>
    public ErrorCode EndTransaction(in TransactionEnd end) => _partition.EndTransaction(end, Leadership.Epoch).ErrorCode;

    /// <inheritdoc/>
    public IEnumerable<RecordBatch> ReadBatches() => _partition.Log.ReadBatches(_partition.Log.LogStartOffset);

    /// <inheritdoc/>
    public void OnChanged(Action? changed)
    {
        bool wasWaiting = _changed is not null;
        _changed = changed;
        if (changed is not null && !wasWaiting)
        {
            _partition.AddWaiter(this);
        }
        else if (changed is null && wasWaiting)
        {
            _partition.RemoveWaiter(this);
        }
    }

    /// <inheritdoc/>
    public void OnChanged(Partition partition) => _changed?.Invoke();
}
