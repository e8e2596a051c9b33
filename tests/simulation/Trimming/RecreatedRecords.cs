using Compat.Log;
using Compat.Replication.Partitions;
using Compat.Simulation.Invariants;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Simulation.Trimming;

/// <summary>
/// What each partition of the re-created topics may and must contain. A leader has every acknowledged record, and so has each replica below its
/// high watermark. <c>InSyncReplicasAreComplete</c> extends that to the in-sync followers.
/// </summary>
internal sealed class RecreatedRecords(SimulationContext context)
{
    // A record's value is its index here.
    private readonly List<Place> _destinations = [];
    private readonly Dictionary<Place, List<Acknowledgement>> _acknowledged = [];
    private readonly Dictionary<Place, long> _allowedStarts = [];
    private readonly Dictionary<Partition, (long Start, long HighWatermark, long End, int Epoch, int Acknowledged)> _looked = [];

    public int NextValue(Uuid topic, int partition)
    {
        _destinations.Add(new Place(topic, partition));
        return _destinations.Count - 1;
    }

    /// <summary>False if a record was acknowledged at this or a later offset before.</summary>
    public bool TryAcknowledge(int value, long offset)
    {
        Place place = _destinations[value];
        List<Acknowledgement> earlier = AcknowledgedIn(place);
        if (earlier is [.., var last] && last.Offset >= offset)
        {
            return false;
        }

        int epoch = TrackedReplicas(place).Select(replica => replica.LeaderEpoch).DefaultIfEmpty(int.MaxValue).Max();
        earlier.Add(new Acknowledgement(offset, value, epoch));
        return true;
    }

    public void AllowStart(Uuid topic, int partition, long offset) => _allowedStarts[new Place(topic, partition)] = offset;

    public void LookAgain() => _looked.Clear();

    /// <summary>Completes a sentence about a replica that is wrong; null if it is right or unchanged.</summary>
    public string? FindError(Partition replica)
    {
        PartitionLog log = replica.Log;
        Place place = PlaceOf(replica);
        List<Acknowledgement> acknowledged = AcknowledgedIn(place);
        (long, long, long, int, int) state = (log.LogStartOffset, log.HighWatermark, log.LogEndOffset, replica.LeaderEpoch, acknowledged.Count);
        if (_looked.GetValueOrDefault(replica) == state)
        {
            return null;
        }

        _looked[replica] = state;
        if (log.LogStartOffset > _allowedStarts.GetValueOrDefault(place))
        {
            return "has the start offset of an earlier topic";
        }

        Dictionary<long, int> values = ValuesOf(log);
        foreach ((long offset, int value) in values)
        {
            if (_destinations[value] != place)
            {
                return $"has a record of another topic or partition at {offset}";
            }
        }

        return acknowledged
            .Where(record => MustHave(replica, record) && values.GetValueOrDefault(record.Offset, -1) != record.Value)
            .Select(record => $"lacks the acknowledged record {record.Offset}")
            .FirstOrDefault();
    }

    private static Place PlaceOf(Partition replica) => new(replica.TopicId, replica.TopicPartition.Partition);

    private static bool MustHave(Partition replica, Acknowledgement record) =>
        record.Offset >= replica.Log.LogStartOffset && (record.Offset < replica.Log.HighWatermark || (replica.IsLeader && replica.LeaderEpoch >= record.Epoch));

    // A transaction may name the topic without its id, so its late request may rightly reach the next topic.
    private static Dictionary<long, int> ValuesOf(PartitionLog log)
    {
        Dictionary<long, int> values = [];
        foreach (RecordBatch batch in log.ReadBatches(log.LogStartOffset).Where(batch => !batch.IsTransactional))
        {
            foreach (Record record in batch.Records())
            {
                values[record.Offset] = BitConverter.ToInt32(record.Value);
            }
        }

        return values;
    }

    private IEnumerable<Partition> TrackedReplicas(Place place) =>
        _looked.Keys.Concat(Invariant.ReplicasOf(context.Brokers).Select(each => each.Partition)).Where(replica => PlaceOf(replica) == place);

    private List<Acknowledgement> AcknowledgedIn(Place place)
    {
        if (!_acknowledged.TryGetValue(place, out List<Acknowledgement>? records))
        {
            records = [];
            _acknowledged[place] = records;
        }

        return records;
    }

    private readonly record struct Place(Uuid Topic, int Partition);

    /// <summary>An acknowledged record, with the latest leader epoch that any replica has had by then.</summary>
    private readonly record struct Acknowledgement(long Offset, int Value, int Epoch);
}
