namespace Compat.Log;

/// <summary>One reading of the <see cref="RetentionClock"/>. All times are in ms since 1970.</summary>
public readonly struct RetentionTime
{
    private readonly ClockJump[]? _jumps;

    /// <summary>A reading of a wall clock that has not jumped.</summary>
    public RetentionTime(long wallMs) => WallMs = wallMs;

    internal RetentionTime(long wallMs, ClockJump[] jumps)
    {
        WallMs = wallMs;
        _jumps = jumps;
    }

    /// <summary>The wall clock.</summary>
    public long WallMs { get; }

    /// <summary>The current time for data with a timestamp: the wall clock without the recent jumps since then.</summary>
    public long NowFor(long timestampMs)
    {
        long nowMs = WallMs;
        foreach (ClockJump jump in _jumps ?? [])
        {
            if (jump.IsAfter(timestampMs))
            {
                nowMs -= jump.SizeMs;
            }
        }

        return nowMs;
    }

    /// <summary>The age of data with a timestamp.</summary>
    public long AgeOf(long timestampMs) => NowFor(timestampMs) - timestampMs;
}

/// <summary>A forward jump of the wall clock between two readings.</summary>
/// <param name="EarliestMs">The first reading.</param>
/// <param name="LatestMs">What the second reading would have been without the jump.</param>
/// <param name="SizeMs">The size of the jump.</param>
/// <param name="SeenAt">The monotonic timestamp of the second reading.</param>
internal readonly record struct ClockJump(long EarliestMs, long LatestMs, long SizeMs, long SeenAt)
{
    /// <summary>The usual size of a clock adjustment, and of the difference between the clocks of a client and a broker.</summary>
    public const long ToleranceMs = 60_000;

    /// <summary>Whether a timestamp may be from before the jump.</summary>
    public bool IsAfter(long timestampMs) => timestampMs <= Math.Max(LatestMs, EarliestMs + SizeMs - ToleranceMs);
}
