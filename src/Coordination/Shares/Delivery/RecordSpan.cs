namespace Compat.Coordination.Shares.Delivery;

/// <summary>Records one after another that have the same state in a share group.</summary>
internal sealed class RecordSpan
{
    public long FirstOffset { get; set; }

    public long LastOffset { get; set; }

    public long Length => LastOffset - FirstOffset + 1;

    public DeliveryState State { get; set; }

    public short DeliveryCount { get; set; }

    /// <summary>The member that has acquired them; empty when none has.</summary>
    public string MemberId { get; set; } = "";

    /// <summary>Until when it may, on the owner's clock.</summary>
    public long LockedUntilMs { get; set; }

    /// <summary>When they may be delivered again.</summary>
    public long DueAtMs { get; set; }

    /// <summary>Where the batch begins with which they were delivered first.</summary>
    public long BatchOffset { get; init; }

    /// <summary>How many records that batch had.</summary>
    public long BatchLength { get; set; }

    /// <summary>The state they are to get, while that is being logged.</summary>
    public DeliveryState? NextState { get; set; }

    public bool IsFinished => State is DeliveryState.Acknowledged or DeliveryState.Archived;

    /// <summary>Whether nobody has to look at them again, once what is being logged is.</summary>
    public bool WillBeFinished => IsFinished || NextState is DeliveryState.Acknowledged or DeliveryState.Archived;

    /// <summary>Whether they can be given to a member now.</summary>
    public bool IsAvailable(long nowMs) => State == DeliveryState.Available && DueAtMs <= nowMs;

    /// <summary>Cuts the span in two; the second part begins at <paramref name="offset"/> and is returned.</summary>
    public RecordSpan SplitAt(long offset)
    {
        var rest = (RecordSpan)MemberwiseClone();
        (rest.FirstOffset, rest.NextState) = (offset, null);
        LastOffset = offset - 1;
        return rest;
    }

    /// <summary>Whether the next span can be told from this one only by its offsets.</summary>
    public bool ContinuesIn(RecordSpan next) =>
        NextState is null && next.NextState is null
        && ((IsFinished && next.IsFinished)
            || (State == DeliveryState.Available && next.State == DeliveryState.Available
                && DeliveryCount == next.DeliveryCount && BatchOffset == next.BatchOffset && DueAtMs == next.DueAtMs));
}
