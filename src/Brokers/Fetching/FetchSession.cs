using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Fetching;

/// <summary>
/// The state that a client and this broker keep between Fetches (KIP-227), so that requests and responses contain only changed
/// partitions. Callers must lock the session.
/// </summary>
internal sealed class FetchSession
{
    private readonly Dictionary<FetchKey, FetchSessionPartition> _partitions = [];
    private FetchConditions _conditions;

    public FetchSession(int id, bool usesTopicIds, long createdAt, object? grant = null)
    {
        Active = new ActivePartitions(this);
        Grant = grant;
        Id = id;
        UsesTopicIds = usesTopicIds;
        CreatedAt = LastUsedAt = createdAt;
        Epoch = FetchEpoch.Next(FetchEpoch.Initial);
    }

    /// <summary>The session id; never 0.</summary>
    public int Id { get; }

    /// <summary>Whether the partitions are named by topic id (KIP-516). This is fixed for the session.</summary>
    public bool UsesTopicIds { get; }

    /// <summary>The authorization with which the client created the session.</summary>
    public object? Grant { get; }

    /// <summary>Whether a follower created the session.</summary>
    public bool IsOfFollower { get; init; }

    /// <summary>The connection of the latest incremental request; 0 before the first.</summary>
    public long ConnectionId => _conditions.ConnectionId;

    /// <summary>The epoch that the next request must have.</summary>
    public int Epoch { get; set; }

    /// <summary>When the session was created, as a timestamp of the time provider.</summary>
    public long CreatedAt { get; }

    /// <summary>When the session was last used. Guarded by the cache.</summary>
    public long LastUsedAt { get; set; }

    /// <summary>How many partitions the session has.</summary>
    public int Count => _partitions.Count;

    /// <summary>The partitions that a fetch has to read.</summary>
    public ActivePartitions Active { get; }

    /// <summary>All partitions in read order, including the idle ones.</summary>
    public IEnumerable<FetchTarget> Targets => _partitions.Values.OrderBy(partition => partition.Order).Select(partition => partition.Target);

    /// <summary>Adds a partition, or updates the target of an existing one.</summary>
    public FetchSessionPartition Set(FetchTarget target)
    {
        if (_partitions.TryGetValue(target.Key, out FetchSessionPartition? partition))
        {
            partition.Target = target;
            partition.Activate();
            return partition;
        }

        partition = new FetchSessionPartition(Active, target);
        Active.Add(partition);
        _partitions.Add(target.Key, partition);
        return partition;
    }

    /// <summary>Finds a partition; null if the session does not have it.</summary>
    public FetchSessionPartition? Find(FetchKey key) => _partitions.GetValueOrDefault(key);

    /// <summary>Removes a partition, if present.</summary>
    public void Forget(FetchKey key)
    {
        if (_partitions.Remove(key, out FetchSessionPartition? partition))
        {
            partition.Remove();
        }
    }

    /// <summary>Starts a request, after its changes were applied.</summary>
    public void BeginRequest(in FetchConditions conditions)
    {
        if (_conditions != conditions)
        {
            foreach (FetchSessionPartition partition in _partitions.Values)
            {
                partition.Reset();
            }

            _conditions = conditions;
        }

        Epoch = FetchEpoch.Next(Epoch);
        Active.BeginRequest(LastUsedAt);
    }

    /// <summary>Replaces a list's content with the active partitions, in read order.</summary>
    public void ListActive(List<FetchTarget> targets)
    {
        List<SessionEntry> active = Active.InOrder();
        targets.Clear();
        targets.Capacity = Math.Max(targets.Capacity, active.Count);
        foreach (SessionEntry entry in active)
        {
            targets.Add(((FetchSessionPartition)entry).Target with { Skipped = entry.Skipped });
        }
    }

    /// <summary>Ends the subscriptions of the idle partitions. It takes the session's lock.</summary>
    public void Close()
    {
        lock (this)
        {
            Active.Close(_partitions.Values);
        }
    }
}

/// <summary>One partition of a session.</summary>
internal sealed class FetchSessionPartition : SessionEntry
{
    private long _highWatermark = -1;
    private long _logStartOffset = -1;

    public FetchSessionPartition(ActivePartitions active, FetchTarget target)
        : base(active) => Target = target;

    /// <summary>
    /// The position to read from. Setting it puts the partition into the next response, because a follower that changed its
    /// leader epoch or paused has dropped the previous response.
    /// </summary>
    public FetchTarget Target
    {
        get;
        set
        {
            _highWatermark = -1;
            field = value;
        }
    }

    /// <summary>Records the result that the client gets; false if nothing has changed.</summary>
    public bool Remember(FetchResponse.PartitionData data)
    {
        bool hasChanged = data.Records.Size > 0
            || _highWatermark != data.HighWatermark
            || _logStartOffset != data.LogStartOffset
            || data.PreferredReadReplica != -1
            || data.ErrorCode != ErrorCode.None
            || data.DivergingEpoch.EndOffset >= 0;
        _logStartOffset = data.LogStartOffset;

        // After an error, the first successful result is sent in any case.
        _highWatermark = data.ErrorCode == ErrorCode.None ? data.HighWatermark : -1;
        return hasChanged;
    }
}

/// <summary>Fetch session epochs. They number a session's requests, and special values create or close a session.</summary>
internal static class FetchEpoch
{
    /// <summary>The epoch of a full request that asks for a new session.</summary>
    public const int Initial = 0;

    /// <summary>The epoch of a full request without a session. It also closes the session that the request names.</summary>
    public const int Final = -1;

    /// <summary>The session id of a request or response without a session.</summary>
    public const int NoSession = 0;

    /// <summary>The epoch after <paramref name="epoch"/>; it wraps to 1.</summary>
    public static int Next(int epoch) => epoch < 0 ? Final : epoch == int.MaxValue ? 1 : epoch + 1;
}
