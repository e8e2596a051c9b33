using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using PartitionResult = Compat.Wire.Messages.OffsetCommitResponse.OffsetCommitResponsePartition;

namespace Compat.Brokers.Handlers;

/// <summary>Rejects the unknown topics and partitions of an offset commit before it reaches the coordinator.</summary>
internal static class CommittedTopics
{
    /// <summary>Fails the partitions that do not exist and removes them from the request. Returns the results that the caller must fill in.</summary>
    public static List<PartitionResult> Sort(OffsetCommitRequest request, OffsetCommitResponse response, TopicsImage topics, bool byId)
    {
        var pending = new List<PartitionResult>();
        foreach (OffsetCommitRequest.OffsetCommitRequestTopic topic in request.Topics)
        {
            bool exists = byId ? topics.TryGet(topic.TopicId, out TopicImage? found) : topics.TryGet(topic.Name, out found);
            (topic.Name, topic.TopicId) = (found?.Name ?? topic.Name, found?.Id ?? topic.TopicId);
            response.AddError(topic, byId && !exists ? ErrorCode.UnknownTopicId : ErrorCode.UnknownTopicOrPartition);
            foreach (PartitionResult partition in response.Topics[^1].Partitions)
            {
                if (found?.Partition(partition.PartitionIndex) is not null)
                {
                    pending.Add(partition);
                }
            }

            topic.Partitions.RemoveAll(partition => found?.Partition(partition.PartitionIndex) is null);
        }

        return pending;
    }

    /// <summary>Copies the coordinator's results, which are in the order of the request.</summary>
    public static void Fill(List<PartitionResult> pending, OffsetCommitResponse committed)
    {
        int next = 0;
        foreach (OffsetCommitResponse.OffsetCommitResponseTopic topic in committed.Topics)
        {
            foreach (PartitionResult partition in topic.Partitions)
            {
                pending[next++].ErrorCode = partition.ErrorCode;
            }
        }
    }
}
