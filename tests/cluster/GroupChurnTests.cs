using Compat.Cluster.Tests.Brokers;
using Compat.Cluster.Tests.Chaos;
using Compat.Cluster.Tests.Chaos.Clients;
using Compat.Cluster.Tests.Workloads;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Cluster.Tests;

/// <summary>Members of groups of every kind join, leave and end without a word, while three brokers coordinate them and records come in.</summary>
[Trait("Needs", "Time")]
public class GroupChurnTests
{
    private const int SessionTimeoutMs = 2_000;
    private const int MostMembersOfAGroup = 17;

    private static readonly TimeSpan Settling = TimeSpan.FromMilliseconds(SessionTimeoutMs) + TimeSpan.FromSeconds(5);

    private static readonly Dictionary<string, string> Settings = new()
    {
        ["group.min.session.timeout.ms"] = "1000",
        ["group.initial.rebalance.delay.ms"] = "0",
        ["offsets.topic.num.partitions"] = "6",
    };

    [Fact]
    public async Task A_partition_has_one_owner_and_no_commit_goes_back_whoever_comes_and_goes()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(settings: Settings);
        using TemporaryDirectory directory = new();
        using ClientLog log = new(Path.Combine(directory.Path, "clients.log"));
        Findings findings = new(_ => { });
        ChaosTopic topic = new(cluster.Bootstrap, new ChaosOptions(), log, findings);
        await topic.CreateAsync(replicas: 3);
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = cluster.Bootstrap }).Build();
        using CancellationTokenSource producing = new();
        Task writing = new UniqueProducer(topic, TimeSpan.FromMilliseconds(5)).RunAsync(producing.Token, Wait.Limit);
        int places = Math.Min(FaultScale.Rounds(atLeast: 3), MostMembersOfAGroup);
        await using Crowd eager = new(topic, "eager", PartitionAssignmentStrategy.Range, isStatic: false, places, SessionTimeoutMs);
        await using Crowd cooperative = new(topic, "cooperative", PartitionAssignmentStrategy.CooperativeSticky, isStatic: false, places, SessionTimeoutMs);
        await using Crowd @static = new(topic, "static", PartitionAssignmentStrategy.Range, isStatic: true, places, SessionTimeoutMs);
        Crowd[] crowds = [eager, cooperative, @static];

        Task churning = Task.WhenAll(crowds.Select((crowd, seed) => crowd.ChurnAsync(TimeSpan.FromSeconds(FaultScale.Rounds(atLeast: 4)), seed)));
        while (!churning.IsCompleted)
        {
            Assert.All(await DescribeAsync(admin, crowds), description => Assert.Empty(OwnedTwice([description])));
        }

        await churning;
        await SettleAsync(admin, crowds, findings);
        Assert.Empty(findings.All);

        // Two groups that are taken for one have two owners a partition; a group that is set back has forgotten its commits.
        Assert.NotEmpty(OwnedTwice(await DescribeAsync(admin, eager, cooperative)));
        await eager.DisposeAsync();
        await SetBackAsync(admin, eager.Group);
        eager.Join(0);
        await Wait.UntilAsync(() => findings.All.Count > 0, "the member that begins again is noticed");
        await producing.CancelAsync();
        await writing;
    }

    private static async Task<List<ConsumerGroupDescription>> DescribeAsync(IAdminClient admin, params Crowd[] crowds) =>
        (await admin.DescribeConsumerGroupsAsync(crowds.Select(crowd => crowd.Group))).ConsumerGroupDescriptions;

    /// <summary>The partitions with more than one owner.</summary>
    private static IEnumerable<TopicPartition> OwnedTwice(IEnumerable<ConsumerGroupDescription> groups) => groups
        .Where(group => group.State == ConsumerGroupState.Stable)
        .SelectMany(group => group.Members)
        .SelectMany(member => member.Assignment.TopicPartitions)
        .GroupBy(partition => partition)
        .Where(owned => owned.Count() > 1)
        .Select(owned => owned.Key);

    private static async Task SettleAsync(IAdminClient admin, Crowd[] crowds, Findings findings)
    {
        List<ConsumerGroupDescription> last = [];
        if (!await Wait.IsSoonAsync(AreSettledAsync, Settling))
        {
            await Wait.UntilAsync(AreSettledAsync, () => Task.FromResult($"all groups settle: {Describe()}"));
            findings.Add($"the groups took longer than {Settling.TotalSeconds:0} s to settle");
        }

        async Task<bool> AreSettledAsync()
        {
            last = await DescribeAsync(admin, crowds);
            return last.Zip(crowds).All(pair => IsSettled(pair.First, pair.Second));
        }

        string Describe() => string.Join("; ", last.Select(group => $"{group.GroupId} {group.State} {group.Members.Count}"));
    }

    private static bool IsSettled(ConsumerGroupDescription group, Crowd crowd) =>
        group.State == ConsumerGroupState.Stable
        && group.Members.Count == crowd.Count
        && group.Members.Sum(member => member.Assignment.TopicPartitions.Count) == ChaosTopic.Partitions;

    private static Task SetBackAsync(IAdminClient admin, string group) => admin.AlterConsumerGroupOffsetsAsync(
        [new ConsumerGroupTopicPartitionOffsets(group, [.. Enumerable.Range(0, ChaosTopic.Partitions).Select(index => new TopicPartitionOffset(ChaosTopic.Name, index, 0))])]);
}
