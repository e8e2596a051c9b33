namespace Compat.Log.Timing;

/// <summary>An item with a due time in a <see cref="DeadlineHeap{T}"/>.</summary>
public abstract class Scheduled
{
    /// <summary>True while it waits in a heap.</summary>
    public bool IsSet => Index >= 0;

    /// <summary>The time, on the clock of the heap's owner.</summary>
    public long DueAt { get; internal set; }

    /// <summary>Orders items of the same time: the one that was set first comes first.</summary>
    internal long Order { get; set; }

    /// <summary>The index in the heap, or -1.</summary>
    internal int Index { get; set; } = -1;
}
