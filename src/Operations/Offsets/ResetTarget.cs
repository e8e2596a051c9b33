using Compat.Wire;

namespace Compat.Operations.Offsets;

/// <summary>Where a reset moves offsets.</summary>
public abstract record ResetTarget
{
    private ResetTarget()
    {
    }

    /// <summary>The start of the log.</summary>
    public sealed record Earliest : ResetTarget;

    /// <summary>The end of the log.</summary>
    public sealed record Latest : ResetTarget;

    /// <summary>The group's offset, even outside the log. A partition without one gets the end.</summary>
    public sealed record Current : ResetTarget;

    /// <summary>The same offset in every partition.</summary>
    public sealed record Offset(long Value) : ResetTarget;

    /// <summary>The first record at or after a time, in milliseconds since 1970.</summary>
    public sealed record Time(long Ms) : ResetTarget;

    /// <summary>A distance from the group's offset; negative for earlier records.</summary>
    public sealed record Shift(long Count) : ResetTarget;

    /// <summary>An offset for each partition.</summary>
    public sealed record Listed(IReadOnlyDictionary<TopicPartition, long> Offsets) : ResetTarget;
}
