using Compat.Brokers.Fetching;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Testing.Cluster;

/// <summary>
/// Frees the memory of topics that are about to be emptied. Emptying waits for followers and transaction markers, which a full cluster rejects.
/// </summary>
/// <param name="kafka">The cluster.</param>
/// <param name="findTopics">Lists those topics.</param>
/// <param name="gaps">Gets the deleted offsets; null if they are to be out of range.</param>
internal sealed class RecordDiscarder(TestKafka kafka, Func<TopicImage[]> findTopics, ResetGaps? gaps)
{
    /// <summary>The partitions whose records it has deleted.</summary>
    public HashSet<TopicPartition> Discarded { get; } = [];

    /// <summary>Each poll of a wait calls this, because a producer may fill the cluster again.</summary>
    public void DiscardIfFull()
    {
        if (!kafka.Memory.TakeRejection())
        {
            return;
        }

        foreach (TopicImage topic in findTopics())
        {
            for (int index = 0; index < topic.Partitions.Length; index++)
            {
                Discard(kafka.LeaderReplicaOf(topic, index));
            }
        }

        kafka.Memory.MakeRoom();
    }

    /// <summary>Moves a partition's start. It bypasses the request DeleteRecords, which refuses compacted topics.</summary>
    public ErrorCode DeleteBefore(Partition leader, long offset)
    {
        gaps?.Extend(leader, offset);
        return leader.DeleteRecordsBefore(offset).ErrorCode;
    }

    private void Discard(Partition? leader)
    {
        if (leader is not { IsLeader: true } || leader.Log.LogStartOffset == leader.Log.LogEndOffset)
        {
            return;
        }

        // The unreplicated records go too, so that a follower restarts at the end instead of copying them.
        leader.Log.AdvanceHighWatermark(leader.Log.LogEndOffset);
        DeleteBefore(leader, leader.HighWatermark);
        Discarded.Add(leader.TopicPartition);
    }
}
