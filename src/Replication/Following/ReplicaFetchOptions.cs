using Compat.Platform;
using Compat.Replication.Partitions;
using Compat.Replication.Throttling;
using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Replication.Following;

/// <summary>The settings of followers' fetches.</summary>
public sealed record ReplicaFetchOptions(SettingReader Read = default) : SettingSet
{
    private const int FirstPauseMs = 10;

    // Larger responses are no faster, and occupy a CPU for longer.
    private const int MaxBytesBehind = 1024 * 1024;

    /// <summary>node.id of this broker.</summary>
    public required int BrokerId { get; init; }

    /// <summary>Called while a follower keeps getting corrupt records from its leader. It must not block.</summary>
    internal Action<Partition>? OnCorruptFetch { get; init; }

    /// <summary>Called while a follower has less than it had confirmed, until it is withdrawn. It must not block.</summary>
    internal Action<Partition>? OnOutdated { get; init; }

    public int FetchersPerLeader { get; init; } = Read.ClusterWide.ThreadCount.Int("num.replica.fetchers", 1, AtLeast(1),
        "Maximum number of concurrent fetches to each other broker.");

    public int SocketTimeoutMs { get; init; } = Read.Int("replica.socket.timeout.ms", 30_000, null,
        "Timeout in milliseconds for a follower's request.");

    public int PartitionMaxBytes { get; init; } = Read.Int("replica.fetch.max.bytes", 1_048_576, AtLeast(0),
        "Maximum bytes that a follower requests per partition.");

    public int MaxWaitMs { get; init; } = Read.Int("replica.fetch.wait.max.ms", 500, null,
        "Maximum time in milliseconds that a follower's fetch waits for new records.");

    public int BackoffMs { get; init; } = Read.Int("replica.fetch.backoff.ms", 1000, AtLeast(0),
        "Maximum backoff in milliseconds after a follower's fetch fails.");

    public int MinBytes { get; init; } = Read.Int("replica.fetch.min.bytes", 1, null,
        "Minimum bytes that a follower's fetch waits for.");

    public int MaxBytes { get; init; } = Read.Int("replica.fetch.response.max.bytes", 10_485_760, AtLeast(0),
        "Maximum bytes that a follower requests per fetch. A fetch for lagging partitions requests at most 1 MiB.");

    /// <summary>The replication throttle; null for none.</summary>
    public ReplicationThrottle? Throttle { get; init; }

    /// <summary>The response size limit for a fetcher of this pace.</summary>
    internal int MaxBytesOf(FollowerPace pace) => pace == FollowerPace.InStep ? MaxBytes : Math.Min(MaxBytes, MaxBytesBehind);

    /// <summary>
    /// The backoff after an error, in milliseconds. It starts short and doubles, because most errors last only until the leader sees its election.
    /// </summary>
    /// <param name="earlier">The number of consecutive earlier errors.</param>
    public long PauseMs(int earlier) => (long)Backoff.FromMilliseconds(FirstPauseMs, BackoffMs).After(earlier + 1).TotalMilliseconds;
}
