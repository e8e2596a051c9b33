using Compat.Coordination.Shares;
using Compat.Coordination.Shares.Delivery;
using Compat.Wire;

namespace Compat.Brokers.Sharing;

/// <summary>Share partitions by group and by topic partition, so that a leader change or a leaving member visits only its own. Thread-safe.</summary>
internal sealed class SharePartitionTable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<SharePartitionId, SharePartition> _byId = [];
    private readonly Dictionary<string, HashSet<SharePartition>> _byGroup = [];
    private readonly Dictionary<(Uuid TopicId, int Partition), HashSet<SharePartition>> _byPartition = [];

    public SharePartition? Find(SharePartitionId id)
    {
        lock (_lock)
        {
            return _byId.GetValueOrDefault(id);
        }
    }

    public SharePartition[] All()
    {
        lock (_lock)
        {
            return [.. _byId.Values];
        }
    }

    public SharePartition[] OfGroup(string groupId) => Copy(_byGroup, groupId);

    public SharePartition[] OfPartition(Uuid topicId, int partition) => Copy(_byPartition, (topicId, partition));

    /// <summary>False if another share partition has the id.</summary>
    public bool TryAdd(SharePartition partition)
    {
        SharePartitionId id = partition.Id;
        lock (_lock)
        {
            if (!_byId.TryAdd(id, partition))
            {
                return false;
            }

            Add(_byGroup, id.GroupId, partition);
            Add(_byPartition, (id.TopicId, id.Partition), partition);
            return true;
        }
    }

    /// <summary>Removes a share partition, but not a successor with the same id.</summary>
    public void Remove(SharePartition partition)
    {
        SharePartitionId id = partition.Id;
        lock (_lock)
        {
            if (_byId.GetValueOrDefault(id) == partition)
            {
                _byId.Remove(id);
                Remove(_byGroup, id.GroupId, partition);
                Remove(_byPartition, (id.TopicId, id.Partition), partition);
            }
        }
    }

    private static void Add<TKey>(Dictionary<TKey, HashSet<SharePartition>> index, TKey key, SharePartition partition)
        where TKey : notnull => (index.GetValueOrDefault(key) ?? (index[key] = [])).Add(partition);

    private static void Remove<TKey>(Dictionary<TKey, HashSet<SharePartition>> index, TKey key, SharePartition partition)
        where TKey : notnull
    {
        if (index[key].Remove(partition) && index[key].Count == 0)
        {
            index.Remove(key);
        }
    }

    private SharePartition[] Copy<TKey>(Dictionary<TKey, HashSet<SharePartition>> index, TKey key)
        where TKey : notnull
    {
        lock (_lock)
        {
            return index.TryGetValue(key, out HashSet<SharePartition>? partitions) ? [.. partitions] : [];
        }
    }
}
