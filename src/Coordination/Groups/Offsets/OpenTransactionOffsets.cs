using Compat.Coordination.Runtime;

namespace Compat.Coordination.Groups.Offsets;

/// <summary>The offsets of open transactions, indexed by partition, producer id, group and topic.</summary>
internal sealed class OpenTransactionOffsets
{
    private readonly Dictionary<OffsetKey, Dictionary<long, CommittedOffset>> _offsets = [];
    private readonly Dictionary<long, HashSet<OffsetKey>> _keys = [];
    private readonly SetIndex<string, OffsetKey> _byGroup = new();
    private readonly SetIndex<string, OffsetKey> _byTopic = new();

    /// <summary>The offsets of all open transactions.</summary>
    public IEnumerable<(OffsetKey Key, CommittedOffset Offset)> All => _offsets.SelectMany(entry => entry.Value.Values.Select(offset => (entry.Key, offset)));

    /// <summary>Adds an offset to a producer's transaction.</summary>
    public void Add(long producerId, OffsetKey key, CommittedOffset offset)
    {
        _offsets.GetOrAdd(key)[producerId] = offset;
        _keys.GetOrAdd(producerId).Add(key);
        _byGroup.Add(key.Group, key);
        _byTopic.Add(key.Topic, key);
    }

    /// <summary>Whether an open transaction has an offset for the partition.</summary>
    public bool Contains(OffsetKey key) => _offsets.ContainsKey(key);

    /// <summary>The offsets that open transactions have for a partition.</summary>
    public IEnumerable<CommittedOffset> Of(OffsetKey key) => _offsets.GetValueOrDefault(key)?.Values.AsEnumerable() ?? [];

    /// <summary>The partitions of a group that have offsets in open transactions.</summary>
    public IEnumerable<OffsetKey> KeysOf(string groupId) => _byGroup.Of(groupId);

    /// <summary>The offsets that open transactions have for a topic.</summary>
    public IEnumerable<(OffsetKey Key, CommittedOffset Offset)> OfTopic(string topic) => _byTopic.Of(topic).SelectMany(key => Of(key).Select(offset => (key, offset)));

    /// <summary>Removes the offsets of a partition from all transactions.</summary>
    public void Remove(OffsetKey key)
    {
        _offsets.Remove(key);
        _byGroup.Remove(key.Group, key);
        _byTopic.Remove(key.Topic, key);
    }

    /// <summary>Removes and returns the offsets of a producer's transaction.</summary>
    public List<(OffsetKey Key, CommittedOffset Offset)> Take(long producerId)
    {
        List<(OffsetKey, CommittedOffset)> taken = [];
        foreach (OffsetKey key in _keys.Remove(producerId, out HashSet<OffsetKey>? keys) ? keys : [])
        {
            // A tombstone may have removed it.
            if (!_offsets.TryGetValue(key, out Dictionary<long, CommittedOffset>? byProducer) || !byProducer.Remove(producerId, out CommittedOffset? offset))
            {
                continue;
            }

            taken.Add((key, offset));
            if (byProducer.Count == 0)
            {
                Remove(key);
            }
        }

        return taken;
    }
}
