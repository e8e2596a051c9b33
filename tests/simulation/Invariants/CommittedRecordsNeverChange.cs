using Compat.Replication.Partitions;
using Compat.Simulation.Nodes;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Simulation.Invariants;

/// <summary>What is below a high watermark is the same on every replica, for ever.</summary>
internal sealed class CommittedRecordsNeverChange : Invariant
{
    private readonly Dictionary<(Uuid Topic, int Partition, long Offset), (Content Content, int Epoch, int Broker)> _committed = [];
    private readonly Dictionary<(int Broker, Uuid Topic, int Partition), (int Start, long Offset)> _looked = [];

    protected override void Check(IReadOnlyList<SimulatedBroker> brokers, List<(SimulatedBroker Broker, Partition Partition)> replicas)
    {
        foreach ((SimulatedBroker broker, Partition partition) in replicas)
        {
            (int, Uuid, int) key = (broker.Id, partition.TopicId, partition.TopicPartition.Partition);
            (int Start, long Offset) looked = _looked.GetValueOrDefault(key);
            long from = looked.Start == broker.Starts ? looked.Offset : 0;
            long to = partition.HighWatermark;
            if (to > from)
            {
                Look(broker, partition, Math.Max(from, partition.Log.LogStartOffset), to);
            }

            // A replica whose high watermark went back may have cut its log since.
            _looked[key] = (broker.Starts, to);
        }
    }

    private void Look(SimulatedBroker broker, Partition partition, long from, long to)
    {
        foreach (RecordBatch batch in partition.Log.ReadBatches(from).TakeWhile(batch => batch.LastOffset < to))
        {
            (Uuid, int, long) place = (partition.TopicId, partition.TopicPartition.Partition, batch.BaseOffset);
            var content = new Content(batch.BaseOffset, batch.LastOffset, batch.ProducerId, batch.BaseSequence, batch.Crc);
            if (!_committed.TryAdd(place, (content, batch.PartitionLeaderEpoch, broker.Id)) && _committed[place] is var seen && seen.Content != content)
            {
                throw Broken($"{partition.TopicPartition} of node {broker.Id} has {content} in epoch {batch.PartitionLeaderEpoch}; there was {seen.Content} in epoch {seen.Epoch} on node {seen.Broker}");
            }
        }
    }

    private readonly record struct Content(long BaseOffset, long LastOffset, long ProducerId, int BaseSequence, uint Crc);
}
