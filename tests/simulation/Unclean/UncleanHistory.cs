using System.Globalization;
using Compat.Replication.Partitions;
using Compat.Simulation.Compaction;
using Compat.Simulation.Invariants;
using Compat.Simulation.Nodes;
using Compat.Wire.Records;

namespace Compat.Simulation.Unclean;

/// <summary>What still holds with unclean elections: the replicas end equal, and lack only what was acknowledged before the last such election.</summary>
internal sealed class UncleanHistory : Invariant
{
    private readonly Elections _elections = new();
    private readonly List<(long Value, long Offset, int Epoch)> _acknowledged = [];
    private long _written;

    /// <summary>A value that no other record has.</summary>
    public long NextValue() => _written++;

    /// <summary>Notes a record that all in-sync replicas had, in the given leader epoch or a later one.</summary>
    public void Acknowledge(long value, long offset, int epoch) => _acknowledged.Add((value, offset, epoch));

    /// <summary>Compares the replicas, whose logs must have the same end.</summary>
    public void CheckEnd(List<(SimulatedBroker Broker, Partition Partition)> replicas)
    {
        Entry[] entries = Read(replicas[0].Partition);
        foreach ((SimulatedBroker broker, Partition replica) in replicas.Skip(1))
        {
            Entry[] others = Read(replica);
            if (entries.Except(others).Concat(others.Except(entries)).FirstOrDefault() is { } different)
            {
                throw Broken($"only one of nodes {replicas[0].Broker.Id} and {broker.Id} has {different}");
            }
        }

        HashSet<long> values = [];
        if (Array.Find(entries, entry => entry.Value < 0 || entry.Value >= _written || !values.Add(entry.Value)) is { } invented)
        {
            throw Broken($"nobody wrote {invented}");
        }

        CheckLosses([.. entries.Select(entry => (entry.Value, entry.Offset))]);
    }

    protected override void Check(IReadOnlyList<SimulatedBroker> brokers, List<(SimulatedBroker Broker, Partition Partition)> replicas)
    {
        foreach (SimulatedBroker broker in brokers)
        {
            if (broker.Ready?.Parts.Image.Topics.Partition(UncleanTopic.Only) is { } state)
            {
                _elections.See(state);
            }
        }
    }

    private static Entry[] Read(Partition replica)
    {
        List<Entry> entries = [];
        foreach (RecordBatch batch in replica.Log.ReadBatches(replica.Log.LogStartOffset))
        {
            entries.AddRange(StoredBatch.Of(batch).Records.Select(record => new Entry(record.Offset, batch.PartitionLeaderEpoch, long.Parse(record.Value!, CultureInfo.InvariantCulture))));
        }

        return [.. entries];
    }

    private void CheckLosses(HashSet<(long Value, long Offset)> kept)
    {
        int lastUnclean = _elections.LastUnclean();
        Reach.Mark(lastUnclean < 0 ? "model: a topic that allows unclean elections had none" : "model: an unclean election");
        foreach ((long value, long offset, int epoch) in _acknowledged.Where(record => !kept.Contains((record.Value, record.Offset))))
        {
            if (epoch >= lastUnclean)
            {
                throw Broken($"value {value} at offset {offset} of epoch {epoch} is lost; the last unclean election began epoch {lastUnclean}");
            }

            Reach.Mark("model: an unclean election lost acknowledged records");
        }
    }

    private sealed record Entry(long Offset, int Epoch, long Value);
}
