using Compat.Replication.Partitions;
using Compat.Simulation.Nodes;

namespace Compat.Simulation.Invariants;

/// <summary>At most one of two disks fails here, which is no reason for a process to end by itself; nor is a full one.</summary>
internal sealed class NoProcessGivesUp : Invariant
{
    protected override void Check(IReadOnlyList<SimulatedBroker> brokers, List<(SimulatedBroker Broker, Partition Partition)> replicas)
    {
        if (brokers.FirstOrDefault(broker => broker.Fatal is not null) is { } ended)
        {
            throw Broken($"node {ended.Id} could not go on: {ended.Fatal}");
        }
    }
}
