using System.Buffers.Binary;
using Compat.Cluster.Tests.Brokers;
using Compat.Load.Failover;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Cluster.Tests;

/// <summary>
/// kill -9 of the leader in the middle of each five thousand records of one idempotent producer: what is read afterwards is what was sent,
/// in its order and no more.
/// </summary>
public class LeaderKillTests
{
    private const string Topic = "killed";
    private const int RecordsARound = 5_000;
    private const int RecordBytes = 512;

    // The session of a broker, 9 s, and 2 s more; its broken connections are noticed long before.
    private static readonly TimeSpan LedAgain = TimeSpan.FromSeconds(11);

    [Fact]
    public async Task The_partition_has_exactly_what_was_sent_and_the_check_sees_one_record_that_is_there_twice()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync();
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = cluster.Bootstrap }).Build();
        await admin.CreateTopicsAsync([new TopicSpecification { Name = Topic, NumPartitions = 1, ReplicationFactor = 3 }]);
        using (IProducer<Null, byte[]> producer = NewProducer(cluster, isIdempotent: true))
        {
            for (int round = 0; round < FaultScale.Rounds(atLeast: 1); round++)
            {
                Task<DeliveryResult<Null, byte[]>>[] sends = [.. Enumerable.Range(round * RecordsARound, RecordsARound).Select(index => SendAsync(producer, index))];
                await sends[RecordsARound / 10];
                await KillLeaderAsync(cluster, admin);
                await Task.WhenAll(sends).WaitAsync(Wait.Limit);
                await cluster.StartAllAsync();
                await ClusterState.WholeAsync(cluster.Node(1).Bootstrap, Topic);
            }
        }

        int sent = FaultScale.Rounds(atLeast: 1) * RecordsARound;
        Assert.Equal(Enumerable.Range(0, sent), Read(cluster));

        // A retry that nobody recognizes.
        using (IProducer<Null, byte[]> forgetful = NewProducer(cluster, isIdempotent: false))
        {
            await SendAsync(forgetful, sent - 1);
        }

        Assert.NotEqual(Enumerable.Range(0, sent), Read(cluster));
    }

    private static async Task KillLeaderAsync(ProcessCluster cluster, IAdminClient admin)
    {
        int leader = LeaderIn(admin);
        cluster.Node(leader).Kill();
        bool isLed = await Wait.IsSoonAsync(() => LeaderIn(admin) is >= 0 and int next && next != leader, LedAgain);
        Assert.True(isLed, $"nobody leads what node {leader} led\n{cluster.Output}");
    }

    private static int LeaderIn(IAdminClient admin) => admin.GetMetadata(Topic, Wait.Limit).Topics.Single().Partitions.Single().Leader;

    private static IProducer<Null, byte[]> NewProducer(ProcessCluster cluster, bool isIdempotent) => new ProducerBuilder<Null, byte[]>(new ProducerConfig
    {
        BootstrapServers = cluster.Bootstrap,
        EnableIdempotence = isIdempotent,
        Acks = Acks.All,
        LingerMs = 1,
        BatchSize = 64 * 1024,
    }).SetLogHandler((_, _) => { }).SetErrorHandler((_, _) => { }).Build();

    private static Task<DeliveryResult<Null, byte[]>> SendAsync(IProducer<Null, byte[]> producer, int index)
    {
        byte[] value = new byte[RecordBytes];
        BinaryPrimitives.WriteInt32BigEndian(value, index);
        return producer.ProduceAsync(new TopicPartition(Topic, 0), new Message<Null, byte[]> { Value = value });
    }

    private static List<int> Read(ProcessCluster cluster)
    {
        using IConsumer<Null, byte[]> consumer = new ConsumerBuilder<Null, byte[]>(
            new ConsumerConfig { BootstrapServers = cluster.Bootstrap, GroupId = "reader", EnableAutoCommit = false, EnablePartitionEof = true }).Build();
        consumer.Assign(new TopicPartitionOffset(Topic, 0, Offset.Beginning));
        List<int> indexes = [];
        while (consumer.Consume(Wait.Limit) is { IsPartitionEOF: false } record)
        {
            Assert.Equal(indexes.Count, record.Offset.Value);
            indexes.Add(BinaryPrimitives.ReadInt32BigEndian(record.Message.Value));
        }

        return indexes;
    }
}
