using Compat.Platform;
using Compat.Replication.Throttling;

namespace Compat.Replication.Following;

/// <summary>How followers fetch; the names and defaults are those of Kafka's settings.</summary>
public sealed record ReplicaFetchOptions
{
    private const int FirstPauseMs = 10;

    // Larger answers are no faster, and keep the processors from others for longer.
    private const int MaxBytesBehind = 1024 * 1024;

    /// <summary>node.id of this broker.</summary>
    public required int BrokerId { get; init; }

    /// <summary>replica.fetch.wait.max.ms: how long a leader without news holds a fetch, ms.</summary>
    public int MaxWaitMs { get; init; } = 500;

    /// <summary>replica.fetch.min.bytes: how many bytes are worth an answer before that.</summary>
    public int MinBytes { get; init; } = 1;

    /// <summary>replica.fetch.response.max.bytes: the most bytes in an answer, but for a first batch that is larger.</summary>
    public int MaxBytes { get; init; } = 10 * 1024 * 1024;

    /// <summary>replica.fetch.max.bytes: the most bytes of one partition in an answer.</summary>
    public int PartitionMaxBytes { get; init; } = 1024 * 1024;

    /// <summary>replica.fetch.backoff.ms: the longest pause after an error, ms.</summary>
    public int BackoffMs { get; init; } = 1000;

    /// <summary>replica.socket.timeout.ms: the most that an answer may take, ms; a fetch whose leader is silent is given up before (<see cref="FetchPatience"/>).</summary>
    public int SocketTimeoutMs { get; init; } = 30_000;

    /// <summary>Holds replicas back that are copied slowly on purpose; null for nothing.</summary>
    public ReplicationThrottle? Throttle { get; init; }

    /// <summary>The most bytes in an answer to a fetcher of a pace.</summary>
    internal int MaxBytesOf(FollowerPace pace) => pace == FollowerPace.InStep ? MaxBytes : Math.Min(MaxBytes, MaxBytesBehind);

    /// <summary>
    /// The pause after an error, ms. It begins short and doubles: most errors come of an election that the leader has not heard
    /// of yet, and are over as soon as it has.
    /// </summary>
    /// <param name="earlier">How many errors there were just before.</param>
    public long PauseMs(int earlier) => (long)Backoff.FromMilliseconds(FirstPauseMs, BackoffMs).After(earlier + 1).TotalMilliseconds;
}
