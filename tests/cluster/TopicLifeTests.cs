using Compat.Cluster.Tests.Brokers;
using Compat.Cluster.Tests.Workloads;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Cluster.Tests;

/// <summary>
/// A topic made, filled, read and deleted again and again, while clients go on writing to its name and reading from it: no record of
/// a former one is seen, and nothing stays behind.
/// </summary>
[Trait("Needs", "Time")]
public class TopicLifeTests
{
    private const string Topic = "again";
    private const int RecordsEach = 3;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Nothing_of_a_deleted_topic_is_seen_or_kept(int brokers)
    {
        SystemFeatures.RequireProcFiles();
        await using ProcessCluster cluster = await StartAsync(deleteDelayMs: 500, brokers);
        await using TopicLoad load = new(cluster.Bootstrap, Topic);
        await RecreateAsync(cluster, load, rounds: 1);
        string[] handles = Handles(cluster);

        await RecreateAsync(cluster, load, FaultScale.Rounds(atLeast: brokers == 1 ? 5 : 2));

        bool isTidy = await Wait.IsSoonAsync(() => Directories(cluster) == 0 && Handles(cluster).Length <= handles.Length + (5 * brokers), TimeSpan.FromSeconds(30));
        Assert.True(isTidy, $"{Directories(cluster)} directories remain, and these handles are new: {string.Join(", ", Handles(cluster).Except(handles))}");
    }

    /// <summary>
    /// The new topic has more records than the consumer had read of the former one, so only the leader epoch tells that its position
    /// is none in this topic (KIP-320).
    /// </summary>
    [Fact]
    public async Task A_consumer_reads_a_recreated_topic_from_its_beginning()
    {
        await using ProcessCluster cluster = await StartAsync(deleteDelayMs: 500);
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = cluster.Bootstrap }).Build();
        using IConsumer<Ignore, string> consumer = new ConsumerBuilder<Ignore, string>(new ConsumerConfig
        {
            BootstrapServers = cluster.Bootstrap,
            GroupId = "again",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            FetchWaitMaxMs = 50,
        }).Build();
        await admin.CreateTopicsAsync([SpecificationOf(cluster)]);
        await ProduceAsync(cluster, round: 0, records: RecordsEach);
        consumer.Assign(new TopicPartitionOffset(Topic, 0, Offset.Beginning));
        Assert.Equal(Values(round: 0, RecordsEach), Consume(consumer, RecordsEach));

        // A consumer that does not look meanwhile: what it asks for by itself, it asks of the new topic.
        consumer.Pause([new TopicPartition(Topic, 0)]);
        await admin.DeleteTopicsAsync([Topic]);
        await admin.CreateTopicsAsync([SpecificationOf(cluster)]);
        await ProduceAsync(cluster, round: 1, records: 2 * RecordsEach);
        consumer.Resume([new TopicPartition(Topic, 0)]);

        Assert.Equal(Values(round: 1, 2 * RecordsEach), Consume(consumer, 2 * RecordsEach));
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task The_check_finds_files_that_stay()
    {
        await using ProcessCluster cluster = await StartAsync(deleteDelayMs: 3_600_000);
        await using TopicLoad load = new(cluster.Bootstrap, Topic);

        await RecreateAsync(cluster, load, rounds: 2);

        Assert.Equal(2, Directories(cluster));
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task The_check_finds_records_of_a_former_topic()
    {
        await using ProcessCluster cluster = await StartAsync(deleteDelayMs: 500);
        await using TopicLoad load = new(cluster.Bootstrap, Topic);
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = cluster.Bootstrap }).Build();
        await admin.CreateTopicsAsync([SpecificationOf(cluster)]);
        await load.ReachesAsync();

        // Said to be deleted, and not deleted.
        load.OnDeleting();

        Assert.NotEmpty(load.GoneAmong(await Task.Run(() => Read(cluster))));
    }

    // A replica on every broker.
    private static TopicSpecification SpecificationOf(ProcessCluster cluster) =>
        new() { Name = Topic, NumPartitions = 1, ReplicationFactor = (short)cluster.Nodes.Count };

    private static IEnumerable<string> Values(int round, int records) => Enumerable.Range(0, records).Select(index => $"{round}/{index}");

    private static List<string> Consume(IConsumer<Ignore, string> consumer, int records)
    {
        List<string> values = [];
        while (values.Count < records)
        {
            try
            {
                ConsumeResult<Ignore, string>? record = consumer.Consume(Wait.Limit);
                Assert.NotNull(record);
                values.Add(record.Message.Value);
            }
            catch (ConsumeException)
            {
                // The topic is gone, and comes again.
            }
        }

        return values;
    }

    private static Task<ProcessCluster> StartAsync(int deleteDelayMs, int brokers = 1) => ProcessCluster.StartAsync(brokers, new Dictionary<string, string>
    {
        ["offsets.topic.replication.factor"] = "1",
        ["log.segment.delete.delay.ms"] = $"{deleteDelayMs}",
        ["auto.create.topics.enable"] = "false",
    });

    private static async Task RecreateAsync(ProcessCluster cluster, TopicLoad load, int rounds)
    {
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = cluster.Bootstrap }).Build();
        for (int round = 0; round < rounds; round++)
        {
            await admin.CreateTopicsAsync([SpecificationOf(cluster)]);
            load.OnCreated();
            await ProduceAsync(cluster, round, RecordsEach);
            await load.ReachesAsync();
            List<string> values = await Task.Run(() => Read(cluster));
            Assert.Empty(load.GoneAmong(values));
            Assert.Equal(
                Values(round, RecordsEach),
                values.Where(value => !value.StartsWith(TopicLoad.Prefix, StringComparison.Ordinal)));
            load.OnDeleting();
            await admin.DeleteTopicsAsync([Topic]);
        }
    }

    private static async Task ProduceAsync(ProcessCluster cluster, int round, int records)
    {
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = cluster.Bootstrap, LingerMs = 0 }).Build();
        for (int index = 0; index < records; index++)
        {
            await producer.ProduceAsync(new TopicPartition(Topic, 0), new Message<Null, string> { Value = $"{round}/{index}" });
        }
    }

    // What the topic holds now. A reader that waits for the end instead may never see it, as the load goes on.
    private static List<string> Read(ProcessCluster cluster)
    {
        using IConsumer<Ignore, string> consumer = new ConsumerBuilder<Ignore, string>(
            new ConsumerConfig { BootstrapServers = cluster.Bootstrap, GroupId = "reader", EnableAutoCommit = false, FetchWaitMaxMs = 50 }).Build();
        TopicPartition partition = new(Topic, 0);
        long end = consumer.QueryWatermarkOffsets(partition, Wait.Limit).High;
        consumer.Assign(new TopicPartitionOffset(partition, Offset.Beginning));
        return Consume(consumer, checked((int)end));
    }

    private static int Directories(ProcessCluster cluster) => cluster.Nodes.Sum(node => Directory.GetDirectories(node.DataDirectory, $"{Topic}-*").Length);

    // The runtime keeps two handles for each assembly, and may load one at any time.
    private static string[] Handles(ProcessCluster cluster) =>
    [
        .. cluster.Nodes.SelectMany(node => Directory.GetFiles($"/proc/{node.ProcessId}/fd")).Select(handle => new FileInfo(handle).LinkTarget).OfType<string>()
            .Where(target => Path.GetExtension(target) is not (".dll" or ".pdb")),
    ];
}
