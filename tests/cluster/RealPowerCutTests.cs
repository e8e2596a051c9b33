using System.Collections.Concurrent;
using Compat.Clients.Tests.Broker;
using Compat.Cluster.Tests.Brokers;
using Compat.Server.Tests.Hosting;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Cluster.Tests;

/// <summary>A broker process on a real ext4 loses its power while clients write.</summary>
[Trait("Needs", "Time")]
public sealed class RealPowerCutTests : IDisposable
{
    private const string Events = "events";
    private const string Transfers = "transfers";
    private const string Group = "readers";
    private const int Partitions = 3;
    private const int Cuts = 2;
    private const int StepsBeforeCut = 20;

    private readonly LoopVolume _volume = new();
    private readonly HeldPorts _ports = new(1);
    private readonly ConcurrentQueue<string> _records = [];
    private readonly ConcurrentDictionary<TopicPartition, long> _commits = [];
    private readonly ConcurrentQueue<string> _transactions = [];
    private ServerProcess? _broker;

    private Dictionary<string, string> ClientSettings => new()
    {
        ["bootstrap.servers"] = $"127.0.0.1:{_ports[0]}",
        ["reconnect.backoff.max.ms"] = "200",
        ["log_level"] = "0",
    };

    public void Dispose()
    {
        _broker?.Dispose();
        _volume.Dispose();
        _ports.Dispose();
    }

    [Fact]
    public async Task Acknowledged_records_commits_and_transactions_survive_power_cuts()
    {
        await _volume.CreateAsync();
        await StartBrokerAsync();
        using (IAdminClient admin = new AdminClientBuilder(ClientSettings).Build())
        {
            await admin.CreateTopicsAsync([Topic(Events), Topic(Transfers)]);
        }

        for (int cut = 0; cut < Cuts; cut++)
        {
            await CutPowerUnderLoadAsync(cut);

            // A new producer with the transactional id waits for the markers of the last commit.
            CreateTransactionalProducer().Dispose();
            using IConsumer<Null, string> consumer = CreateConsumer();
            Assert.Equal(_records.Order(), ReadAll(consumer, Events).Select(record => Describe(record.TopicPartitionOffset, record.Message.Value)).Order());
            Assert.Equal(_commits, consumer.Committed(_commits.Keys, Wait.Limit).ToDictionary(each => each.TopicPartition, each => each.Offset.Value));
            Assert.Equal(
                _transactions.SelectMany(value => Enumerable.Repeat(value, Partitions)).Order(),
                ReadAll(consumer, Transfers).Select(record => record.Message.Value).Order());
            Assert.DoesNotContain(_broker!.Output, line => line.Contains(" lost", StringComparison.Ordinal));
        }

        static TopicSpecification Topic(string name) => new() { Name = name, NumPartitions = Partitions, ReplicationFactor = 1 };
    }

    private static string Describe(TopicPartitionOffset place, string value) => $"{value} at {place.Partition.Value}:{place.Offset.Value}";

    private static List<ConsumeResult<Null, string>> ReadAll(IConsumer<Null, string> consumer, string topic)
    {
        List<ConsumeResult<Null, string>> records = [];
        consumer.Assign(Enumerable.Range(0, Partitions).Select(partition => new TopicPartitionOffset(topic, partition, Offset.Beginning)));
        HashSet<int> ended = [];
        while (ended.Count < Partitions)
        {
            ConsumeResult<Null, string> result = consumer.Consume(Wait.Limit) ?? throw new TimeoutException($"{topic} has no end.");
            if (result.IsPartitionEOF)
            {
                ended.Add(result.Partition.Value);
            }
            else
            {
                records.Add(result);
            }
        }

        return records;
    }

    // Each client has a request in flight at the cut, and completes it with the next process.
    private async Task CutPowerUnderLoadAsync(int cut)
    {
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(new ProducerConfig(ClientSettings)
        {
            EnableIdempotence = true,
            MessageTimeoutMs = (int)Wait.Limit.TotalMilliseconds,
        }).Build();
        using IProducer<Null, string> transactional = CreateTransactionalProducer();
        using IConsumer<Null, string> consumer = CreateConsumer();

        bool isCut = false;
        Action<int>[] clients = [step => Produce(producer, $"{cut}/{step}", step), step => Transfer(transactional, $"{cut}/{step}"), step => Commit(consumer, step)];
        int[] steps = new int[clients.Length];
        Task[] running = [.. clients.Select((client, index) => Task.Factory.StartNew(
            () =>
            {
                while (!Volatile.Read(ref isCut))
                {
                    client(steps[index]);
                    Interlocked.Increment(ref steps[index]);
                }
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default))];
        try
        {
            await Wait.UntilAsync(() => steps.Min() >= StepsBeforeCut || running.Any(client => client.IsFaulted), "all clients make progress");
            _broker!.Dispose();
            _broker = null;
            Volatile.Write(ref isCut, true);
            await _volume.CutPowerAsync();
            await StartBrokerAsync();
        }
        finally
        {
            // No client may be disposed of during a call.
            Volatile.Write(ref isCut, true);
            await Task.WhenAll(running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        await Task.WhenAll(running);
    }

    private void Produce(IProducer<Null, string> producer, string value, int step)
    {
        DeliveryResult<Null, string> result = producer.ProduceAsync(new TopicPartition(Events, step % Partitions), new() { Value = value }).GetAwaiter().GetResult();
        _records.Enqueue(Describe(result.TopicPartitionOffset, value));
    }

    private void Transfer(IProducer<Null, string> producer, string value)
    {
        producer.BeginTransaction();
        for (int partition = 0; partition < Partitions; partition++)
        {
            producer.Produce(new TopicPartition(Transfers, partition), new() { Value = value });
        }

        producer.CommitTransaction(Wait.Limit);
        _transactions.Enqueue(value);
    }

    // The partitions take turns, so that the commit in flight does not hide the loss of the earlier ones.
    private void Commit(IConsumer<Null, string> consumer, int step)
    {
        var partition = new TopicPartition(Events, step % Partitions);
        long offset = _commits.GetValueOrDefault(partition) + 1;
        Eventually.Holds(() => Record.Exception(() => consumer.Commit([new TopicPartitionOffset(partition, offset)])) is null);
        _commits[partition] = offset;
    }

    private IProducer<Null, string> CreateTransactionalProducer()
    {
        IProducer<Null, string> producer = new ProducerBuilder<Null, string>(new ProducerConfig(ClientSettings) { TransactionalId = "bank" }).Build();
        producer.InitTransactions(Wait.Limit);
        return producer;
    }

    private IConsumer<Null, string> CreateConsumer() => new ConsumerBuilder<Null, string>(new ConsumerConfig(ClientSettings)
    {
        GroupId = Group,
        EnableAutoCommit = false,
        EnablePartitionEof = true,
        FetchWaitMaxMs = 10,
    }).Build();

    private async Task StartBrokerAsync()
    {
        (string file, string[] arguments) = BrokerBinary.Command(null);
        string[] settings =
        [
            $"log.dirs={_volume.Path}/data", $"listeners=PLAINTEXT://127.0.0.1:{_ports[0]}", "offsets.topic.num.partitions=2", "transaction.state.log.num.partitions=2",
        ];
        _broker = ServerProcess.StartCommand([.. _volume.Enter, file, .. arguments, .. settings.SelectMany(setting => new[] { "--override", setting })]);
        await _broker.ReadyAsync();
    }
}
