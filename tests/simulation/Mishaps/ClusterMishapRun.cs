using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Simulation.Choosing;
using Compat.Simulation.Clients;
using Compat.Simulation.Nodes;
using Compat.Simulation.PowerCuts;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Mishaps;

/// <summary>An accident or an operator's mistake in a cluster. The brokers must name a mistake, and no record may be lost once it is corrected.</summary>
internal sealed class ClusterMishapRun(Plan plan) : MishapRun(plan)
{
    private const int StrangerId = 4;
    private const int SettleMs = 1_000;

    private static readonly Choice Kind = new("cluster-mishap", 100, Enum.GetNames<Mishap>());
    private static readonly TopicPartition Payments = new(Application.Replicated, 0);

    private enum Mishap
    {
        SharedAddress,
        StrayNodes,
        ReturningReplica,
        TooFewBrokers,
        EagerFollower,
    }

    protected override async Task RunMishapAsync()
    {
        await WriteAsync(Payments, 3);
        await (Pick<Mishap>(Kind) switch
        {
            Mishap.SharedAddress => ShareAddressAsync(),
            Mishap.StrayNodes => StartStrayNodesAsync(),
            Mishap.ReturningReplica => ReturnReplicaAsync(),
            Mishap.EagerFollower => CutAfterCompactionAsync(),
            _ => CreateWithTooFewBrokersAsync(),
        });
        await UntilAsync(IsInSync, "all replicas were in sync");
        await CheckRecordsAsync(Payments);
    }

    private async Task ShareAddressAsync()
    {
        await RestartAsync(Broker, $"advertised.listeners=PLAINTEXT://{Context.Brokers[1].Address}:{SimulationContext.ClientPort}");
        await UntilLoggedAsync("advertise the same address");
        await RestartAsync(Broker);
    }

    // One node has another cluster's id, and two controllers without a vote have the same node id.
    private async Task StartStrayNodesAsync()
    {
        string[] observer =
        [
            $"node.id={StrangerId + 1}",
            "process.roles=controller",
            "listeners=CONTROLLER://:9093",
            "controller.quorum.voters=",
            $"controller.quorum.bootstrap.servers={string.Join(',', Context.Brokers.Select(broker => $"{broker.Address}:9093"))}",
        ];
        SimulatedBroker[] strays =
        [
            StartStray(StrangerId, "cluster.id=SimulationOfAnotherOne", "process.roles=broker", $"listeners=PLAINTEXT://:{SimulationContext.ClientPort}"),
            StartStray(StrangerId + 1, observer),
            StartStray(StrangerId + 2, observer),
        ];
        await UntilLoggedAsync("belongs to another cluster");
        await UntilLoggedAsync("Another controller registered");
        await WriteAsync(Payments, 1);
        Require(!Broker.Ready!.Parts.Image.Cluster.TryGetBroker(StrangerId, out _), "a broker of another cluster has registered");
        Array.ForEach(strays, stray => stray.Kill());
    }

    // The broker sleeps through its removal, so it still has the old log when it is added again.
    private async Task ReturnReplicaAsync()
    {
        List<int> others = [.. Context.Brokers.Skip(1).Select(broker => broker.Id)];
        await CompleteAsync(Admin.ConfigureAsync(Payments.Topic, "min.compaction.lag.ms", "3600000"), "the topic was configured");
        await StopAsync(Broker);
        await CompleteAsync(Admin.ReassignAsync(Payments, others), "the replica was removed");
        await WriteAsync(Payments, 2);
        await CompleteAsync(Admin.ConfigureAsync(Payments.Topic, "cleanup.policy", "compact"), "the topic was configured");
        await CompleteAsync(Admin.ReassignAsync(Payments, [Broker.Id, .. others]), "the replica was added");
        await StartAsync();
        await UntilLoggedAsync("is copied again");
        await UntilAsync(IsInSync, "the replica had caught up");
        await CompleteAsync(Admin.ReassignAsync(Payments, [Broker.Id]), "the copy was the only replica");
        await PassAsync(SettleMs);
    }

    private async Task CreateWithTooFewBrokersAsync()
    {
        const string Topic = "on-demand";
        await RestartAsync(Broker, "auto.create.topics.enable=true", $"default.replication.factor={Context.Brokers.Count + 1}");
        var request = new MetadataRequest { AllowAutoTopicCreation = true, Topics = [new() { Name = Topic }] };
        (await ResultAsync(Application.Client.AskAsync(Broker.Id, ClusterClient.Request(request)), "the topic was requested")).Dispose();
        await UntilLoggedAsync($"Creating topic {Topic} on demand failed");
        Require(Broker.Ready!.Parts.Image.Topics.Partition(new TopicPartition(Topic, 0)) is null, "a topic was created with too few replicas");
    }

    // Only one follower closes and compacts a group's commits. It is stopped during a power cut, and then follows a log that may be shorter.
    private async Task CutAfterCompactionAsync()
    {
        const string Group = "readers";
        const int RollBytes = 500;
        const int Commits = 20;
        await CompleteAsync(Admin.ConfigureAsync(Payments.Topic, "flush.messages", $"{long.MaxValue}"), "the topic was configured");
        await CompleteAsync(Application.CommitAsync(Group, Payments, 1), "the first offset was committed");

        // Without a later record that stays, the truncated follower would fetch the first one again.
        await CompleteAsync(Application.CommitAsync(Group, Events, 0), "another offset was committed");
        foreach (SimulatedBroker broker in Context.Brokers.OrderBy(broker => broker == Broker))
        {
            broker.AdaptLog = (topic, config) => broker == Broker && topic == TopicName.ConsumerOffsets ? config with { EarlyRollBytes = RollBytes } : config;
            await RestartAsync(broker);
            await UntilAsync(IsInSync, "the broker had caught up");
        }

        Context.Brokers.ForEach(broker => broker.WriteBack(_ => true));
        for (int count = 0; count < Commits; count++)
        {
            await CompleteAsync(Application.CommitAsync(Group, Payments, 2), "the offset was replaced");
        }

        PartitionLog commits = Broker.Ready!.Parts.Logs.Logs.Single(log => log is { TopicPartition.Topic: TopicName.ConsumerOffsets, LogEndOffset: > 0 });
        await UntilAsync(() => commits.CleanedOffset > Commits / 2, "the follower had compacted");
        await StopAsync(Broker);
        List<SimulatedBroker> others = Context.Brokers.FindAll(broker => broker != Broker);
        others.ForEach(broker => broker.LoseAllUnflushed());
        others.ForEach(broker => broker.Start());
        await CheckCommitAsync();
        await StartAsync();
        await UntilAsync(IsInSync, "the follower had caught up");
        await CompleteAsync(Admin.ReassignAsync(commits.TopicPartition, [Broker.Id]), "the follower was the only replica");
        await PassAsync(SettleMs);
        await CheckCommitAsync();

        async Task CheckCommitAsync()
        {
            long offset = await ResultAsync(Application.FetchOffsetAsync(Group, Payments), "the offset was fetched");
            Require(offset > 0, "a replica has lost a commit that all replicas had flushed");
        }
    }

    private SimulatedBroker StartStray(int id, params string[] settings)
    {
        string[] usual = [.. SimulatedBroker.ClusterSettings(id, Context.Plan), $"log.dirs={SimulatedBroker.FirstDisk}"];
        var stray = new SimulatedBroker(id, Context.Timeline, Context.Network, new Random(Random.Next()), Story, [.. usual, .. settings], _ => false, distort: null)
        {
            OnExit = (_, reason) => Story.Tell($"node {id}", reason),
        };
        stray.Start();
        return stray;
    }

    private async Task RestartAsync(SimulatedBroker broker, params string[] settings)
    {
        await StopAsync(broker);
        broker.MoreSettings = () => settings;
        await StartAsync();
    }
}
