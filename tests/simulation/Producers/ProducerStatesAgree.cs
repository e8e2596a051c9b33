using Compat.Log;
using Compat.Log.Producers;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Simulation.Invariants;
using Compat.Simulation.Nodes;
using Compat.Wire;

namespace Compat.Simulation.Producers;

/// <summary>
/// A replica that leads next would answer a healthy producer as the leader does, in all topics of the clients.
/// It looks during the run, because the producer's next batch repairs a follower's state.
/// </summary>
internal sealed class ProducerStatesAgree(SimulationContext context) : Invariant, IPart
{
    private static readonly TimeSpan BetweenComparisons = TimeSpan.FromMilliseconds(250);

    // Reading the transaction indexes costs more, and their errors last.
    private static readonly TimeSpan BetweenReadings = TimeSpan.FromSeconds(2);

    private readonly Dictionary<(Uuid Topic, int Partition), ProducerHistory> _histories = [];
    private readonly Dictionary<PartitionLog, (long End, long HighWatermark)> _noted = [];
    private TimeSpan _comparisonDue;
    private TimeSpan _readingDue;

    public Task RunAsync() => Task.CompletedTask;

    public Task CheckAsync(Driver driver)
    {
        _comparisonDue = TimeSpan.Zero;
        _readingDue = TimeSpan.Zero;
        driver.CheckInvariants();
        return Task.CompletedTask;
    }

    protected override void Check(IReadOnlyList<SimulatedBroker> brokers, List<(SimulatedBroker Broker, Partition Partition)> replicas)
    {
        foreach ((SimulatedBroker broker, Partition replica) in replicas)
        {
            if (!TopicName.IsInternal(replica.TopicPartition.Topic))
            {
                CheckIfChanged(broker, replica);
            }
        }

        TimeSpan now = context.Timeline.Elapsed;
        if (now < _comparisonDue)
        {
            return;
        }

        bool readsFiles = now >= _readingDue;
        _comparisonDue = now + BetweenComparisons;
        _readingDue = readsFiles ? now + BetweenReadings : _readingDue;
        foreach ((SimulatedBroker broker, Partition leader) in replicas.Where(each => each.Partition.IsLeader && !TopicName.IsInternal(each.Partition.TopicPartition.Topic)))
        {
            foreach ((SimulatedBroker other, Partition follower) in replicas.Where(each => HasCaughtUp(each.Partition, leader)))
            {
                var comparison = new ReplicaComparison(leader.Log, follower.Log, HistoryOf(leader));
                if ((comparison.FindDifference() ?? (readsFiles ? comparison.CompareAbortedRanges() : null)) is { } difference)
                {
                    throw Broken($"{difference}: {leader.Log} of node {broker.Id} and {follower.Log} of node {other.Id}");
                }
            }
        }
    }

    /// <summary>Two followers are not compared. One that began to copy has its producers from the leader, whose log may be longer than both.</summary>
    private static bool HasCaughtUp(Partition follower, Partition leader)
    {
        long end = leader.Log.LogEndOffset;
        if (follower == leader || follower.TopicId != leader.TopicId || follower.TopicPartition != leader.TopicPartition
            || follower.LeaderEpoch != leader.LeaderEpoch || follower.Log.LogEndOffset != end)
        {
            return false;
        }

        // An empty log has no epoch.
        return (leader.Log.HighWatermark == end && follower.Log.HighWatermark == end) || follower.Log.LatestEpoch == leader.LeaderEpoch;
    }

    private void CheckIfChanged(SimulatedBroker broker, Partition replica)
    {
        PartitionLog log = replica.Log;
        (long, long) position = (log.LogEndOffset, log.HighWatermark);
        if (_noted.GetValueOrDefault(log) == position)
        {
            return;
        }

        _noted[log] = position;
        ProducerHistory history = HistoryOf(replica);
        history.Note(replica);
        foreach (ProducerState state in ProducerView.Of(log).Producers)
        {
            if (history.FindMissed(replica, state) is { } missed)
            {
                throw Broken($"of producer {state.ProducerId}, {log} of node {broker.Id} knows {ProducerView.Describe(state)}, but sequence {missed.LastSequence} is committed at {missed.LastOffset}");
            }
        }
    }

    private ProducerHistory HistoryOf(Partition replica)
    {
        (Uuid, int) key = (replica.TopicId, replica.TopicPartition.Partition);
        if (!_histories.TryGetValue(key, out ProducerHistory? history))
        {
            history = new ProducerHistory(context);
            _histories[key] = history;
        }

        return history;
    }
}
