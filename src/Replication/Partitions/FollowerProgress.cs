namespace Compat.Replication.Partitions;

/// <summary>A fetch of a follower: it has everything before its offset.</summary>
/// <param name="ReplicaId">The follower.</param>
/// <param name="ReplicaEpoch">Its broker epoch (KIP-903), -1 if it named none.</param>
/// <param name="FetchOffset">The offset it fetches from.</param>
/// <param name="LogStartOffset">Where its log starts, -1 if it did not say.</param>
/// <param name="TimeMs">When the fetch arrived, ms of the monotonic clock.</param>
/// <param name="HasRecords">Whether it is answered with records.</param>
/// <param name="ConnectionId">The connection it came over.</param>
public readonly record struct FollowerFetch(
    int ReplicaId, long ReplicaEpoch, long FetchOffset, long LogStartOffset, long TimeMs, bool HasRecords = false, long ConnectionId = 0);

/// <summary>How far a follower is, as its leader knows from its fetches. Guarded by its leader's lock.</summary>
/// <remarks>A new follower that is in sync counts as caught up, so that it has time to fetch before it is removed.</remarks>
internal sealed class FollowerProgress(int brokerId, bool isInSync, long knownSinceMs)
{
    private const long Unknown = -1;
    private const long Never = long.MinValue / 2;

    /// <summary>
    /// After how many answers with the same records a follower is taken for one that cannot store them. One or two get lost with their connections;
    /// a full device has the follower ask five times within a third of a second.
    /// </summary>
    private const int AnswersInVain = 5;

    private long _lastFetchLeaderEndOffset = Unknown;
    private long _lastFetchTimeMs = Never;
    private long _lastConnectionId;
    private int _answersInVain;

    public int BrokerId { get; } = brokerId;

    /// <summary>The end of its log, -1 while not known.</summary>
    public long LogEndOffset { get; private set; } = Unknown;

    /// <summary>The start of its log, -1 while not known.</summary>
    public long LogStartOffset { get; private set; } = Unknown;

    /// <summary>The broker epoch that it fetched with, -1 while not known.</summary>
    public long BrokerEpoch { get; private set; } = Unknown;

    /// <summary>
    /// Until when it has followed this leader at least, ms of the monotonic clock: until the fetch before its last, whose answer it had when it fetched
    /// again over the same connection, or until the leader's epoch began. The last fetch itself proves less: it may have been under way since before a
    /// pause or a cut, and so may be one of each connection that the follower has opened since.
    /// </summary>
    public long FollowedUntilMs { get; private set; } = Never;

    /// <summary>The last time at which it had everything that the leader had, ms of the monotonic clock.</summary>
    public long LastCaughtUpMs { get; private set; } = isInSync ? knownSinceMs : Never;

    /// <summary>Whether it does not get on although it is sent records: its device has no room, or answers do not arrive.</summary>
    public bool IsStuck => _answersInVain >= AnswersInVain;

    /// <summary>
    /// Notes a fetch. The follower had caught up when it asks for what is after the leader's end now, or for what was
    /// after it at the fetch before: then it had at that time.
    /// </summary>
    public void OnFetch(in FollowerFetch fetch, long leaderEndOffset)
    {
        if (BrokerEpoch != Unknown && fetch.ReplicaEpoch != BrokerEpoch)
        {
            // Another process. The one before may have fetched to the end after it had left the ISR to stop.
            ResetCaughtUp();
        }
        if (fetch.FetchOffset >= leaderEndOffset)
        {
            LastCaughtUpMs = Math.Max(LastCaughtUpMs, fetch.TimeMs);
        }
        else if (fetch.FetchOffset >= _lastFetchLeaderEndOffset)
        {
            LastCaughtUpMs = Math.Max(LastCaughtUpMs, _lastFetchTimeMs);
        }
        _answersInVain = fetch.FetchOffset != LogEndOffset ? 0 : _answersInVain;
        _answersInVain += fetch.HasRecords ? 1 : 0;
        LogEndOffset = fetch.FetchOffset;
        LogStartOffset = fetch.LogStartOffset;
        BrokerEpoch = fetch.ReplicaEpoch;
        _lastFetchLeaderEndOffset = leaderEndOffset;
        FollowedUntilMs = Math.Max(knownSinceMs, fetch.ConnectionId == _lastConnectionId ? _lastFetchTimeMs : FollowedUntilMs);
        _lastConnectionId = fetch.ConnectionId;
        _lastFetchTimeMs = fetch.TimeMs;
    }

    /// <summary>
    /// Forgets that the follower was caught up, until it is again: it was fenced and left the ISR, or restarted. It may lack many records by now, and
    /// producers would wait until it has them.
    /// </summary>
    public void ResetCaughtUp() => (LastCaughtUpMs, _lastFetchTimeMs) = (Never, Never);

    /// <summary>Whether it has everything, or had it not long ago and gets on.</summary>
    public bool IsCaughtUp(long leaderEndOffset, long nowMs, long maxLagMs) =>
        LogEndOffset == leaderEndOffset || (nowMs - LastCaughtUpMs <= maxLagMs && !IsStuck);
}
