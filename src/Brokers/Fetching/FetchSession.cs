using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Fetching;

/// <summary>
/// The state that a client and this broker keep between Fetches (KIP-227), so that requests and responses contain only changed
/// partitions. Callers must lock the session.
/// </summary>
internal sealed class FetchSession
{
    private readonly LinkedList<FetchSessionPartition> _order = [];
    private readonly Dictionary<FetchKey, LinkedListNode<FetchSessionPartition>> _partitions = [];

    public FetchSession(int id, bool usesTopicIds, long createdAt, object? grant = null)
    {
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

    /// <summary>The epoch that the next request must have.</summary>
    public int Epoch { get; set; }

    /// <summary>When the session was created, as a timestamp of the time provider.</summary>
    public long CreatedAt { get; }

    /// <summary>When the session was last used. Guarded by the cache.</summary>
    public long LastUsedAt { get; set; }

    /// <summary>How many partitions the session has.</summary>
    public int Count => _partitions.Count;

    /// <summary>
    /// The partitions in read order. A partition that returned records moves to the end, so that the response's size limit does not starve the others.
    /// </summary>
    public IEnumerable<FetchTarget> Targets => _order.Select(partition => partition.Target);

    /// <summary>Adds a partition, or updates the target of an existing one.</summary>
    public FetchSessionPartition Set(FetchTarget target)
    {
        if (_partitions.TryGetValue(target.Key, out LinkedListNode<FetchSessionPartition>? node))
        {
            node.Value.Target = target;
            return node.Value;
        }

        var partition = new FetchSessionPartition(target);
        _partitions.Add(target.Key, _order.AddLast(partition));
        return partition;
    }

    /// <summary>Removes a partition, if present.</summary>
    public void Forget(FetchKey key)
    {
        if (_partitions.Remove(key, out LinkedListNode<FetchSessionPartition>? node))
        {
            _order.Remove(node);
        }
    }

    /// <summary>Records a partition's result, and returns whether the response must include it. A partition that was removed meanwhile is left out.</summary>
    public bool ShouldInclude(FetchKey key, FetchResponse.PartitionData data)
    {
        if (!_partitions.TryGetValue(key, out LinkedListNode<FetchSessionPartition>? node))
        {
            return false;
        }

        if (data.Records.Size > 0)
        {
            _order.Remove(node);
            _order.AddLast(node);
        }

        return node.Value.Remember(data);
    }
}

/// <summary>One partition of a session.</summary>
internal sealed class FetchSessionPartition
{
    private long _highWatermark = -1;
    private long _logStartOffset = -1;

    public FetchSessionPartition(FetchTarget target) => Target = target;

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
