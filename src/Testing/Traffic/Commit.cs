using Compat.Client.Consuming;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Testing.Traffic;

/// <summary>A committed offset, or a share consumer's final acknowledgement of the one record before <paramref name="Offset"/>.</summary>
internal sealed record Commit(string Group, TopicPartition Partition, long Offset, Acknowledgement? Share = null)
{
    // More than a share partition ever has in flight.
    private const int MaxAcknowledged = 10_000;

    /// <summary>The commits that a request contains.</summary>
    public static IEnumerable<Commit> In(IRequest request, TopicNames names) => request switch
    {
        OffsetCommitRequest commit =>
            from topic in commit.Topics
            from part in topic.Partitions
            select new Commit(commit.GroupId, new(names.Of(topic.Name, topic.TopicId), part.PartitionIndex), part.CommittedOffset),
        TxnOffsetCommitRequest commit =>
            from topic in commit.Topics
            from part in topic.Partitions
            select new Commit(commit.GroupId, new(names.Of(topic.Name, topic.TopicId), part.PartitionIndex), part.CommittedOffset),
        ShareFetchRequest fetch =>
            from topic in fetch.Topics
            from part in topic.Partitions
            from batch in part.AcknowledgementBatches
            let partition = new TopicPartition(names.Of(topic.TopicId), part.PartitionIndex)
            from each in Acknowledged(fetch.GroupId, partition, batch.FirstOffset, batch.LastOffset, batch.AcknowledgeTypes)
            select each,
        ShareAcknowledgeRequest acknowledge =>
            from topic in acknowledge.Topics
            from part in topic.Partitions
            from batch in part.AcknowledgementBatches
            let partition = new TopicPartition(names.Of(topic.TopicId), part.PartitionIndex)
            from each in Acknowledged(acknowledge.GroupId, partition, batch.FirstOffset, batch.LastOffset, batch.AcknowledgeTypes)
            select each,
        _ => [],
    };

    private static IEnumerable<Commit> Acknowledged(string? group, TopicPartition partition, long first, long last, List<sbyte> types)
    {
        for (int index = 0; index <= Math.Min(last - first, MaxAcknowledged); index++)
        {
            var type = (Acknowledgement)types.ElementAtOrDefault(types.Count == 1 ? 0 : index);
            if (type is Acknowledgement.Accept or Acknowledgement.Reject)
            {
                yield return new Commit(group ?? "", partition, first + index + 1, type);
            }
        }
    }
}
