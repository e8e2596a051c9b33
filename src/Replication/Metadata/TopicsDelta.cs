using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Metadata;

/// <summary>The topic changes of a series of records.</summary>
public sealed class TopicsDelta(TopicsImage before)
{
    private readonly Dictionary<Uuid, TopicDelta> _changed = [];
    private readonly Dictionary<Uuid, TopicImage> _deleted = [];
    private readonly Dictionary<string, Uuid> _createdByName = [];
    private readonly HashSet<Uuid> _removed = [];

    /// <summary>Topics that are new or changed, in the order of their first record.</summary>
    public IReadOnlyCollection<TopicDelta> Changed => _changed.Values;

    /// <summary>The deleted topics, in their previous state. A topic created and deleted within the delta is in neither list.</summary>
    public IReadOnlyCollection<TopicImage> Deleted => _deleted.Values;

    /// <summary>Whether a record has deleted a topic, even one that was created within the delta, and no later one has restored it.</summary>
    internal bool HasRemoved(Uuid id) => _removed.Contains(id) && !_changed.ContainsKey(id);

    internal void Replay(TopicRecord record)
    {
        _changed[record.TopicId] = new TopicDelta(record.Name, record.TopicId, null) { LoadedAtMs = record.LoadedAtMs };
        _createdByName[record.Name] = record.TopicId;
    }

    internal void Remove(TopicDelta removed)
    {
        _changed.Remove(removed.Id);
        _removed.Add(removed.Id);
        if (before.TryGet(removed.Id, out TopicImage? topic))
        {
            _deleted[removed.Id] = topic;
        }
    }

    internal void ClearEligibleLeaderReplicas(ClearElrRecord record)
    {
        Uuid[] candidates = record.TopicName.Length == 0 ? [.. _changed.Keys.Union(before.ById.Keys)] : LatestIdsOf(record.TopicName);
        foreach (Uuid id in candidates.Where(Exists))
        {
            ClearEligibleLeaderReplicas(Touch(id));
        }
    }

    private Uuid[] LatestIdsOf(string name)
    {
        if (_createdByName.TryGetValue(name, out Uuid created))
        {
            return [created];
        }
        return before.TryGet(name, out TopicImage? topic) ? [topic.Id] : [];
    }

    // A topic that a restore has created again is both deleted and changed.
    private bool Exists(Uuid id) => _changed.ContainsKey(id) || (before.ById.ContainsKey(id) && !_deleted.ContainsKey(id));

    private static void ClearEligibleLeaderReplicas(TopicDelta topic)
    {
        int partitionCount = topic.PartitionCount;
        for (int i = 0; i < partitionCount; i++)
        {
            if (topic.Partition(i) is { EligibleLeaderReplicas.IsEmpty: false } or { LastKnownElr.IsEmpty: false })
            {
                topic.Replay(new PartitionChangeRecord
                {
                    PartitionId = i,
                    TopicId = topic.Id,
                    EligibleLeaderReplicas = [],
                    LastKnownElr = [],
                });
            }
        }
    }

    /// <summary>Records all differences between the previous image and one loaded from a snapshot.</summary>
    internal void ReplayDifference(TopicsImage after)
    {
        foreach (TopicImage topic in before.ById.Values)
        {
            if (!after.ById.ContainsKey(topic.Id))
            {
                _deleted[topic.Id] = topic;
            }
        }
        foreach (TopicImage topic in after.ById.Values)
        {
            var delta = new TopicDelta(topic.Name, topic.Id, before.ById.GetValueOrDefault(topic.Id)) { LoadedAtMs = topic.LoadedAtMs };
            for (int i = 0; i < topic.Partitions.Length; i++)
            {
                if (!ReferenceEquals(delta.Before?.Partition(i), topic.Partitions[i]))
                {
                    delta.Set(i, topic.Partitions[i]);
                }
            }
            _changed[topic.Id] = delta;
            if (delta.Before is null)
            {
                _createdByName[topic.Name] = topic.Id;
            }
        }
    }

    internal TopicsImage Apply()
    {
        PersistentMap<string, TopicImage>.Builder byName = before.ByName.ToBuilder();
        PersistentMap<Uuid, TopicImage>.Builder byId = before.ById.ToBuilder();
        PersistentMap<string, string>.Builder byUnifiedName = before.ByUnifiedName.ToBuilder();
        int partitionCount = before.PartitionCount;
        // Deletions come first, so that a recreated topic keeps its name.
        foreach (TopicImage topic in _deleted.Values)
        {
            byId.Remove(topic.Id);
            byName.Remove(topic.Name);
            byUnifiedName.Remove(TopicName.UnifyCollisionCharacters(topic.Name));
            partitionCount -= topic.Partitions.Length;
        }
        foreach (TopicDelta delta in _changed.Values)
        {
            TopicImage topic = delta.Apply();
            byId.Set(topic.Id, topic);
            byName.Set(topic.Name, topic);
            if (delta.Before is null && TopicName.HasCollisionCharacters(topic.Name))
            {
                byUnifiedName.Set(TopicName.UnifyCollisionCharacters(topic.Name), topic.Name);
            }
            partitionCount += topic.Partitions.Length - (delta.Before?.Partitions.Length ?? 0);
        }
        return new TopicsImage(byName.ToImmutable(), byId.ToImmutable(), byUnifiedName.ToImmutable(), partitionCount);
    }

    /// <summary>The delta of a topic, which is created on first use.</summary>
    internal TopicDelta Touch(Uuid topicId)
    {
        if (_changed.TryGetValue(topicId, out TopicDelta? delta))
        {
            return delta;
        }
        if (_deleted.ContainsKey(topicId) || !before.TryGet(topicId, out TopicImage? topic))
        {
            throw new MetadataException($"A record refers to topic {topicId}, which does not exist.");
        }
        return _changed[topicId] = new TopicDelta(topic.Name, topicId, topic);
    }
}
