using Compat.Client.Admin;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Following;

/// <summary>A leader's response to a follower's ListOffsets: the start or end offsets of its logs.</summary>
/// <param name="response">The response; null if there was none.</param>
internal readonly struct LeaderOffsets(ListOffsetsResponse? response)
{
    private readonly Dictionary<(string Topic, int Partition), (ErrorCode, long)> _offsets = response is null
        ? []
        : response.Topics
            .SelectMany(topic => topic.Partitions.Select(partition => (topic.Name, partition)))
            .ToDictionary(each => (each.Name, each.partition.PartitionIndex), each => (each.partition.ErrorCode, each.partition.Offset));

    /// <summary>The request for the offsets of some partitions.</summary>
    public static ListOffsetsRequest Request(IEnumerable<FollowedPartition> partitions, long timestamp, int brokerId) => new()
    {
        ReplicaId = brokerId,
        Topics = OffsetRequests.ListOffsetsTopics(partitions, timestamp, each => each.Partition.TopicPartition, each => each.LeaderEpoch),
    };

    /// <summary>The offset of a partition, or why it is not known.</summary>
    public (ErrorCode ErrorCode, long Offset) Of(FollowedPartition followed)
    {
        TopicPartition partition = followed.Partition.TopicPartition;
        return _offsets.TryGetValue((partition.Topic, partition.Partition), out (ErrorCode, long) found) ? found : (ErrorCode.NetworkException, -1);
    }
}
