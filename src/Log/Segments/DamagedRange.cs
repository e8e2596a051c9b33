namespace Compat.Log.Segments;

/// <summary>A range of a segment without a readable batch.</summary>
/// <param name="Position">Where it begins.</param>
/// <param name="End">Where the next batch that can be read begins, or the segment ends.</param>
/// <param name="FromOffset">The offset after the last batch before it; an estimate if the read started within the damage.</param>
/// <param name="ToOffset">The first offset after it; long.MaxValue if the range reaches the end of the segment.</param>
/// <param name="IsOldFormat">Whether it begins with an intact message of a format before magic 2, which every replica has.</param>
internal sealed record DamagedRange(int Position, int End, long FromOffset, long ToOffset, bool IsOldFormat)
{
    /// <summary>The place of the next batch.</summary>
    public BatchPlace After => new(End, ToOffset);
}
