namespace Compat.Coordination.Shares.Delivery;

/// <summary>A member's request for records.</summary>
/// <param name="MemberId">The member.</param>
/// <param name="MaxRecords">How many records it wants.</param>
/// <param name="BatchSize">The approximate number of records that it acknowledges together.</param>
/// <param name="IsExact">If false, the member also gets the rest of the last log batch, up to <see cref="Surplus"/> (share.acquire.mode).</param>
public readonly record struct Acquisition(string MemberId, int MaxRecords, int BatchSize, bool IsExact)
{
    private const long MinCeiling = 500;
    private const long CeilingFactor = 10;

    /// <summary>
    /// How many more records the member may get to complete a batch. A batch can hold thousands, and a member that asked for a few would not finish
    /// them before their lock ends. The ceiling is generous because a batch that is split is sent once for each part.
    /// </summary>
    public long Surplus => IsExact ? 0 : Math.Max(MinCeiling, CeilingFactor * MaxRecords) - MaxRecords;
}

/// <summary>A batch of the log as it was read.</summary>
/// <param name="BaseOffset">Its first offset.</param>
/// <param name="LastOffset">Its last offset.</param>
/// <param name="IsSkipped">Whether it is not delivered, because it is a marker or part of an aborted transaction.</param>
public readonly record struct ReadBatch(long BaseOffset, long LastOffset, bool IsSkipped);
