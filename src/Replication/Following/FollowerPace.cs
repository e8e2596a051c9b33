namespace Compat.Replication.Following;

/// <summary>
/// Which of a leader's partitions a fetcher follows. Producers wait for the in-sync replicas, so these must not share responses
/// with a partition that is gigabytes behind.
/// </summary>
internal enum FollowerPace
{
    /// <summary>Partitions that have all committed records, or whose lag is not known yet.</summary>
    InStep,

    /// <summary>Partitions that lag by more than a few responses. No producer waits for them.</summary>
    Behind,
}
