using Compat.Coordination.Logs;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Offsets;

/// <summary>OffsetFetch. A partition without an offset, or of an unknown group, gets offset -1 and no error.</summary>
internal sealed partial class CommittedOffsets
{
    private const long NoOffset = -1;
    private const int NoLeaderEpoch = -1;

    /// <summary>The offsets a request asks for.</summary>
    /// <param name="request">The group and its partitions; all when the topics are null.</param>
    /// <param name="requireStable">Whether an offset that an open transaction may replace is an error (KIP-447).</param>
    /// <param name="isKnown">Whether the group exists.</param>
    /// <param name="epochEnds">Where the leader epochs of the offsets end; null if they were not checked.</param>
    public OffsetFetchResponse.OffsetFetchResponseGroup Fetch(
        OffsetFetchRequest.OffsetFetchRequestGroup request, bool requireStable, bool isKnown, Dictionary<PartitionEpoch, long>? epochEnds)
    {
        var response = new OffsetFetchResponse.OffsetFetchResponseGroup { GroupId = request.GroupId };
        foreach (OffsetFetchRequest.OffsetFetchRequestTopics topic in request.Topics ?? (isKnown ? TopicsOf(request.GroupId) : []))
        {
            var answer = new OffsetFetchResponse.OffsetFetchResponseTopics { Name = topic.Name, TopicId = topic.TopicId };
            response.Topics.Add(answer);
            foreach (int partition in topic.PartitionIndexes)
            {
                var key = new OffsetKey(request.GroupId, topic.Name, partition);
                CommittedOffset? offset = isKnown ? Correct(key, _offsets.Find(key), epochEnds) : null;
                answer.Partitions.Add(Answer(partition, IsOf(offset, topic.TopicId) ? offset : null, requireStable && isKnown && _transactions.Contains(key)));
            }
        }

        return response;
    }

    private IEnumerable<OffsetFetchRequest.OffsetFetchRequestTopics> TopicsOf(string groupId) => _offsets.OfGroup(groupId)
        .GroupBy(entry => entry.Key.Topic, entry => entry.Key.Partition)
        .Select(topic => new OffsetFetchRequest.OffsetFetchRequestTopics { Name = topic.Key, PartitionIndexes = [.. topic] });

    /// <summary>Whether an offset belongs to the requested topic, and not to a deleted topic with the same name.</summary>
    private static bool IsOf(CommittedOffset? offset, Uuid topicId) =>
        offset is not null && (offset.TopicId == Uuid.Zero || topicId == Uuid.Zero || offset.TopicId == topicId);

    private static OffsetFetchResponse.OffsetFetchResponsePartitions Answer(int partition, CommittedOffset? offset, bool isUnstable)
    {
        CommittedOffset? shown = isUnstable ? null : offset;
        return new OffsetFetchResponse.OffsetFetchResponsePartitions
        {
            PartitionIndex = partition,
            CommittedOffset = shown?.Offset ?? NoOffset,
            CommittedLeaderEpoch = shown?.LeaderEpoch ?? NoLeaderEpoch,
            Metadata = shown?.Metadata ?? "",
            ErrorCode = isUnstable ? ErrorCode.UnstableOffsetCommit : ErrorCode.None,
        };
    }
}
