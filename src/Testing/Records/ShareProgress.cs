using Compat.Brokers.Sharing;
using Compat.Coordination.Shares.Delivery;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Testing.Records;

/// <summary>A share group's counterpart of committed offsets. It asks the leaders, because a stored start offset is one write behind.</summary>
internal static class ShareProgress
{
    /// <summary>The first unfinished offsets in a topic; null while one cannot be read.</summary>
    public static async Task<Dictionary<TopicPartition, long>?> FindAsync(TestKafka kafka, string group, TopicImage topic)
    {
        Dictionary<TopicPartition, long> offsets = [];
        for (int index = 0; index < topic.Partitions.Length; index++)
        {
            if (kafka.LeaderReplicaOf(topic, index) is not { } leader || kafka.Broker(topic.Partitions[index].Leader).Awake is not { } broker)
            {
                return null;
            }

            SharePartitions shares = broker.Parts.Sharing.Partitions;
            if (await shares.FindDeliveryAsync(group, leader, long.MaxValue) is not { StartOffset: var start }
                || await shares.FindDeliveryAsync(group, leader, start - 1) is not { } last)
            {
                return null;
            }

            // By default a group starts at the end, which is no progress.
            if (start > 0 && last.Outcome != DeliveryOutcome.Skipped)
            {
                offsets[leader.TopicPartition] = start;
            }
        }

        return offsets;
    }
}
