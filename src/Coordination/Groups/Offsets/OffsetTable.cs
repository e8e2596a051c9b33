using System.Runtime.InteropServices;
using Compat.Coordination.Runtime;

namespace Compat.Coordination.Groups.Offsets;

/// <summary>Identifies a committed offset.</summary>
internal readonly record struct OffsetKey(string Group, string Topic, int Partition);

/// <summary>Offsets by group, topic and partition.</summary>
internal sealed class OffsetTable
{
    private readonly Dictionary<string, Dictionary<string, Dictionary<int, CommittedOffset>>> _groups = [];
    private readonly SetIndex<string, string> _groupsByTopic = new();

    /// <summary>The offsets of all groups.</summary>
    public IEnumerable<(OffsetKey Key, CommittedOffset Offset)> All => _groups.Keys.SelectMany(OfGroup);

    /// <summary>The offsets of a group, topic by topic.</summary>
    public IEnumerable<(OffsetKey Key, CommittedOffset Offset)> OfGroup(string groupId) =>
        _groups.GetValueOrDefault(groupId)?.Keys.SelectMany(topic => Of(groupId, topic)) ?? [];

    /// <summary>The offsets of all groups for a topic.</summary>
    public IEnumerable<(OffsetKey Key, CommittedOffset Offset)> OfTopic(string topic) => _groupsByTopic.Of(topic).SelectMany(groupId => Of(groupId, topic));

    /// <summary>The offset of a partition, or null.</summary>
    public CommittedOffset? Find(OffsetKey key) => _groups.GetValueOrDefault(key.Group)?.GetValueOrDefault(key.Topic)?.GetValueOrDefault(key.Partition);

    /// <summary>Sets the offset of a partition.</summary>
    public void Set(OffsetKey key, CommittedOffset offset)
    {
        Dictionary<int, CommittedOffset> partitions = _groups.GetOrAdd(key.Group).GetOrAdd(key.Topic);
        if (partitions.Count == 0)
        {
            _groupsByTopic.Add(key.Topic, key.Group);
        }

        ref CommittedOffset? stored = ref CollectionsMarshal.GetValueRefOrAddDefault(partitions, key.Partition, out _);
        if (stored is not null)
        {
            offset.Follow(stored);
        }

        stored = offset;
    }

    /// <summary>Removes the offset of a partition, if there is one.</summary>
    public void Remove(OffsetKey key)
    {
        if (!_groups.TryGetValue(key.Group, out var topics) || !topics.RemoveNested(key.Topic, key.Partition))
        {
            return;
        }

        if (!topics.ContainsKey(key.Topic))
        {
            _groupsByTopic.Remove(key.Topic, key.Group);
        }

        if (topics.Count == 0)
        {
            _groups.Remove(key.Group);
        }
    }

    private IEnumerable<(OffsetKey Key, CommittedOffset Offset)> Of(string groupId, string topic) =>
        _groups[groupId].GetValueOrDefault(topic)?.Select(entry => (new OffsetKey(groupId, topic, entry.Key), entry.Value)) ?? [];
}
