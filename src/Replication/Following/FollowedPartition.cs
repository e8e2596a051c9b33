using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Following;

/// <summary>The key that matches a response to its partition.</summary>
internal readonly record struct FollowedKey(Uuid TopicId, int Partition);

/// <summary>
/// A fetcher's state for one partition in one leader epoch: the last fetch position, and whether it may be fetched now. The fetch
/// offset is the log end offset, which only the fetcher moves. Guarded by the fetcher's lock.
/// </summary>
internal sealed class FollowedPartition(Partition partition, int leaderEpoch)
{
    /// <summary>
    /// After this many consecutive responses that leave a partition behind, it moves to a catch-up fetcher. A partition that has
    /// missed little, or has a burst of writes, catches up within a few.
    /// </summary>
    private const int MaxResponsesBehind = 10;

    private FetchPosition _sent;

    // Consecutive responses that left the partition below the leader's high watermark.
    private int _responsesBehind;

    public Partition Partition { get; } = partition;

    /// <summary>The leader epoch of the fetches.</summary>
    public int LeaderEpoch { get; } = leaderEpoch;

    public FollowedKey Key => new(Partition.TopicId, Partition.TopicPartition.Partition);

    /// <summary>Whether the leader knows the partition as part of the session.</summary>
    public bool IsInSession { get; set; }

    /// <summary>After an error: when it may be fetched again, ms of the monotonic clock.</summary>
    public long? ReadyAtMs { get; set; }

    /// <summary>The leader's last reported high watermark; -1 before the first response.</summary>
    public long LeaderHighWatermark { get; private set; } = -1;

    /// <summary>The number of errors since the last successful fetch.</summary>
    public int Failures { get; set; }

    /// <summary>The last error that was logged since the last successful fetch.</summary>
    public ErrorCode LoggedError { get; set; }

    /// <summary>Whether the leader rejected the fetch offset, so that the leader's offsets must be looked up first.</summary>
    public bool IsOutOfRange { get; set; }

    /// <summary>The flush or truncation that must finish before the next fetch; null for none.</summary>
    public Task<ErrorCode>? DiskWork { get; set; }

    /// <summary>Whether it can be fetched now.</summary>
    public bool IsReady => ReadyAtMs is null && !IsOutOfRange && DiskWork is null;

    /// <summary>Whether a response to the last fetch still matches the log end offset.</summary>
    public bool IsAwaiting => IsInSession && IsReady && _sent.Offset == Partition.Log.LogEndOffset;

    /// <summary>Whether the next request must include the partition.</summary>
    public bool HasMoved => !IsInSession || !IsAtSentPosition;

    /// <summary>Whether the log is unchanged since the last fetch was sent.</summary>
    public bool IsAtSentPosition => _sent == Position;

    // The leader takes the start offset of a fetch as a confirmation, so it is the stored one.
    private FetchPosition Position => new(Partition.Log.LogEndOffset, Partition.Log.LatestEpoch, Partition.Log.StoredStart.Offset);

    /// <summary>Whether it still belongs to a fetcher of this pace, judging by the responses.</summary>
    public bool Keeps(FollowerPace pace) => pace == FollowerPace.InStep ? _responsesBehind < MaxResponsesBehind : _responsesBehind > 0;

    /// <summary>Records the leader's high watermark after a response has been appended.</summary>
    public void OnFetched(long leaderHighWatermark, FetchOutcome outcome)
    {
        long end = Partition.Log.LogEndOffset;
        outcome.Copied += end - _sent.Offset;
        outcome.Committed += LeaderHighWatermark < 0 ? 0 : leaderHighWatermark - LeaderHighWatermark;
        LeaderHighWatermark = leaderHighWatermark;
        _responsesBehind = end < leaderHighWatermark ? _responsesBehind + 1 : 0;
    }

    /// <summary>Builds the partition's entry of the next request.</summary>
    public FetchRequest.FetchPartition Ask(int maxBytes)
    {
        _sent = Position;
        IsInSession = true;
        return new FetchRequest.FetchPartition
        {
            Partition = Partition.TopicPartition.Partition,
            CurrentLeaderEpoch = LeaderEpoch,
            FetchOffset = _sent.Offset,
            LastFetchedEpoch = _sent.LastEpoch,
            LogStartOffset = _sent.LogStartOffset,
            PartitionMaxBytes = maxBytes,
        };
    }

    private readonly record struct FetchPosition(long Offset, int LastEpoch, long LogStartOffset);
}
