namespace Compat.Log.Damage;

/// <summary>Collects the ranges of offsets between batches. A copy of a log with a hole has such a gap, and knows of no loss.</summary>
/// <param name="startOffset">The log start offset.</param>
internal sealed class OffsetGaps(long startOffset)
{
    /// <summary>The number of gaps that are kept. Only compaction and filtered imports leave more.</summary>
    public const int MaxCount = 1_000;

    private long _next = startOffset;

    /// <summary>The first offset of each gap, and the offset after it.</summary>
    public List<(long From, long To)> Ranges { get; } = [];

    /// <summary>Notes the next batch of the log.</summary>
    public void Add(long baseOffset, long nextOffset)
    {
        if (baseOffset > _next && Ranges.Count < MaxCount)
        {
            Ranges.Add((_next, baseOffset));
        }

        _next = Math.Max(_next, nextOffset);
    }
}
