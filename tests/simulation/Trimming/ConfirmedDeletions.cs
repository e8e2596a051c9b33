using Compat.Replication.Partitions;
using Compat.Simulation.Nodes;
using Compat.Simulation.Unclean;
using Compat.Wire;

namespace Compat.Simulation.Trimming;

/// <summary>A confirmed deletion holds on every later leader, also after a power loss or on a full disk. Only an unclean election may undo it.</summary>
internal sealed class ConfirmedDeletions(SimulationContext context)
{
    private readonly Dictionary<TopicPartition, Elections> _elections = Enumerable.Range(0, TrimmedTopic.Partitions)
        .ToDictionary(index => new TopicPartition(TrimmedTopic.Name, index), _ => new Elections());

    private readonly List<Deletion> _confirmed = [];
    private Deletion? _pending;

    public void Begin(int partition, long offset, int leader)
    {
        var name = new TopicPartition(TrimmedTopic.Name, partition);
        int firstEpoch = context.Brokers.Find(broker => broker.Id == leader) is { } asked ? EpochOn(asked, name) ?? 0 : 0;
        _pending = new Deletion(name, offset, leader, firstEpoch);
    }

    public void End(bool isConfirmed)
    {
        Deletion deletion = _pending!;
        _pending = null;
        if (!isConfirmed)
        {
            return;
        }

        context.Story.Tell("deleter", $"node {deletion.Leader} has deleted {deletion.Partition} below {deletion.Offset}");
        Reach.Mark("model: records were deleted");
        _confirmed.RemoveAll(earlier => earlier.Partition == deletion.Partition && earlier.Offset <= deletion.Offset);
        _confirmed.Add(deletion with { LastEpoch = context.Brokers.Max(broker => EpochOn(broker, deletion.Partition)) ?? 0 });
    }

    public void NoteElections()
    {
        foreach ((TopicPartition partition, Elections elections) in _elections)
        {
            foreach (SimulatedBroker broker in context.Brokers)
            {
                if (broker.Ready?.Parts.Image.Topics.Partition(partition) is { } state)
                {
                    elections.See(state);
                }
            }
        }
    }

    /// <summary>Describes a deletion that a replica has undone; null for none.</summary>
    public string? FindReturn(Partition replica)
    {
        if (!replica.IsLeader || _confirmed.Find(deletion => deletion.IsUndoneBy(replica)) is not { } undone)
        {
            return null;
        }

        Elections elections = _elections[replica.TopicPartition];
        elections.See(replica.Registration);
        if (elections.LastUnclean() <= undone.FirstEpoch)
        {
            return $"deleted records are back, although node {undone.Leader} has confirmed the deletion below {undone.Offset}";
        }

        // New replicas copy the returned records, so the deletion binds nobody any more.
        Reach.Mark("model: an unclean election has brought deleted records back");
        _confirmed.Remove(undone);
        return null;
    }

    private static int? EpochOn(SimulatedBroker broker, TopicPartition partition) => broker.Ready?.Parts.Image.Topics.Partition(partition)?.LeaderEpoch;

    /// <summary>A request, with the leader epoch that its receiver knew when it was sent.</summary>
    private sealed record Deletion(TopicPartition Partition, long Offset, int Leader, int FirstEpoch)
    {
        /// <summary>The latest leader epoch at the confirmation. A deposed leader may not know that it is one.</summary>
        public int LastEpoch { get; init; }

        public bool IsUndoneBy(Partition leader) => leader.TopicPartition == Partition && leader.LeaderEpoch >= LastEpoch && leader.Log.LogStartOffset < Offset;
    }
}
