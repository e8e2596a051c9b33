using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Runtime;
using Compat.Log;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Offsets;

/// <summary>Removal of offsets: by request, with their group, with their topic, or by expiry.</summary>
internal sealed partial class CommittedOffsets
{
    /// <summary>Deletes offsets of topics that the group is not subscribed to.</summary>
    public OffsetDeleteResponse Delete(OffsetDeleteRequest request, Group group, Turn turn)
    {
        var response = new OffsetDeleteResponse();
        foreach (OffsetDeleteRequest.OffsetDeleteRequestTopic topic in request.Topics)
        {
            var answer = new OffsetDeleteResponse.OffsetDeleteResponseTopic { Name = topic.Name };
            response.Topics.Add(answer);
            bool isSubscribed = group.IsSubscribedTo(topic.Name);
            foreach (OffsetDeleteRequest.OffsetDeleteRequestPartition partition in topic.Partitions)
            {
                answer.Partitions.Add(new()
                {
                    PartitionIndex = partition.PartitionIndex,
                    ErrorCode = isSubscribed ? ErrorCode.GroupSubscribedToTopic : ErrorCode.None,
                });
                var key = new OffsetKey(request.GroupId, topic.Name, partition.PartitionIndex);
                if (!isSubscribed && (_offsets.Find(key) is not null || _transactions.Contains(key)))
                {
                    metrics.CountDeletions(Remove([key], turn));
                }
            }
        }

        return response;
    }

    /// <summary>Deletes all offsets of a group, those of open transactions too.</summary>
    public void DeleteAll(string groupId, Turn turn) => metrics.CountDeletions(Remove(KeysOf(groupId), turn));

    /// <summary>Deletes the offsets of a group that have expired.</summary>
    /// <returns>True when the group has no offset left.</returns>
    public bool Expire(Group owner, long retentionStartMs, Turn turn)
    {
        RetentionTime now = turn.RetentionNow;
        IEnumerable<OffsetKey> expired =
            from entry in _offsets.OfGroup(owner.GroupId)
            where entry.Offset.HasExpired(retentionStartMs, retentionMs, now) && !_transactions.Contains(entry.Key)
            group entry.Key by entry.Key.Topic into topic
            where !owner.IsSubscribedTo(topic.Key)
            from key in topic
            select key;
        metrics.CountExpirations(Remove(expired, turn));
        return !_offsets.OfGroup(owner.GroupId).Any() && !_transactions.KeysOf(owner.GroupId).Any();
    }

    /// <summary>The topics that offsets were committed for.</summary>
    public CommittedTopic[] Topics() => [.. _offsets.All.Concat(_transactions.All).Select(entry => new CommittedTopic(entry.Key.Topic, entry.Offset.TopicId)).Distinct()];

    /// <summary>Deletes the offsets of topics that were deleted.</summary>
    public void DeleteTopics(IEnumerable<CommittedTopic> deleted, Turn turn)
    {
        IEnumerable<OffsetKey> keys =
            from topic in deleted
            from entry in _offsets.OfTopic(topic.Name).Concat(_transactions.OfTopic(topic.Name))
            where entry.Offset.TopicId == topic.TopicId
            select entry.Key;
        metrics.CountDeletions(Remove(keys, turn));
    }

    /// <summary>Appends a tombstone for each offset, and returns their number.</summary>
    private static int Remove(IEnumerable<OffsetKey> keys, Turn turn)
    {
        // Copied, because each tombstone changes the tables.
        OffsetKey[] distinct = [.. keys.Distinct()];
        foreach (OffsetKey key in distinct)
        {
            turn.Append(GroupRecords.OffsetTombstone(key.Group, key.Topic, key.Partition));
        }

        return distinct.Length;
    }

    private IEnumerable<OffsetKey> KeysOf(string groupId) => _transactions.KeysOf(groupId).Concat(_offsets.OfGroup(groupId).Select(entry => entry.Key));
}
