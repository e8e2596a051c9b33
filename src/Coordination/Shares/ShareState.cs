using Compat.Wire.Messages;

namespace Compat.Coordination.Shares;

/// <summary>How far a share group is in a partition: what its snapshot and the updates since say.</summary>
internal sealed class ShareState
{
    /// <summary>The start offset of a partition that nobody has read yet.</summary>
    public const long NoStartOffset = -1;

    /// <summary>The number of finished records while none is known.</summary>
    public const int NoCount = -1;

    /// <summary>Which snapshot it is, counted from 0.</summary>
    public int SnapshotEpoch { get; private set; }

    /// <summary>Goes up when the state is initialized again, for example at another offset.</summary>
    public int StateEpoch { get; private set; }

    /// <summary>The newest leader of the partition that has asked. Older ones may not write.</summary>
    public int LeaderEpoch { get; private set; }

    /// <summary>All records before it are finished.</summary>
    public long StartOffset { get; private set; }

    /// <summary>How many records from the start offset on are finished.</summary>
    public int DeliveryCompleteCount { get; private set; }

    /// <summary>When the state was made; milliseconds since 1970.</summary>
    public long CreateMs { get; private set; }

    /// <summary>The records that were delivered.</summary>
    public DeliveredBatches Batches { get; } = new();

    /// <summary>The updates since the snapshot.</summary>
    public int Updates { get; private set; }

    /// <summary>The offset of the snapshot in the log. What is before is not needed for this partition.</summary>
    public long SnapshotOffset { get; private set; }

    /// <summary>Takes over a snapshot.</summary>
    public void Apply(ShareSnapshotValue value, long offset)
    {
        SnapshotEpoch = value.SnapshotEpoch;
        StateEpoch = Math.Max(StateEpoch, value.StateEpoch);
        LeaderEpoch = Math.Max(LeaderEpoch, value.LeaderEpoch);
        StartOffset = value.StartOffset;
        DeliveryCompleteCount = value.DeliveryCompleteCount;
        CreateMs = value.CreateTimestamp;
        SnapshotOffset = offset;
        Updates = 0;
        Batches.Clear();
        foreach (ShareSnapshotValue.StateBatch batch in value.StateBatches)
        {
            Batches.Merge(new(batch.FirstOffset, batch.LastOffset, (DeliveryState)batch.DeliveryState, batch.DeliveryCount));
        }
    }

    /// <summary>Takes over an update.</summary>
    public void Apply(ShareUpdateValue value)
    {
        Updates++;
        LeaderEpoch = Math.Max(LeaderEpoch, value.LeaderEpoch);
        StartOffset = value.StartOffset == NoStartOffset ? StartOffset : value.StartOffset;
        DeliveryCompleteCount = value.DeliveryCompleteCount;
        foreach (ShareUpdateValue.StateBatch batch in value.StateBatches)
        {
            Batches.Merge(new(batch.FirstOffset, batch.LastOffset, (DeliveryState)batch.DeliveryState, batch.DeliveryCount));
        }

        Batches.RemoveBefore(StartOffset);
    }

    /// <summary>The state as the next snapshot.</summary>
    public ShareSnapshotValue ToSnapshot(long nowMs) => new()
    {
        SnapshotEpoch = SnapshotEpoch + 1,
        StateEpoch = StateEpoch,
        LeaderEpoch = LeaderEpoch,
        StartOffset = StartOffset,
        DeliveryCompleteCount = DeliveryCompleteCount,
        CreateTimestamp = CreateMs,
        WriteTimestamp = nowMs,
        StateBatches =
        [
            .. Batches.Select(batch => new ShareSnapshotValue.StateBatch
            {
                FirstOffset = batch.FirstOffset,
                LastOffset = batch.LastOffset,
                DeliveryState = (sbyte)batch.State,
                DeliveryCount = batch.DeliveryCount,
            }),
        ],
    };
}
