using Compat.Replication.Partitions;
using Compat.Simulation.Nodes;
using Compat.Simulation.Time;

namespace Compat.Simulation.Invariants;

/// <summary>Something that holds at every moment, whatever has happened.</summary>
internal abstract class Invariant
{
    /// <summary>Every invariant. The caller keeps the one that knows the committed records.</summary>
    public static Invariant[] All(CommittedRecordsNeverChange committed) =>
    [
        new OffsetsAreOrdered(), new OneLeaderAnEpoch(), new OneControllerAnEpoch(), new VisibleEndIsMonotonic(), committed,
        new InSyncReplicasAreComplete(), new MetadataAgrees(), new NoProcessGivesUp(),
    ];

    /// <summary>Checks invariants against the brokers as they are now.</summary>
    /// <exception cref="SimulationException">One is broken.</exception>
    public static void CheckAll(List<Invariant> invariants, IReadOnlyList<SimulatedBroker> brokers)
    {
        List<(SimulatedBroker, Partition)> replicas = ReplicasOf(brokers);
        foreach (Invariant invariant in invariants)
        {
            invariant.Check(brokers, replicas);
        }
    }

    /// <summary>The replicas that can be read now.</summary>
    public static List<(SimulatedBroker Broker, Partition Partition)> ReplicasOf(IReadOnlyList<SimulatedBroker> brokers)
    {
        List<(SimulatedBroker, Partition)> replicas = [];
        foreach (SimulatedBroker broker in brokers)
        {
            foreach (Partition partition in broker.Ready?.Parts.Partitions.All ?? [])
            {
                if (!partition.IsDeleted && !partition.Log.IsClosed && !partition.Log.IsFailed && broker.CanRead(partition.Log.DirectoryPath))
                {
                    replicas.Add((broker, partition));
                }
            }
        }

        return replicas;
    }

    /// <summary>Looks at all brokers and their readable replicas.</summary>
    /// <exception cref="SimulationException">The invariant is broken.</exception>
    protected abstract void Check(IReadOnlyList<SimulatedBroker> brokers, List<(SimulatedBroker Broker, Partition Partition)> replicas);

    protected SimulationException Broken(string what) => new($"{GetType().Name}: {what}");
}
