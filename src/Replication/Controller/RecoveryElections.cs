using Compat.Replication.Metadata;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>A leader that was elected by the replicas' answers.</summary>
internal sealed record RecoveredLeader(LeaderlessPartition Partition, int BrokerId)
{
    /// <summary>Whether the metadata alone would have named it too.</summary>
    public bool WasExpected => Partition.State.LastKnownLeader == BrokerId || Partition.State.EligibleLeaderReplicas.Contains(BrokerId);
}

/// <summary>Decides the elections of partitions whose replicas have been asked.</summary>
internal static class RecoveryElections
{
    /// <param name="turn">The turn, with the replicas' answers.</param>
    /// <param name="due">The partitions, as they were when the replicas were asked.</param>
    /// <param name="asked">The brokers at that time.</param>
    public static Decision<List<RecoveredLeader>> Decide(ControllerTurn turn, List<LeaderlessPartition> due, ClusterImage asked)
    {
        List<MetadataRecord> records = [];
        List<RecoveredLeader> elected = [];
        foreach (LeaderlessPartition partition in due)
        {
            Election election = partition.HasWholeReplica ? Election.Surveyed : Election.Unclean;
            if (turn.Image.Topics.TryGet(partition.Topic.Id, out TopicImage? topic)
                && IsUnchanged(partition, topic, turn.Image.Cluster, asked)
                && new PartitionChange(turn, topic, partition.Index) { Election = election }.Build() is { Message: PartitionChangeRecord { Leader: >= 0 } change } record)
            {
                records.Add(record);
                elected.Add(new RecoveredLeader(partition, change.Leader));
            }
        }

        return new Decision<List<RecoveredLeader>>(MissingReplicas.AddAfterElections(turn, records), elected) { MayBeSplit = true };
    }

    // If the best replica has stopped or lost its disk since its answer, the election would choose a worse one.
    private static bool IsUnchanged(LeaderlessPartition partition, TopicImage topic, ClusterImage now, ClusterImage asked) =>
        topic.Partition(partition.Index)?.PartitionEpoch == partition.State.PartitionEpoch
        && partition.State.Replicas.All(replica => StateOf(now, partition.State, replica) == StateOf(asked, partition.State, replica));

    private static (long? Epoch, bool IsActive, bool HasDisk) StateOf(ClusterImage cluster, PartitionRegistration partition, int brokerId)
    {
        BrokerRegistration? broker = cluster.Brokers.GetValueOrDefault(brokerId);
        bool hasDisk = DirectoryIds.IsOnline(partition.DirectoryOf(brokerId), broker?.Directories ?? []);
        return (broker?.Epoch, cluster.IsActive(brokerId), hasDisk);
    }
}
