using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Simulation.Choosing;
using Compat.Simulation.Clients;
using Compat.Simulation.Clients.Shares;
using Compat.Simulation.Invariants;
using Compat.Simulation.Nodes;
using Compat.Wire.Messages;

namespace Compat.Simulation.Faults;

/// <summary>A broker of a whole cluster goes for good. An operator unregisters it, moves its replicas and removes its voter.</summary>
internal sealed class LostBrokers(SimulationContext context, Driver driver)
{
    private const int TimeoutMs = 3_000;

    // Of five, the second goes when the cluster is whole again. Three remain, which is a majority of the configured voters.
    private static readonly Choice Lost = new("lost", 15, "1", "2");

    // The operator unregisters the broker before its session has ended.
    private static readonly Choice QuickOperator = new("quick-operator", 40);

    // The quorum may have lost its leader, and the next controller grants the broker a whole session.
    private static readonly TimeSpan Patience = 2 * Driver.Patience;

    // The machine resets no connection. As in Kafka, a transaction marker for it goes to the next leader only after request.timeout.ms.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private readonly ClusterClient _client = new(context, context.NextClient(), "operator");

    /// <summary>The latest metadata. No broker restarts while one is lost.</summary>
    private MetadataImage Image => context.Brokers.Select(broker => broker.Ready!.Parts.Image).MaxBy(image => image.Provenance.LastContainedOffset)!;

    private IEnumerable<(string Topic, int Index, PartitionRegistration State)> Partitions => Image.Topics.ById.Values
        .OrderBy(topic => topic.Name, StringComparer.Ordinal)
        .SelectMany(topic => topic.Partitions.Select((state, index) => (topic.Name, index, state)));

    public static bool IsChosen(Plan plan) => plan.Brokers >= 3 && plan.Choices.Has(Lost);

    public async Task RunAsync()
    {
        int count = Math.Min(context.Choices.Number(Lost) ?? 0, context.Brokers.Count / 2);
        for (int lost = 0; lost < count && MayLoseOne(); lost++)
        {
            await LoseAsync(context.Brokers[_client.Random.Next(context.Brokers.Count)]);
        }
    }

    /// <summary>The settings ask for three replicas, so two brokers cannot create the topics that the clients will need.</summary>
    private bool MayLoseOne()
    {
        HashSet<string> topics = [.. Partitions.Select(partition => partition.Topic)];
        return context.Brokers.Count > 3
            || (topics.Contains(TopicName.ConsumerOffsets) && (topics.Contains(SharedQueue.DeadLetters) || !topics.Contains(TopicName.ShareGroupState)));
    }

    private async Task LoseAsync(SimulatedBroker broker)
    {
        context.Story.Tell("nemesis", $"{broker.Id} is lost for good");
        broker.LosePower();
        context.Brokers.Remove(broker);
        if (!context.Choices.Has(QuickOperator))
        {
            await driver.CompleteAsync(AwaitOtherLeadersAsync(broker.Id), Patience, $"others led all partitions without node {broker.Id}");
        }

        await driver.CompleteAsync(UnregisterAsync(broker.Id), Patience, $"node {broker.Id} was unregistered");
        await driver.CompleteAsync(MoveReplicasAsync(broker.Id), Patience, () => $"node {broker.Id} had no replicas: {driver.State.Unsettled()}");
        if (context.Voters is { } voters)
        {
            await voters.MakeWholeAsync(driver);
        }

        context.UnansweredUntil = context.Timeline.Elapsed + RequestTimeout;
        long before = CommittedOrders();
        await driver.UntilAsync(() => CommittedOrders() > before, Patience, $"records were committed without node {broker.Id}");
        await driver.SettleAsync(Patience, $"without node {broker.Id}");
        Reach.Mark($"model: {context.Brokers.Count} of {context.Plan.Brokers} brokers remain");
    }

    private long CommittedOrders() => Invariant.ReplicasOf(context.Brokers)
        .Select(each => each.Partition)
        .Where(replica => replica.TopicPartition.Topic == SimulationContext.Topic)
        .GroupBy(replica => replica.TopicPartition)
        .Sum(replicas => replicas.Max(replica => replica.HighWatermark));

    private async Task AwaitOtherLeadersAsync(int lost)
    {
        while (Partitions.Any(partition => partition.State.Leader < 0 || partition.State.Isr.Contains(lost)))
        {
            await _client.PauseAsync(50, 200);
        }
    }

    private async Task UnregisterAsync(int lost)
    {
        while (Image.Cluster.TryGetBroker(lost, out _))
        {
            using PeerResult<UnregisterBrokerResponse> answer = await _client.AskAnyAsync(ClusterClient.Request(new UnregisterBrokerRequest { BrokerId = lost }));
            await _client.PauseAsync(50, 200);
        }
    }

    /// <summary>Repeats its requests, because the administrator may cancel or replace them.</summary>
    private async Task MoveReplicasAsync(int lost)
    {
        while (Partitions.Where(partition => partition.State.Replicas.Contains(lost)).ToArray() is [_, ..] stranded)
        {
            var request = new AlterPartitionReassignmentsRequest { TimeoutMs = TimeoutMs };
            foreach (IGrouping<string, (string Topic, int Index, PartitionRegistration State)> topic in stranded.GroupBy(partition => partition.Topic))
            {
                request.Topics.Add(new() { Name = topic.Key, Partitions = [.. topic.Select(partition => Move(partition.Index, partition.State, lost))] });
            }

            using PeerResult<AlterPartitionReassignmentsResponse> answer = await _client.AskAnyAsync(ClusterClient.Request(request));
            await _client.PauseAsync(300, 600);
        }
    }

    /// <summary>Keeps the other replicas, and replaces the lost one if a broker is free.</summary>
    private AlterPartitionReassignmentsRequest.ReassignablePartition Move(int index, PartitionRegistration state, int lost)
    {
        int[] wanted = [.. state.Replicas.Except(state.RemovingReplicas)];
        IEnumerable<int> preferred = wanted.Where(replica => replica != lost).Union(context.Brokers.Select(broker => broker.Id));
        return new() { PartitionIndex = index, Replicas = [.. preferred.Take(wanted.Length)] };
    }
}
