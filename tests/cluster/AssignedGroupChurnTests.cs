using Compat.Cluster.Tests.Brokers;
using Compat.Cluster.Tests.Chaos;
using Compat.Cluster.Tests.Chaos.Clients;
using Compat.Cluster.Tests.Workloads;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Cluster.Tests;

/// <summary>
/// Members of a group with group.protocol=consumer join, leave and crash while three brokers are killed in turn. With COMPAT_FAULT_SCALE=10 they are fifty, for
/// two minutes.
/// </summary>
[Trait("Needs", "Time")]
public class AssignedGroupChurnTests
{
    private const string Topic = "assigned";
    private const int Partitions = 60;
    private const short Replicas = 3;
    private const int MostMembers = 50;

    private static readonly Dictionary<string, string> Settings = new()
    {
        ["group.consumer.min.session.timeout.ms"] = "1000",
        ["group.consumer.session.timeout.ms"] = "10000",
        ["group.consumer.min.heartbeat.interval.ms"] = "100",
        ["group.consumer.heartbeat.interval.ms"] = "500",
        ["offsets.topic.num.partitions"] = "3",
    };

    [Fact]
    public async Task Each_partition_has_one_reader_and_no_commit_goes_back_whoever_is_killed()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(settings: Settings);
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = cluster.Bootstrap }).Build();
        await admin.CreateTopicsAsync([new TopicSpecification { Name = Topic, NumPartitions = Partitions, ReplicationFactor = Replicas }]);
        Findings findings = new(_ => { });
        PartitionClaims claims = new(findings);
        GroupProgress progress = new();
        using CancellationTokenSource ending = new();
        Task producing = ProduceAsync(cluster.Bootstrap, ending.Token);
        AssignedMember?[] places = new AssignedMember?[Math.Min(MostMembers, FaultScale.Rounds(atLeast: 5))];
        int born = 0;
        AssignedMember Join() => new($"m{++born}", cluster.Bootstrap, Topic, claims, progress, findings);

        Task killing = KillInTurnAsync(cluster, admin, TimeSpan.FromSeconds(FaultScale.Rounds(atLeast: 12)));
        Random random = new(1);
        while (!killing.IsCompleted)
        {
            int index = random.Next(places.Length);
            if (places[index] is { } member)
            {
                await member.EndAsync(crashes: random.Next(3) == 0);
                places[index] = null;
            }
            else
            {
                places[index] = Join();
            }

            TimeSpan pause = TimeSpan.FromMilliseconds(random.Next(50, 800));
            await Task.Delay(pause, TimeProvider.System);
        }

        await killing;
        for (int index = 0; index < places.Length; index++)
        {
            places[index] ??= Join();
        }

        // Whoever crashed last may keep its share until its session ends; what follows has no such remains.
        await UntilSharedAsync(claims, places.Length, findings);
        await places[0]!.EndAsync(crashes: false);
        await UntilSharedAsync(claims, places.Length - 1, findings);
        places[0] = Join();
        await UntilSharedAsync(claims, places.Length, findings);
        await ending.CancelAsync();
        await producing;
        await Task.WhenAll(places.Select(member => member!.EndAsync(crashes: false)));
        Assert.Empty(findings.All);
    }

    private static async Task UntilSharedAsync(PartitionClaims claims, int members, Findings findings)
    {
        long start = TimeProvider.System.GetTimestamp();
        await Wait.UntilAsync(
            () => claims.Shares is var shares && shares.Values.Sum() == Partitions && shares.Count == members && shares.Values.Max() - shares.Values.Min() <= 1,
            () => $"{members} members share {Partitions} partitions: {string.Join(' ', claims.Shares)}; " +
                $"{string.Join("; ", findings.All)}; {string.Join(' ', findings.Counts)}");
        TestContext.Current.SendDiagnosticMessage($"{members} members had settled after {TimeProvider.System.GetElapsedTime(start).TotalMilliseconds:0} ms");
    }

    private static async Task KillInTurnAsync(ProcessCluster cluster, IAdminClient admin, TimeSpan duration)
    {
        long start = TimeProvider.System.GetTimestamp();
        for (int round = 0; TimeProvider.System.GetElapsedTime(start) < duration; round++)
        {
            TimeSpan pause = TimeSpan.FromSeconds(2);
            await Task.Delay(pause, TimeProvider.System);
            cluster.Node(1 + (round % Replicas)).Kill();
            await Task.Delay(pause, TimeProvider.System);
            await cluster.StartAllAsync();
            await Wait.UntilAsync(
                () => admin.GetMetadata(Wait.Limit).Topics.All(topic => topic.Partitions.All(partition => partition.InSyncReplicas.Length == Replicas)),
                "every partition has all its replicas in sync");
        }
    }

    private static async Task ProduceAsync(string bootstrap, CancellationToken stop)
    {
        ProducerConfig config = new() { BootstrapServers = bootstrap, LingerMs = 5, ReconnectBackoffMaxMs = 500 };
        using IProducer<Null, long> producer = new ProducerBuilder<Null, long>(config).Build();
        for (long value = 0; !stop.IsCancellationRequested; value++)
        {
            producer.Produce(new TopicPartition(Topic, (int)(value % Partitions)), new Message<Null, long> { Value = value });
            if (value % 10 == 0)
            {
                TimeSpan pause = TimeSpan.FromMilliseconds(10);
                await Task.Delay(pause, TimeProvider.System, CancellationToken.None);
            }
        }

        producer.Flush(Wait.Limit);
    }
}
