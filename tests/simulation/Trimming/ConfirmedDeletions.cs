using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Simulation.Nodes;
using Compat.Wire;

namespace Compat.Simulation.Trimming;

/// <summary>
/// A confirmed deletion holds on every later leader, also after a power loss. STORAGE.md names two limits: the leader does not wait for a
/// replica that is not live, and a full disk does not store the deletion unless the topic is durable.
/// </summary>
internal sealed class ConfirmedDeletions(SimulationContext context)
{
    private readonly List<Deletion> _confirmed = [];

    // The replicas whose start offset a full disk may have refused, until they store one.
    private readonly HashSet<(int Broker, TopicPartition Partition)> _unstored = [];
    private Deletion? _pending;

    public void Begin(int partition, long offset, int leader)
    {
        _pending = new Deletion(new TopicPartition(TrimmedTopic.Name, partition), offset, leader);
        NoteAbsences();
    }

    public void End(bool isConfirmed)
    {
        NoteAbsences();
        Deletion deletion = _pending!;
        _pending = null;
        if (!isConfirmed)
        {
            return;
        }

        deletion.Epoch = context.Brokers.Max(broker => broker.Ready?.Parts.Image.Topics.Partition(deletion.Partition)?.LeaderEpoch) ?? 0;
        context.Story.Tell("deleter", $"node {deletion.Leader} has deleted {deletion.Partition} below {deletion.Offset}, perhaps without [{string.Join(", ", deletion.Excused)}]");
        Reach.Mark("model: records were deleted");
        _confirmed.RemoveAll(deletion.Implies);
        _confirmed.Add(deletion);
    }

    /// <summary>Notes the brokers that the pending request need not reach. The leader may decide at any time until its answer arrives.</summary>
    public void NoteAbsences()
    {
        if (_pending is not { } deletion)
        {
            return;
        }

        MetadataImage? image = context.Brokers.Find(broker => broker.Id == deletion.Leader)?.Serving?.Image;
        foreach (SimulatedBroker broker in context.Brokers)
        {
            bool isAbsent = broker.Id != deletion.Leader && image?.Topics.Partition(deletion.Partition) is { } registration
                && !(registration.Replicas.Contains(broker.Id) && image.Cluster.IsActive(broker.Id));
            if (isAbsent || MayRefuse(broker) || _unstored.Contains((broker.Id, deletion.Partition)))
            {
                deletion.Excused.Add(broker.Id);
            }
        }
    }

    /// <summary>Describes a deletion that a replica has undone; null for none.</summary>
    public string? FindReturn(SimulatedBroker broker, Partition replica)
    {
        NoteStorage(broker, replica);
        for (int index = _confirmed.Count - 1; index >= 0; index--)
        {
            Deletion deletion = _confirmed[index];
            if (deletion.Partition != replica.TopicPartition)
            {
                continue;
            }

            if (replica.Log.LogStartOffset >= deletion.Offset)
            {
                if (replica.Log.IsStartOffsetStored)
                {
                    deletion.Excused.Remove(broker.Id);
                }
            }
            else if (replica.IsLeader && replica.LeaderEpoch >= deletion.Epoch)
            {
                if (!deletion.Excused.Contains(broker.Id))
                {
                    return $"deleted records are back, although node {deletion.Leader} has confirmed the deletion below {deletion.Offset}";
                }

                // New replicas copy the returned records, so the deletion binds nobody any more.
                Reach.Mark("model: an absent replica has brought deleted records back");
                _confirmed.RemoveAt(index);
            }
        }

        return null;
    }

    private bool MayRefuse(SimulatedBroker broker) => broker.IsDiskLimited && !context.Plan.IsFlushed;

    private void NoteStorage(SimulatedBroker broker, Partition replica)
    {
        if (replica.Log.IsStartOffsetStored)
        {
            _unstored.Remove((broker.Id, replica.TopicPartition));
        }
        else if (MayRefuse(broker))
        {
            _unstored.Add((broker.Id, replica.TopicPartition));
        }
    }

    private sealed record Deletion(TopicPartition Partition, long Offset, int Leader)
    {
        /// <summary>The latest leader epoch at the confirmation. A deposed leader may not know that it is one.</summary>
        public int Epoch { get; set; }

        /// <summary>The brokers that may lack the deletion, until they have stored it.</summary>
        public HashSet<int> Excused { get; } = [];

        public bool Implies(Deletion earlier) => earlier.Partition == Partition && earlier.Offset <= Offset && Excused.IsSubsetOf(earlier.Excused);
    }
}
