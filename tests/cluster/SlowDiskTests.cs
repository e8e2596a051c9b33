using Compat.Cluster.Tests.Chaos;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Cluster.Tests;

/// <summary>
/// One of three disks takes its time for each write. What has no replica there does not feel it; what has one does until that replica has left
/// the in-sync set, which is how the check is seen to measure something.
/// </summary>
[Trait("Needs", "Time")]
public class SlowDiskTests
{
    private const string Elsewhere = "elsewhere";
    private const string Everywhere = "everywhere";
    private const int WriteMs = 2_500;
    private const int LagMs = 1_000;
    private const int Writes = 200;
    private const int Lead = 10;

    private static readonly Dictionary<string, string> Settings = new()
    {
        ["replica.lag.time.max.ms"] = $"{LagMs}",
        ["offsets.topic.replication.factor"] = "1",
    };

    private int _writtenEverywhere;

    [Fact]
    public async Task A_replica_on_a_slow_disk_leaves_the_in_sync_set_and_holds_up_nobody_else()
    {
        using TemporaryDirectory directory = new();
        await using ChaosCluster cluster = new(3, directory.Path, Settings, binary: null, new Findings(_ => { }));
        await cluster.StartAllAsync();
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = cluster.Node(1).Bootstrap }).Build();
        int slow = Enumerable.Range(1, 3).First(id => id != 1 && id != cluster.Controller());
        int other = 5 - slow;
        await admin.CreateTopicsAsync([Of(Elsewhere, 1, other), Of(Everywhere, 1, other, slow)]);
        using IProducer<Null, int> producer = new ProducerBuilder<Null, int>(
            new ProducerConfig { BootstrapServers = cluster.Node(1).Bootstrap, LingerMs = 0, Acks = Acks.All }).SetLogHandler((_, _) => { }).Build();
        await SlowestAsync(producer, Everywhere, 1);
        await SlowestAsync(producer, Elsewhere, Writes);
        TimeSpan before = await SlowestAsync(producer, Elsewhere, Writes);

        cluster.Tell(slow, $"{FaultyMachine.SlowDisk} {WriteMs}");
        using CancellationTokenSource writing = new();
        Task<TimeSpan> everywhere = SlowestOfAllAsync(producer, writing.Token);
        TimeSpan during = await SlowestAsync(producer, Elsewhere, Writes);
        await Wait.UntilAsync(() => !IsInSync(admin, slow), "the slow replica leaves the in-sync set");

        // Until the others have committed more, the slow replica is whole as soon as it has written its record, and rightly returns.
        int committed = Volatile.Read(ref _writtenEverywhere);
        await Wait.UntilAsync(() => Volatile.Read(ref _writtenEverywhere) > committed + Lead && !IsInSync(admin, slow), "the other replicas get ahead");
        await Wait.NeverAsync(
            () => IsInSync(admin, slow), TimeSpan.FromMilliseconds(FaultScale.Rounds(atLeast: 2) * WriteMs), "it has come back although its disk is as slow as before");

        // A machine that is busy has slow moments of its own.
        double most = Math.Max(2 * before.TotalMilliseconds, WriteMs / 2);
        Assert.True(during.TotalMilliseconds < most, $"{during.TotalMilliseconds} ms, and {before.TotalMilliseconds} ms before");
        await writing.CancelAsync();
        Assert.True((await everywhere).TotalMilliseconds > LagMs / 2, "nobody has felt the slow disk");

        cluster.Tell(slow, FaultyMachine.GoodDisk);
        await Wait.UntilAsync(() => IsInSync(admin, slow), "the replica comes back with its disk");
    }

    private static TopicSpecification Of(string topic, params int[] replicas) => new() { Name = topic, NumPartitions = 1, ReplicasAssignments = new() { [0] = [.. replicas] } };

    private static bool IsInSync(IAdminClient admin, int broker) =>
        admin.GetMetadata(Everywhere, Wait.Limit).Topics.Single().Partitions.Single().InSyncReplicas.Contains(broker);

    /// <summary>Writes without a pause where the slow disk counts.</summary>
    private async Task<TimeSpan> SlowestOfAllAsync(IProducer<Null, int> producer, CancellationToken stop)
    {
        TimeSpan slowest = TimeSpan.Zero;
        while (!stop.IsCancellationRequested)
        {
            TimeSpan time = await SlowestAsync(producer, Everywhere, 1);
            Interlocked.Increment(ref _writtenEverywhere);
            slowest = time > slowest ? time : slowest;
        }

        return slowest;
    }

    /// <summary>The 99th percentile of writes, one after the other.</summary>
    private static async Task<TimeSpan> SlowestAsync(IProducer<Null, int> producer, string topic, int writes)
    {
        List<TimeSpan> times = [];
        for (int index = 0; index < writes; index++)
        {
            long start = TimeProvider.System.GetTimestamp();
            await producer.ProduceAsync(new TopicPartition(topic, 0), new Message<Null, int> { Value = index });
            times.Add(TimeProvider.System.GetElapsedTime(start));
        }

        times.Sort();
        return times[(times.Count - 1) * 99 / 100];
    }
}
