using System.Collections.Concurrent;
using System.Globalization;
using Compat.Cluster.Tests.Brokers;
using Compat.Cluster.Tests.Workloads.Transactions;
using Compat.Load.Protocol;
using Compat.Wire.Messages;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Cluster.Tests;

/// <summary>
/// An application of Streamiz.Kafka.Net counts words with EXACTLY_ONCE while it is killed, and then the coordinator of its transactions: each word is
/// counted once.
/// </summary>
[Trait("Needs", "Time")]
public sealed class StreamizTests : IDisposable
{
    private const string Words = "words";
    private const string Counts = "counts";
    private const int Partitions = 2;
    private const int Keys = 3;
    private const int WordsARound = 300;

    private const int MostLines = 100;

    private readonly Dictionary<string, List<long>> _counts = [];
    private readonly ConcurrentQueue<string> _said = [];
    private ChildProcess? _application;
    private int _fed;
    private long _lastCount;

    // Longer than its session (6 s) and its transactions (10 s), which it may have to wait for. Each time that was not enough it is given more: a busy
    // machine may need as long for its start.
    private TimeSpan _longestSilence = TimeSpan.FromSeconds(25);

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Each_word_is_counted_once(int brokers)
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(brokers, new Dictionary<string, string>
        {
            ["offsets.topic.num.partitions"] = "3",
            ["transaction.state.log.num.partitions"] = "3",
            ["group.initial.rebalance.delay.ms"] = "0",
        });
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = cluster.Bootstrap }).Build();
        await admin.CreateTopicsAsync(new[] { Words, Counts }.Select(topic => new TopicSpecification { Name = topic, NumPartitions = Partitions, ReplicationFactor = (short)brokers }));
        IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(new ConsumerConfig
        {
            BootstrapServers = cluster.Bootstrap,
            GroupId = "reader",
            IsolationLevel = IsolationLevel.ReadCommitted,
            EnableAutoCommit = false,
        }).SetLogHandler((_, _) => { }).SetErrorHandler((_, _) => { }).Build();
        using FreedLater end = new(consumer);
        consumer.Assign(Enumerable.Range(0, Partitions).Select(partition => new TopicPartitionOffset(Counts, partition, Offset.Beginning)));
        Start(cluster);

        await FeedAsync(cluster);
        await CountedAsync(cluster, consumer, _fed - (WordsARound / 2));
        _application!.Kill();
        await CountedAsync(cluster, consumer, _fed);

        await FeedAsync(cluster);
        await CountedAsync(cluster, consumer, _fed - (WordsARound / 2));
        ClusterNode coordinator = await CoordinatorAsync(cluster);
        coordinator.Kill();
        if (brokers == 1)
        {
            await coordinator.StartAsync();
        }

        await CountedAsync(cluster, consumer, _fed);

        Assert.Equal(Keys, _counts.Count);
        Assert.All(_counts.Values, counts => Assert.Equal(Enumerable.Range(1, _fed / Keys).Select(count => (long)count), counts));
    }

    public void Dispose() => _application?.Dispose();

    private void Start(ProcessCluster cluster)
    {
        _application?.Dispose();
        _application = ChildProcess.Start("dotnet", [Path.Combine(Paths.Output, "Compat.StreamizClient.dll"), cluster.Bootstrap, $"{cluster.Nodes.Count}"], Keep);
        _lastCount = TimeProvider.System.GetTimestamp();
        Keep($"-- process {_application.Id} begins");
    }

    private void Keep(string line)
    {
        _said.Enqueue(line);
        if (_said.Count > MostLines)
        {
            _said.TryDequeue(out _);
        }
    }

    private async Task FeedAsync(ProcessCluster cluster)
    {
        using IProducer<string, string> producer = new ProducerBuilder<string, string>(new ProducerConfig { BootstrapServers = cluster.Bootstrap, EnableIdempotence = true }).Build();
        await Task.WhenAll(Enumerable.Range(_fed, WordsARound).Select(word => producer.ProduceAsync(
            new TopicPartition(Words, word % Keys % Partitions), new Message<string, string> { Key = $"word-{word % Keys}", Value = "" })));
        _fed += WordsARound;
    }

    /// <summary>
    /// Waits until so many counts are committed, and starts the application again when it has ended or counts nothing, as an operator would: its
    /// producer may wait for ever in SendOffsetsToTransaction after the broker was away (librdkafka issue 5511).
    /// </summary>
    private Task CountedAsync(ProcessCluster cluster, IConsumer<string, string> consumer, int words) => Wait.UntilAsync(
        () =>
        {
            bool isSilent = TimeProvider.System.GetElapsedTime(_lastCount) > _longestSilence;
            if (_application!.HasExited || isSilent)
            {
                _longestSilence *= isSilent ? 2 : 1;
                Start(cluster);
            }

            while (consumer.Consume(TimeSpan.Zero) is { } record)
            {
                if (!_counts.TryGetValue(record.Message.Key, out List<long>? counts))
                {
                    counts = _counts[record.Message.Key] = [];
                }

                counts.Add(long.Parse(record.Message.Value, CultureInfo.InvariantCulture));
                _lastCount = TimeProvider.System.GetTimestamp();
            }

            return _counts.Values.Sum(counts => counts.Count) >= words;
        },
        async () => $"""
            {words} words are counted; there are {string.Join(", ", _counts.Select(entry => $"{entry.Value.Count} of {entry.Key}"))}
            read up to {string.Join(", ", consumer.Assignment.Select(consumer.Position))}
            {string.Join('\n', await StableEnds.WaitAsync(cluster.Bootstrap, Counts, Partitions, TimeSpan.Zero))}
            {string.Join('\n', await StableEnds.WaitAsync(cluster.Bootstrap, Words, Partitions, TimeSpan.Zero))}
            committed: {await CommittedAsync(cluster)}
            {_application!.Evidence}
            {string.Join('\n', _said)}
            {cluster.Output}
            """);

    private static async Task<string> CommittedAsync(ProcessCluster cluster)
    {
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = cluster.Bootstrap }).Build();
        List<ListConsumerGroupOffsetsResult> found = await admin.ListConsumerGroupOffsetsAsync([new ConsumerGroupTopicPartitions("counting", null)]);
        return string.Join(", ", found.SelectMany(group => group.Partitions));
    }

    /// <summary>The broker that knows the application's transactional id.</summary>
    private static async Task<ClusterNode> CoordinatorAsync(ProcessCluster cluster)
    {
        foreach (ClusterNode node in cluster.Nodes)
        {
            using KafkaConnection connection = await KafkaConnection.OpenAsync(node.Bootstrap);
            if ((await connection.SendAsync(new ListTransactionsRequest())).TransactionStates.Count > 0)
            {
                return node;
            }
        }

        throw new InvalidOperationException("no broker knows a transactional id");
    }
}
