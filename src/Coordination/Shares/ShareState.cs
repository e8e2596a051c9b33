using Compat.Coordination.Logs;
using Compat.Wire.Messages;

namespace Compat.Coordination.Shares;

/// <summary>A share group's delivery state in one partition: its snapshot with the later updates applied.</summary>
internal sealed class ShareState
{
    /// <summary>The start offset of a partition that the group has not read yet.</summary>
    public const long NoStartOffset = -1;

    /// <summary>The number of finished records if it is unknown.</summary>
    public const int NoCount = -1;

    /// <summary>The snapshot's number, counted from 0.</summary>
    public int SnapshotEpoch { get; private set; }

    /// <summary>Increases when the state is reinitialized, for example at another offset.</summary>
    public int StateEpoch { get; private set; }

    /// <summary>The highest leader epoch seen. Older leaders may not write.</summary>
    public int LeaderEpoch { get; private set; }

    /// <summary>The epoch of the leader that last logged progress; -1 if none has since the state was initialized.</summary>
    public int ReachedEpoch { get; private set; } = LogPosition.NoEpoch;

    /// <summary>All records before it are finished.</summary>
    public long StartOffset { get; private set; }

    /// <summary>How many records from the start offset on are finished.</summary>
    public int DeliveryCompleteCount { get; private set; }

    /// <summary>The creation time, in milliseconds since 1970.</summary>
    public long CreateMs { get; private set; }

    /// <summary>The records that were delivered.</summary>
    public DeliveredBatches Batches { get; } = new();

    /// <summary>The updates since the snapshot.</summary>
    public int Updates { get; private set; }

    /// <summary>The snapshot's offset in the log. This partition needs no earlier record.</summary>
    public long SnapshotOffset { get; private set; }

    /// <summary>Applies a snapshot.</summary>
    public void Apply(ShareSnapshotValue value, long offset)
    {
        SnapshotEpoch = value.SnapshotEpoch;
        StateEpoch = Math.Max(StateEpoch, value.StateEpoch);
        LeaderEpoch = Math.Max(LeaderEpoch, value.LeaderEpoch);
        ReachedEpoch = value.ReachedEpoch;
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

    /// <summary>Applies an update.</summary>
    public void Apply(ShareUpdateValue value)
    {
        if (value.StartOffset > StartOffset || value.StateBatches.Count > 0)
        {
            ReachedEpoch = value.LeaderEpoch;
        }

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
        ReachedEpoch = ReachedEpoch,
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
