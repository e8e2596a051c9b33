using Compat.Replication.Partitions;
using Compat.Simulation.Nodes;

namespace Compat.Simulation.Invariants;

/// <summary>A follower in the ISR has all records below its leader's high watermark.</summary>
internal sealed class InSyncReplicasAreComplete : Invariant
{
    protected override void Check(IReadOnlyList<SimulatedBroker> brokers, List<(SimulatedBroker Broker, Partition Partition)> replicas)
    {
        foreach ((SimulatedBroker broker, Partition leader) in replicas.Where(each => each.Partition.IsLeader))
        {
            foreach ((SimulatedBroker follower, Partition replica) in replicas)
            {
                if (HaveSameMetadata(leader, replica) && replica.Log.LogEndOffset < leader.HighWatermark
                    && leader.InSyncReplicas.Contains(follower.Id) && replica.InSyncReplicas.Contains(follower.Id))
                {
                    throw Broken($"{replica.TopicPartition} of node {follower.Id} is in sync and ends at {replica.Log.LogEndOffset}; node {broker.Id} has committed {leader.HighWatermark}");
                }
            }
        }
    }

    // A follower that has lost its power leaves the ISR when it registers, and its leader may learn that later.
    private static bool HaveSameMetadata(Partition leader, Partition replica) =>
        replica.TopicId == leader.TopicId && replica.TopicPartition.Partition == leader.TopicPartition.Partition
        && replica.Registration.PartitionEpoch == leader.Registration.PartitionEpoch;
}
