namespace Compat.Replication.Following;

/// <summary>The effect of a fetch response, as far as it determines the fetcher's pace.</summary>
internal sealed class FetchOutcome
{
    /// <summary>How many records were appended here.</summary>
    public long Copied { get; set; }

    /// <summary>How many records the leader has committed since the previous responses.</summary>
    public long Committed { get; set; }

    /// <summary>The flushes of the appended records, which may still be running.</summary>
    public List<Task> Flushes { get; } = [];

    /// <summary>The partitions that must move to a fetcher of the other pace.</summary>
    public List<FollowedPartition> Misplaced { get; } = [];
}
