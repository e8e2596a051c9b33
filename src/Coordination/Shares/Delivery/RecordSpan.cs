namespace Compat.Coordination.Shares.Delivery;

/// <summary>Consecutive records with the same state in a share group.</summary>
internal sealed class RecordSpan
{
    public long FirstOffset { get; set; }

    public long LastOffset { get; set; }

    public long Length => LastOffset - FirstOffset + 1;

    public DeliveryState State { get; set; }

    public short DeliveryCount { get; set; }

    /// <summary>The member that has acquired them; empty when none has.</summary>
    public string MemberId { get; set; } = "";

    /// <summary>When the member's lock expires, on the owner's clock.</summary>
    public long LockedUntilMs { get; set; }

    /// <summary>When they may be delivered again.</summary>
    public long DueAtMs { get; set; }

    /// <summary>The first offset of the batch in which they were first delivered.</summary>
    public long BatchOffset { get; init; }

    /// <summary>How many records that batch had.</summary>
    public long BatchLength { get; set; }

    /// <summary>Their next state while its write is pending.</summary>
    public DeliveryState? NextState { get; set; }

    public bool IsFinished => State is DeliveryState.Acknowledged or DeliveryState.Archived;

    /// <summary>Whether they are finished, or will be after the pending write.</summary>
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

    /// <summary>Whether the next span differs from this one only in its offsets.</summary>
    public bool ContinuesIn(RecordSpan next) =>
        NextState is null && next.NextState is null
        && ((IsFinished && next.IsFinished)
            || (State == DeliveryState.Available && next.State == DeliveryState.Available
                && DeliveryCount == next.DeliveryCount && BatchOffset == next.BatchOffset && DueAtMs == next.DueAtMs));
}
