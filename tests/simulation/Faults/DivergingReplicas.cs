using Compat.Replication.Partitions;
using Compat.Simulation.Invariants.Outages;
using Compat.Simulation.Nodes;
using Compat.Simulation.Unclean;

namespace Compat.Simulation.Faults;

/// <summary>The two replicas of the topic with unclean elections take turns to run alone, so each commits records that the other lacks.</summary>
internal sealed class DivergingReplicas(SimulationContext context, Driver driver, Nemesis nemesis, UncleanTopic topic)
{
    private const int MostTurns = 3;
    private const int MostRecords = 5;

    // A start, an election in the quorum, the end of the former leader's session, and a client that finds the next one.
    private static readonly TimeSpan TurnPatience = 2 * Driver.Patience;

    private readonly Random _random = new(context.Seed * 6_007);

    public async Task RunAsync()
    {
        await driver.UntilAsync(() => topic.Replicas() is [_, _] both && both.Exists(each => each.Partition.IsLeader), Driver.Patience, $"{UncleanTopic.Name} had its replicas");
        SimulatedBroker leader = topic.Replicas().Find(each => each.Partition.IsLeader).Broker;
        SimulatedBroker absent = topic.Replicas().Find(each => each.Broker != leader).Broker;
        await TakeDownAsync(absent);
        await WriteAloneAsync(leader);
        long committed = 0;
        for (int turns = 1 + _random.Next(MostTurns); turns > 0; turns--)
        {
            committed = ReplicaOf(leader)!.HighWatermark;
            await TakeDownAsync(leader);
            absent.StartIfStopped();
            (leader, absent) = (absent, leader);
            await WriteAloneAsync(leader);
        }

        Partition elected = ReplicaOf(leader)!;
        bool isCutBelowCommitted = elected.Log.Epochs[^1].StartOffset < committed;
        nemesis.EndOutage(absent);
        await driver.SettleAsync(TurnPatience, "after an unclean election");
        if (isCutBelowCommitted)
        {
            Reach.Mark("model: a replica was truncated below its high watermark");
        }
    }

    private Partition? ReplicaOf(SimulatedBroker broker) => topic.Replicas().Find(each => each.Broker == broker).Partition;

    private Task TakeDownAsync(SimulatedBroker broker)
    {
        nemesis.BeginOutage(broker, _random.Next(2) == 0 ? Outage.Stopped : Outage.Killed);
        return driver.UntilAsync(() => !broker.IsRunning, TurnPatience, $"node {broker.Id} had stopped");
    }

    private async Task WriteAloneAsync(SimulatedBroker broker)
    {
        await driver.UntilAsync(() => ReplicaOf(broker) is { IsLeader: true, Registration.Isr.Length: 1 }, TurnPatience, $"node {broker.Id} led {UncleanTopic.Name} alone");
        int wanted = topic.Acknowledged + 1 + _random.Next(MostRecords);
        await driver.UntilAsync(() => topic.Acknowledged >= wanted, TurnPatience, $"node {broker.Id} took records for {UncleanTopic.Name}");
    }
}
