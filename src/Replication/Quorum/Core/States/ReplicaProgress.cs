namespace Compat.Replication.Quorum.Core;

/// <summary>A replica's progress, as the leader knows it.</summary>
internal sealed class ReplicaProgress(ReplicaKey key)
{
    private long _leaderEndAtLastFetch = -1;
    private long? _lastLogFetchMs;

    public ReplicaKey Key { get; } = key;

    /// <summary>The end of its log, all of it on its disk if it votes; -1 if unknown.</summary>
    public long EndOffset { get; set; } = -1;

    /// <summary>When it last fetched, by <see cref="Moment.ElapsedMs"/>; null if never in this epoch.</summary>
    public long? LastFetchMs { get; private set; }

    /// <summary>The time until which it has certainly followed this leader. That is its previous fetch, because the last may have been in flight during a pause.</summary>
    public long? FollowedUntilMs { get; private set; }

    /// <summary>When it last fetched, Unix milliseconds; -1 if never.</summary>
    public long LastFetchUnixMs { get; private set; } = -1;

    /// <summary>When it was last caught up, by <see cref="Moment.ElapsedMs"/>; null if never in this epoch.</summary>
    public long? LastCaughtUpMs { get; private set; }

    /// <summary>When it was last caught up, in Unix milliseconds; -1 if never.</summary>
    public long LastCaughtUpUnixMs { get; private set; } = -1;

    /// <summary>Notes a fetch. A replica that fetches from where the leader's log ended at its previous fetch was caught up then.</summary>
    public void OnFetch(long offset, long leaderEndOffset, Moment now)
    {
        if (offset >= leaderEndOffset)
        {
            LastCaughtUpUnixMs = Math.Max(now.UnixMs, LastCaughtUpUnixMs);
            LastCaughtUpMs = now.ElapsedMs;
        }
        else if (_leaderEndAtLastFetch >= 0 && offset >= _leaderEndAtLastFetch)
        {
            LastCaughtUpUnixMs = Math.Max(LastFetchUnixMs, LastCaughtUpUnixMs);
            LastCaughtUpMs = LastFetchMs;
        }
        EndOffset = offset;
        (FollowedUntilMs, _lastLogFetchMs) = (_lastLogFetchMs, now.ElapsedMs);
        LastFetchUnixMs = Math.Max(now.UnixMs, LastFetchUnixMs);
        LastFetchMs = now.ElapsedMs;
        _leaderEndAtLastFetch = leaderEndOffset;
    }

    /// <summary>Records other contact, such as a snapshot fetch.</summary>
    public void OnHeard(Moment now) => LastFetchMs = now.ElapsedMs;
}
