using Compat.Cluster.Tests.Brokers;
using Confluent.Kafka;

namespace Compat.Cluster.Tests.Maintenance;

/// <summary>compat save and compat restore for clusters of several processes.</summary>
[Trait("Needs", "Time")]
public sealed class BackupTests : IDisposable
{
    private const int Partitions = 3;
    private const int Writers = 3;

    private static readonly string[] Topics = ["left", "right"];

    private readonly TemporaryDirectory _directory = new();
    private int _commits;

    [Fact]
    public async Task A_backup_beside_transactions_has_each_one_wholly_with_its_offset_or_not_at_all()
    {
        await using ProcessCluster source = await ProcessCluster.StartAsync();
        var compat = new Commands("-b", source.Node(1).Bootstrap);
        await compat.HealthyAsync(brokers: 3);
        await File.WriteAllTextAsync(PathOf("topics.yaml"), "topics: {left: {partitions: 3}, right: {partitions: 3, configs: {cleanup.policy: compact}}}");
        await compat.RunAsync("apply", PathOf("topics.yaml"));
        using var stop = new CancellationTokenSource();
        Task[] writers = [.. Enumerable.Range(0, Writers).Select(id => Task.Factory.StartNew(() => Write(source.Bootstrap, id, stop.Token), TaskCreationOptions.LongRunning))];
        List<int> committedBefore = [];
        for (int backup = 0; backup < FaultScale.Rounds(atLeast: 1); backup++)
        {
            int wanted = _commits + 20;
            await Wait.UntilAsync(() => _commits >= wanted || writers.Any(writer => writer.IsCompleted), "more transactions");
            committedBefore.Add(_commits);
            await compat.RunAsync("save", PathOf($"{backup}.tar.zst"));
        }

        await stop.CancelAsync();
        await Task.WhenAll(writers);

        Assert.Contains("left", await compat.RefuseAsync("restore", PathOf("0.tar.zst")), StringComparison.Ordinal);
        for (int backup = 0; backup < committedBefore.Count; backup++)
        {
            await CheckRestoreAsync(PathOf($"{backup}.tar.zst"), committedBefore[backup]);
        }
    }

    [Fact]
    public async Task The_state_of_a_single_broker_gets_three_replicas_unless_the_file_is_cut()
    {
        string file = Path.Combine(Paths.Repository, "tests", "server", "Released", "b3a03454-state.tar.zst");
        await File.WriteAllBytesAsync(PathOf("cut.tar.zst"), (await File.ReadAllBytesAsync(file))[..^200]);
        await using ProcessCluster cluster = await ProcessCluster.StartAsync();
        var compat = new Commands("-b", cluster.Node(1).Bootstrap);
        await compat.HealthyAsync(brokers: 3);

        await compat.RefuseAsync("restore", PathOf("cut.tar.zst"));
        Assert.DoesNotContain("orders", await compat.RunAsync("topics", "--list"), StringComparison.Ordinal);
        await compat.RunAsync("restore", file);

        Assert.Contains("ReplicationFactor: 3", await compat.RunAsync("topics", "--describe", "--topic", "orders"), StringComparison.Ordinal);
    }

    public void Dispose() => _directory.Dispose();

    private static async Task CheckRestoreAsync(string file, int committedBefore)
    {
        await using ProcessCluster target = await ProcessCluster.StartAsync();
        var compat = new Commands("-b", target.Node(2).Bootstrap);
        await compat.HealthyAsync(brokers: 3);
        await compat.RunAsync("restore", file);

        // An interrupted restore is continued by the same command, so a second run must add nothing.
        await compat.RunAsync("restore", file);

        ILookup<string, string> transactions = ReadAll(target.Bootstrap).ToLookup(record => record.Message.Key, record => record.TopicPartition.ToString());
        Assert.InRange(transactions.Count, committedBefore, int.MaxValue);
        Assert.All(transactions, parts => Assert.Equal((Topics.Length * Partitions, Topics.Length * Partitions), (parts.Count(), parts.Distinct().Count())));
        for (int writer = 0; writer < Writers; writer++)
        {
            using IConsumer<string, string> group = NewConsumer(target.Bootstrap, $"writer-{writer}");
            long committed = Math.Max(0, group.Committed([new TopicPartition(Topics[0], 0)], Wait.Limit)[0].Offset);
            Assert.Equal(committed, transactions.Count(transaction => transaction.Key.StartsWith($"{writer}:", StringComparison.Ordinal)));
        }
    }

    private static List<ConsumeResult<string, string>> ReadAll(string bootstrap)
    {
        using IConsumer<string, string> consumer = NewConsumer(bootstrap, "reader");
        HashSet<TopicPartition> open = [.. AllPartitions()];
        consumer.Assign(open.Select(partition => new TopicPartitionOffset(partition, Offset.Beginning)));
        List<ConsumeResult<string, string>> records = [];
        while (open.Count > 0)
        {
            ConsumeResult<string, string> result = consumer.Consume(Wait.Limit);
            if (result.IsPartitionEOF)
            {
                open.Remove(result.TopicPartition);
                continue;
            }

            records.Add(result);
        }

        return records;
    }

    private static IEnumerable<TopicPartition> AllPartitions() => Topics.SelectMany(_ => Enumerable.Range(0, Partitions), (topic, index) => new TopicPartition(topic, index));

    private static IConsumer<string, string> NewConsumer(string bootstrap, string group) =>
        new ConsumerBuilder<string, string>(new ConsumerConfig { BootstrapServers = bootstrap, GroupId = group, EnablePartitionEof = true, EnableAutoCommit = false }).Build();

    /// <summary>Each transaction writes to all partitions, and commits the number of the writer's transactions as an offset. Every fifth is aborted.</summary>
    private void Write(string bootstrap, int id, CancellationToken stop)
    {
        using IConsumer<string, string> group = NewConsumer(bootstrap, $"writer-{id}");
        using IProducer<string, string> producer = new ProducerBuilder<string, string>(new ProducerConfig { BootstrapServers = bootstrap, TransactionalId = $"writer-{id}" }).Build();
        producer.InitTransactions(Wait.Limit);
        for (int attempt = 1, committed = 0; !stop.IsCancellationRequested; attempt++)
        {
            producer.BeginTransaction();
            foreach (TopicPartition partition in AllPartitions())
            {
                producer.Produce(partition, new Message<string, string> { Key = $"{id}:{attempt}", Value = "x" });
            }

            producer.Flush(Wait.Limit);
            producer.SendOffsetsToTransaction([new TopicPartitionOffset(Topics[0], 0, committed + 1)], group.ConsumerGroupMetadata, Wait.Limit);
            if (attempt % 5 == 0)
            {
                producer.AbortTransaction(Wait.Limit);
                continue;
            }

            producer.CommitTransaction(Wait.Limit);
            committed++;
            Interlocked.Increment(ref _commits);
        }
    }

    private string PathOf(string name) => Path.Combine(_directory.Path, name);
}
