using Compat.Replication.Partitions;
using Compat.Simulation.Nodes;
using Compat.Simulation.Unclean;
using Compat.Wire;

namespace Compat.Simulation.Invariants;

/// <summary>
/// While a broker leads in an epoch, neither its high watermark nor its last stable offset goes back. The next leader reports no lower high watermark.
/// </summary>
internal sealed class VisibleEndIsMonotonic : Invariant
{
    private readonly Dictionary<(Uuid Topic, int Partition), (int Epoch, long HighWatermark, long LastStable)> _seen = [];
    private readonly Dictionary<(Uuid Topic, int Partition), long> _reported = [];

    protected override void Check(IReadOnlyList<SimulatedBroker> brokers, List<(SimulatedBroker Broker, Partition Partition)> replicas)
    {
        foreach ((SimulatedBroker broker, Partition partition) in replicas)
        {
            int epoch = partition.LeaderEpoch;
            long highWatermark = partition.HighWatermarkIn(epoch);
            (Uuid, int) key = (partition.TopicId, partition.TopicPartition.Partition);
            (int Epoch, long HighWatermark, long LastStable) before = _seen.GetValueOrDefault(key, (-1, 0, 0));
            long lastStable = partition.Log.LastStableOffset;
            if (highWatermark < 0 || epoch < before.Epoch)
            {
                continue;
            }

            if (epoch == before.Epoch && highWatermark < before.HighWatermark)
            {
                throw Broken($"{partition.TopicPartition} of node {broker.Id} in epoch {epoch} went back from {before.HighWatermark} to {highWatermark}");
            }

            if (epoch == before.Epoch && lastStable < before.LastStable)
            {
                throw Broken($"the last stable offset of {partition.TopicPartition} of node {broker.Id} in epoch {epoch} went back from {before.LastStable} to {lastStable}");
            }

            // A leader with a stale high watermark reports no end to clients. An unclean election takes the end back.
            if (!partition.IsHighWatermarkStale && partition.TopicPartition != UncleanTopic.Only)
            {
                if (highWatermark < _reported.GetValueOrDefault(key))
                {
                    throw Broken($"{partition.TopicPartition} of node {broker.Id} ends at {highWatermark} in epoch {epoch}; an earlier leader reported {_reported[key]}");
                }

                _reported[key] = highWatermark;
            }

            _seen[key] = (epoch, highWatermark, lastStable);
        }
    }
}
