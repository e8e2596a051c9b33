using System.Collections.Concurrent;
using Compat.Clients.Tests.Drivers;
using Compat.Cluster.Tests.Brokers;
using Compat.Load.Failover;
using Compat.Load.Librdkafka;
using Compat.Load.Protocol;
using Compat.Wire.Messages;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using ErrorCode = Compat.Wire.ErrorCode;

namespace Compat.Cluster.Tests;

/// <summary>
/// Twenty workers of a share group, one in ten of which fails or crashes, while brokers are killed: every record is done or a dead letter, and none is delivered
/// more often than its limit and the kills since its first delivery.
/// </summary>
[Trait("Needs", "Time")]
public class QueueTests
{
    private const string Topic = "queue";
    private const string DeadLetters = "dlq.queue";
    private const string Group = "workers";
    private const int Workers = 20;
    private const int Partitions = 4;
    private const int RecordsARound = 5_000;
    private const int MaxDeliveries = 5;

    private static readonly Dictionary<string, string> Settings = new()
    {
        ["default.replication.factor"] = "3",
        ["min.insync.replicas"] = "2",
        ["offsets.topic.num.partitions"] = "5",
        ["share.coordinator.state.topic.num.partitions"] = "5",
    };

    private readonly ConcurrentDictionary<string, (int Count, int Kills)> _deliveries = new();
    private readonly ConcurrentQueue<string> _tooOften = new();
    private readonly ConcurrentDictionary<string, bool> _done = new();
    private volatile int _kills;

    [Fact]
    public async Task Every_record_is_done_or_a_dead_letter_whoever_is_killed()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(settings: Settings);
        await PrepareAsync(cluster);
        int rounds = FaultScale.Rounds(atLeast: 2);
        using var ending = new CancellationTokenSource();
        Task burying = Task.Run(() => ReadDeadLetters(cluster.Bootstrap, ending.Token));
        ShareConsumer[] workers = [.. Enumerable.Range(0, Workers).Select(worker => new ShareConsumer(cluster.Bootstrap, Group, Topic, record => Work(worker, record)))];
        try
        {
            for (int round = 0; round < rounds; round++)
            {
                Task sending = SendAsync(cluster.Bootstrap, round);
                await UntilDoneAsync((round * RecordsARound) + (RecordsARound / 4), workers);
                _kills++;
                cluster.Node((await ClusterState.WholeAsync(cluster.Bootstrap.Split(',')[0], Topic)).Leaders[round % Partitions]).Kill();
                await sending;
                await cluster.StartAllAsync();
            }

            await UntilDoneAsync(rounds * RecordsARound, workers);
            long lag = -1;
            await Wait.UntilAsync(async () => (lag = await LagAsync(cluster.Bootstrap)) == 0, () => Task.FromResult($"the group is at the end, and not {lag} records behind"));
        }
        finally
        {
            await Task.WhenAll(workers.Select(worker => worker.DisposeAsync().AsTask()));
            await ending.CancelAsync();
            await burying;
        }

        Assert.Empty(_tooOften);
    }

    [Fact]
    public async Task Each_broker_writes_dead_letters_wherever_their_topic_is()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(settings: Settings);
        await PrepareAsync(cluster, new TopicSpecification { Name = Topic, NumPartitions = 3, ReplicasAssignments = new() { [0] = [1], [1] = [2], [2] = [3] } });
        using (IProducer<Null, string> producer = new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = cluster.Bootstrap }).Build())
        {
            await Task.WhenAll(Enumerable.Range(0, 3).Select(index => producer.ProduceAsync(new TopicPartition(Topic, index), new Message<Null, string> { Value = $"{index}" })));
        }

        using var ending = new CancellationTokenSource();
        Task burying = Task.Run(() => ReadDeadLetters(cluster.Bootstrap, ending.Token));
        await using (ShareConsumer worker = new(cluster.Bootstrap, Group, Topic, _ => ShareAnswer.Reject))
        {
            await UntilDoneAsync(3, [worker]);
        }

        await ending.CancelAsync();
        await burying;
    }

    private static async Task PrepareAsync(ProcessCluster cluster, TopicSpecification? topic = null)
    {
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = cluster.Bootstrap }).Build();
        await admin.CreateTopicsAsync(
        [
            topic ?? new TopicSpecification { Name = Topic, NumPartitions = Partitions, ReplicationFactor = 3 },
            new TopicSpecification { Name = DeadLetters, NumPartitions = 1, ReplicationFactor = 3, Configs = new() { ["errors.deadletterqueue.group.enable"] = "true" } },
        ]);
        (string Name, string Value)[] settings =
            [("share.auto.offset.reset", "earliest"), ("errors.deadletterqueue.topic.name", DeadLetters), ("errors.deadletterqueue.keep.record.enable", "true")];
        await admin.IncrementalAlterConfigsAsync(new()
        {
            [new ConfigResource { Type = ResourceType.Group, Name = Group }] =
                [.. settings.Select(setting => new ConfigEntry { Name = setting.Name, Value = setting.Value, IncrementalOperation = AlterConfigOpType.Set })],
        });
    }

    private static async Task SendAsync(string bootstrap, int round)
    {
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = bootstrap, EnableIdempotence = true, LingerMs = 5 })
            .SetLogHandler((_, _) => { }).SetErrorHandler((_, _) => { }).Build();
        await Task.WhenAll(Enumerable.Range(round * RecordsARound, RecordsARound).Select(value => producer.ProduceAsync(Topic, new Message<Null, string> { Value = $"{value}" })))
            .WaitAsync(Wait.Limit);
    }

    private ShareAnswer Work(int worker, SharedRecord record)
    {
        int kills = _kills;
        (int count, int killsBefore) = _deliveries.AddOrUpdate(record.Value, (1, kills), (_, known) => (known.Count + 1, known.Kills));
        if (count > MaxDeliveries + kills - killsBefore)
        {
            _tooOften.Enqueue($"{record} is the delivery {count}, with {kills - killsBefore} kills since the first");
        }

        if (worker == 0)
        {
            return record.Delivery % 2 == 0 ? ShareAnswer.Reject : ShareAnswer.Release;
        }

        if (worker == 10 && record.Delivery == 1 && record.Offset % 500 == 499)
        {
            throw new WorkerCrashException();
        }

        _done[record.Value] = true;
        return ShareAnswer.Accept;
    }

    private static async Task<long> LagAsync(string bootstrap)
    {
        // Each broker answers for the groups that it coordinates.
        foreach (string address in bootstrap.Split(','))
        {
            using KafkaConnection connection = await KafkaConnection.OpenAsync(address);
            DescribeShareGroupOffsetsResponse response = await connection.SendAsync(
                new DescribeShareGroupOffsetsRequest { Groups = [new() { GroupId = Group, Topics = [new() { TopicName = Topic, Partitions = [.. Enumerable.Range(0, Partitions)] }] }] });
            if (response.Groups[0].ErrorCode == ErrorCode.None && response.Groups[0].Topics[0].Partitions.TrueForAll(partition => partition.ErrorCode == ErrorCode.None && partition.Lag >= 0))
            {
                return response.Groups[0].Topics[0].Partitions.Sum(partition => partition.Lag);
            }
        }

        return -1;
    }

    private void ReadDeadLetters(string bootstrap, CancellationToken ending)
    {
        IConsumer<Null, string> consumer = new ConsumerBuilder<Null, string>(new ConsumerConfig { BootstrapServers = bootstrap, GroupId = "gravedigger" })
            .SetLogHandler((_, _) => { }).SetErrorHandler((_, _) => { }).Build();
        using FreedLater end = new(consumer);
        consumer.Assign(new TopicPartitionOffset(DeadLetters, 0, Offset.Beginning));
        while (!ending.IsCancellationRequested)
        {
            if (consumer.Consume(TimeSpan.FromMilliseconds(100)) is { } letter)
            {
                _done.TryAdd(letter.Message.Value, false);
            }
        }
    }

    private Task UntilDoneAsync(int records, ShareConsumer[] workers) => Wait.UntilAsync(
        () => _done.Count >= records,
        () => $"{_done.Count} of {records} records are done or dead letters; {_done.Count(record => !record.Value)} of them dead; the workers have {string.Join(" | ", workers.AsEnumerable())}");
}
