using Compat.Log;
using Compat.Simulation.Nodes;
using Compat.Wire;

namespace Compat.Simulation.Compaction;

/// <summary>
/// The delete horizons that each replica's own compactions have set. A replica can also copy a batch that has its leader's horizon. As in Kafka,
/// only later writes make it remove that one.
/// </summary>
internal sealed class OwnHorizons
{
    private readonly HashSet<(int Broker, TopicPartition Partition, long HorizonMs)> _horizons = [];

    public void OnCompacting(SimulatedBroker broker, PartitionLog log, long nowMs) => _horizons.Add((broker.Id, log.TopicPartition, nowMs + log.Config.DeleteRetentionMs));

    /// <summary>A log in a new directory is a copy, which may have the horizons of this broker's former log.</summary>
    public void OnCreating(SimulatedBroker broker, string directory) =>
        _horizons.RemoveWhere(each => each.Broker == broker.Id && Path.GetFileName(directory).StartsWith($"{each.Partition}", StringComparison.Ordinal));

    public bool Contains(SimulatedBroker broker, PartitionLog log, long horizonMs) => _horizons.Contains((broker.Id, log.TopicPartition, horizonMs));
}
