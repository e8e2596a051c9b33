using Compat.Cluster.Tests.Brokers;
using Compat.Cluster.Tests.Workloads;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Cluster.Tests;

/// <summary>
/// One of two devices of one of three brokers fails under load. What was in it leaves the in-sync sets and stays away, so that nobody waits for
/// it, and everything goes on; after a restart with the device it is there again.
/// </summary>
[Trait("Needs", "Time")]
public class DeadDiskTests
{
    private const int Count = 3;
    private const string Busy = "busy";
    private const string Idle = "idle";
    private const int Partitions = 6;

    // A replica that only time takes out of the in-sync set holds writes up for replica.lag.time.max.ms.
    private static readonly TimeSpan LagTime = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task Nobody_waits_for_the_replicas_on_a_disk_that_has_failed()
    {
        using HeldPorts ports = new(2 * Count);
        InProcessBroker[] brokers = await StartAsync(ports);
        try
        {
            string bootstrap = string.Join(',', brokers.Select(broker => broker.Bootstrap));
            using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = bootstrap }).Build();
            await admin.CreateTopicsAsync([new TopicSpecification { Name = Idle, NumPartitions = Partitions, ReplicationFactor = Count }]);
            await using Workload busy = new(() => bootstrap, Busy, Partitions) { ReplicationFactor = Count };
            await busy.CreateTopicAsync();
            busy.Start();
            await busy.ProgressAsync();
            using IProducer<Null, long> producer = new ProducerBuilder<Null, long>(
                new ProducerConfig { BootstrapServers = bootstrap, LingerMs = 0, Acks = Acks.All }).SetLogHandler((_, _) => { }).Build();
            await SlowestWriteAsync(producer);

            InProcessBroker broken = brokers[^1];
            int[] lost = [.. Enumerable.Range(0, Partitions).Where(partition => broken.Disk.DirectoryExists($"/b/{Idle}-{partition}"))];
            Assert.InRange(lost.Length, 1, Partitions - 1);
            broken.Storage.Fault = (_, path) => path.StartsWith("/b/", StringComparison.Ordinal) ? new IOException("EIO") : null;
            await Wait.UntilAsync(() => !InSync(admin).Intersect(lost).Any(), "the replicas on the disk leave the in-sync sets");

            await Wait.NeverAsync(() => InSync(admin).Intersect(lost).Any(), TimeSpan.FromSeconds(2), "a replica without a disk is in sync again");
            TimeSpan slowest = await SlowestWriteAsync(producer);
            Assert.True(slowest < LagTime / 2, $"a write took {slowest}");
            Assert.Equal(Partitions - lost.Length, InSync(admin).Length);
            await busy.ProgressAsync();

            await broken.StopAsync();
            broken.Storage.Heal();
            await broken.StartAsync();
            await Wait.UntilAsync(() => InSync(admin).Length == Partitions, "the replicas are back with their disk");
            Assert.Empty(await busy.FinishAsync());
        }
        finally
        {
            await Task.WhenAll(brokers.Select(broker => broker.DisposeAsync().AsTask()));
        }
    }

    private static Task<InProcessBroker[]> StartAsync(HeldPorts ports)
    {
        string voters = string.Join(',', Enumerable.Range(1, Count).Select(id => $"{id}@127.0.0.1:{ports[Count + id - 1]}"));
        return Task.WhenAll(Enumerable.Range(1, Count).Select(id => InProcessBroker.StartAsync(
        [
            "cluster.id=BrokersOfOneProcess_ab",
            $"node.id={id}",
            "process.roles=broker,controller",
            $"controller.quorum.voters={voters}",
            "controller.listener.names=CONTROLLER",
            $"listeners=PLAINTEXT://127.0.0.1:{ports[id - 1]},CONTROLLER://127.0.0.1:{ports[Count + id - 1]}",
            "log.dirs=/a,/b",
            $"replica.lag.time.max.ms={LagTime.TotalMilliseconds}",
        ])));
    }

    /// <summary>The idle partitions whose replica on the last broker is in sync.</summary>
    private static int[] InSync(IAdminClient admin) =>
        [.. admin.GetMetadata(Idle, Wait.Limit).Topics.Single().Partitions.Where(partition => partition.InSyncReplicas.Contains(Count)).Select(partition => partition.PartitionId)];

    /// <summary>Writes to each idle partition once, one after the other.</summary>
    private static async Task<TimeSpan> SlowestWriteAsync(IProducer<Null, long> producer)
    {
        TimeSpan slowest = TimeSpan.Zero;
        for (int partition = 0; partition < Partitions; partition++)
        {
            long start = TimeProvider.System.GetTimestamp();
            await producer.ProduceAsync(new TopicPartition(Idle, partition), new Message<Null, long> { Value = partition });
            TimeSpan time = TimeProvider.System.GetElapsedTime(start);
            slowest = time > slowest ? time : slowest;
        }

        return slowest;
    }
}
