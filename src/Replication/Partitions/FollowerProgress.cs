namespace Compat.Replication.Partitions;

/// <summary>A follower's fetch, which confirms that it has all records below the fetch offset.</summary>
/// <param name="ReplicaId">The follower.</param>
/// <param name="ReplicaEpoch">Its broker epoch (KIP-903), -1 if it named none.</param>
/// <param name="FetchOffset">The offset it fetches from.</param>
/// <param name="LogStartOffset">Its log start offset; -1 if the request has none.</param>
/// <param name="TimeMs">When the fetch arrived, ms of the monotonic clock.</param>
/// <param name="HasRecords">Whether it is answered with records.</param>
/// <param name="ConnectionId">The connection it came over.</param>
/// <param name="Skipped">Counts the later fetches of its session that repeat it without a read; null if there will be none.</param>
public readonly record struct FollowerFetch(
    int ReplicaId, long ReplicaEpoch, long FetchOffset, long LogStartOffset, long TimeMs, bool HasRecords = false, long ConnectionId = 0,
    SkippedFetches? Skipped = null);

/// <summary>A follower's progress, as its leader knows it from its fetches. Guarded by the leader's lock.</summary>
/// <remarks>A new follower that is in sync counts as caught up, so that it has time to fetch before it is removed.</remarks>
internal sealed class FollowerProgress(int brokerId, bool isInSync, long knownSinceMs, PartitionEnvironment environment)
{
    private const long Unknown = -1;
    private const long Never = long.MinValue / 2;

    /// <summary>
    /// After this many responses with the same records, a follower is considered unable to store them. One or two may be lost
    /// with their connections. A follower with a full disk fetches five times within a third of a second.
    /// </summary>
    private const int MaxRepeatedResponses = 5;

    private long _lastFetchLeaderEndOffset = Unknown;
    private long _lastFetchTimeMs = Never;
    private long _lastConnectionId;
    private int _repeatedResponses;
    private long _followedUntilMs = Never;
    private long _lastCaughtUpMs = isInSync ? knownSinceMs : Never;
    private long _appliedSkips;

    public int BrokerId { get; } = brokerId;

    /// <summary>The end of its log, -1 while not known.</summary>
    public long LogEndOffset { get; private set; } = Unknown;

    /// <summary>The start offset that it has stored, 0 while not known.</summary>
    public long LogStartOffset { get; private set; }

    /// <summary>The broker epoch that it fetched with, -1 while not known.</summary>
    public long BrokerEpoch { get; private set; } = Unknown;

    /// <summary>
    /// The time until which it certainly followed this leader, in milliseconds of the monotonic clock. That is the start of the leader's
    /// epoch, or the time of the previous fetch, because a new fetch on the same connection proves that its response arrived. The latest
    /// fetch proves less: it may have been delayed by a pause or an outage, and so may one fetch on each connection opened since.
    /// </summary>
    public long FollowedUntilMs
    {
        get
        {
            ApplySkippedFetches();
            return _followedUntilMs;
        }
    }

    /// <summary>When it last had all of the leader's records, in milliseconds of the monotonic clock.</summary>
    public long LastCaughtUpMs
    {
        get
        {
            ApplySkippedFetches();
            return _lastCaughtUpMs;
        }
    }

    /// <summary>The fetches that repeat the last recorded one while the partition is idle in the follower's session.</summary>
    public SkippedFetches? Skipped { get; private set; }

    /// <summary>Whether it makes no progress although it is sent records: its disk is full, or the responses are lost.</summary>
    public bool IsStuck => _repeatedResponses >= MaxRepeatedResponses;

    /// <summary>
    /// Records a fetch. The follower is caught up now if it fetches at the leader's log end. If it fetches at the log end of its
    /// previous fetch, it was caught up at that time.
    /// </summary>
    public void OnFetch(in FollowerFetch fetch, long leaderEndOffset)
    {
        ApplySkippedFetches();
        if (Skipped != fetch.Skipped)
        {
            Skipped = fetch.Skipped;
            _appliedSkips = Skipped?.Times.Count ?? 0;
        }
        if (BrokerEpoch != Unknown && fetch.ReplicaEpoch != BrokerEpoch)
        {
            // The follower has restarted. Its previous process may have fetched to the log end after it left the ISR to shut down.
            ResetCaughtUp();
        }
        if (fetch.FetchOffset >= leaderEndOffset)
        {
            _lastCaughtUpMs = Math.Max(_lastCaughtUpMs, fetch.TimeMs);
        }
        else if (fetch.FetchOffset >= _lastFetchLeaderEndOffset)
        {
            _lastCaughtUpMs = Math.Max(_lastCaughtUpMs, _lastFetchTimeMs);
        }
        _repeatedResponses = fetch.FetchOffset != LogEndOffset ? 0 : _repeatedResponses;
        _repeatedResponses += fetch.HasRecords ? 1 : 0;
        LogEndOffset = fetch.FetchOffset;
        LogStartOffset = Math.Max(0, fetch.LogStartOffset);
        BrokerEpoch = fetch.ReplicaEpoch;
        _lastFetchLeaderEndOffset = leaderEndOffset;
        _followedUntilMs = Math.Max(knownSinceMs, fetch.ConnectionId == _lastConnectionId ? _lastFetchTimeMs : _followedUntilMs);
        _lastConnectionId = fetch.ConnectionId;
        _lastFetchTimeMs = fetch.TimeMs;
    }

    /// <summary>
    /// Marks the follower as not caught up, because it was fenced and left the ISR, or restarted. It may lack many records by
    /// now, and producers would have to wait for it.
    /// </summary>
    public void ResetCaughtUp()
    {
        ApplySkippedFetches();
        _lastCaughtUpMs = Never;
        _lastFetchTimeMs = Never;
    }

    /// <summary>Whether it has all records, or had them recently and is making progress.</summary>
    public bool IsCaughtUp(long leaderEndOffset, long nowMs, long maxLagMs) =>
        LogEndOffset == leaderEndOffset || (nowMs - LastCaughtUpMs <= maxLagMs && !IsStuck);

    // A session skips a partition only at the leader's log end, and only on the connection of the last recorded fetch.
    private void ApplySkippedFetches()
    {
        if (Skipped?.Times is not { } skipped || skipped.Count == _appliedSkips)
        {
            return;
        }
        _appliedSkips = skipped.Count;
        _lastFetchTimeMs = environment.MsOf(skipped.LastAt);
        _lastCaughtUpMs = Math.Max(_lastCaughtUpMs, _lastFetchTimeMs);
        _followedUntilMs = Math.Max(_followedUntilMs, environment.MsOf(skipped.PreviousAt));
    }
}
