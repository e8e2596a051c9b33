using Compat.Client.Cluster;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using KafkaBroker = Compat.Brokers.Hosting.Broker;

namespace Compat.Web.Tests.Console.Topics;

/// <summary>The overview of a partition on two brokers that are no voters, so that the quorum outlives both.</summary>
public class LeaderlessPartitionTests
{
    private const string Topic = "orders";
    private const int Leader = 4;
    private const int Follower = 5;
    private const string Command = "--election-type unclean --topic orders --partition 0";

    [Fact]
    public async Task The_overview_names_the_command_that_accepts_a_loss_only_if_no_replica_is_whole()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync(5);
        await CreateTopicAsync(fixture);
        await fixture.ProduceAsync(Topic, 0, "a", "b");
        await fixture.Brokers[Follower - 1].DisposeAsync();
        await Eventually.True(() => StateOf(fixture).Isr is [Leader]);
        await fixture.Brokers[Leader - 1].DisposeAsync();
        await Eventually.True(() => StateOf(fixture).Leader == PartitionRegistration.NoLeader);

        string whileStopped = await OverviewAsync(fixture);
        await StartWithoutLogAsync(fixture, Leader);
        await Eventually.True(() => StateOf(fixture).DirectoryOf(Leader) == DirectoryIds.Lost);
        string afterLoss = await OverviewAsync(fixture);

        Assert.Contains("1 partition of orders has no leader", whileStopped, StringComparison.Ordinal);
        Assert.DoesNotContain(Command, whileStopped, StringComparison.Ordinal);
        Assert.Contains("No running replica of orders-0 is known to have all records", afterLoss, StringComparison.Ordinal);
        Assert.Contains(Command, afterLoss, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_overview_names_only_the_stopped_broker_while_a_replica_that_is_behind_runs()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync(5);
        await CreateTopicAsync(fixture);
        await fixture.Brokers[Follower - 1].DisposeAsync();
        await Eventually.True(() => StateOf(fixture).Isr is [Leader]);
        await fixture.Brokers[Leader - 1].DisposeAsync();
        await Eventually.True(() => StateOf(fixture).Leader == PartitionRegistration.NoLeader);
        fixture.Brokers[Follower - 1] = new KafkaBroker(fixture.Brokers[Follower - 1].Options);
        await fixture.Brokers[Follower - 1].StartAsync();
        await Eventually.True(() => fixture.Brokers[0].Parts.Image.Cluster.IsActive(Follower));

        string overview = await OverviewAsync(fixture);

        Assert.Contains($"Start or check broker {Leader}.", overview, StringComparison.Ordinal);
        Assert.Contains(Command, overview, StringComparison.Ordinal);
    }

    private static async Task CreateTopicAsync(ConsoleFixture fixture)
    {
        var topic = new CreateTopicsRequest.CreatableTopic
        {
            Name = Topic,
            NumPartitions = -1,
            ReplicationFactor = -1,
            Assignments = [new CreateTopicsRequest.CreatableReplicaAssignment { PartitionIndex = 0, BrokerIds = [Leader, Follower] }],
        };
        await fixture.Client.SendAsync(Destination.Controller, new CreateTopicsRequest { Topics = [topic] });
        await fixture.WaitForTopicAsync(Topic);
    }

    private static Task StartWithoutLogAsync(ConsoleFixture fixture, int id)
    {
        KafkaBroker stopped = fixture.Brokers[id - 1];
        stopped.Options.Storage.DeleteDirectory(Path.Combine(stopped.Config.Storage.LogDirs[0], $"{Topic}-0"));
        fixture.Brokers[id - 1] = new KafkaBroker(stopped.Options);
        return fixture.Brokers[id - 1].StartAsync();
    }

    private static PartitionRegistration StateOf(ConsoleFixture fixture) => fixture.Brokers[0].Parts.Image.Topics.Partition(new TopicPartition(Topic, 0))!;

    private static async Task<string> OverviewAsync(ConsoleFixture fixture) => (await fixture.Http.JsonAsync("overview")).GetRawText();
}
