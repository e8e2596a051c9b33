namespace Compat.Simulation.Damage.Witnesses;

/// <summary>What the only replica of a partition may lack or refuse. It may never invent a record, or commit an aborted one.</summary>
internal sealed record Loss
{
    /// <summary>What was confirmed after this time may be missing.</summary>
    public TimeSpan? Since { get; init; }

    /// <summary>These offsets may be missing or refused.</summary>
    public OffsetRange Hit { get; init; }

    /// <summary>These offsets may be refused.</summary>
    public OffsetRange Suspect { get; init; }

    /// <summary>These offsets may be refused to read_committed.</summary>
    public OffsetRange Unknown { get; init; }

    /// <summary>The transaction at these offsets may abort, or be refused to read_committed.</summary>
    public OffsetRange Undecided { get; init; }

    /// <summary>Whether the log may end earlier, so that its producers and share groups know more than it does.</summary>
    public bool IsReturn => Since is not null || Hit.To == long.MaxValue;

    /// <summary>Whether it covers any offset from the first to the last.</summary>
    public bool AllowsRefusal(long first, long last, bool isCommitted)
    {
        OffsetRange[] ranges = isCommitted ? [Hit, Suspect, Unknown, Undecided] : [Hit, Suspect];
        return Array.Exists(ranges, range => range.From <= last && first < range.To);
    }
}
