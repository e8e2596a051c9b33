using System.Text.RegularExpressions;
using Compat.Clients.Tests.Broker;
using Compat.Server.Tests.Hosting;
using Confluent.Kafka;

namespace Compat.Clients.Tests.Seeding;

/// <summary>A broker process on free ports, with its own default data directory and temporary directory, so that save and restore find no other broker.</summary>
internal sealed partial class SavingBroker : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private ServerProcess? _process;

    public string Bootstrap { get; private set; } = "";

    public string DataDirectory => Path.Combine(_folder.Path, "compat", "data");

    public string PathOf(string name) => Path.Combine(_folder.Path, name);

    private Dictionary<string, string> Variables =>
        new(TestEnvironment.TemporaryFilesIn(_folder.Path)) { ["COMPAT_DATA_HOME"] = _folder.Path, ["KAFKA_LISTENERS"] = "PLAINTEXT://127.0.0.1:0" };

    public async Task StartAsync(params string[] options)
    {
        (string file, string[] before) = BrokerBinary.Command(null);
        _process = ServerProcess.StartCommand(
            [file, .. before, "--override", "schema.registry.listeners=", "--override", "group.initial.rebalance.delay.ms=0", .. options], Variables);
        _process.Watch();
        await _process.ReadyAsync();
        Bootstrap = Ready().Match(_process.Output.First(Ready().IsMatch)).Groups[1].Value;
    }

    public void Kill()
    {
        _process?.Dispose();
        _process = null;
    }

    public async Task StopAsync()
    {
        _process!.Child.Terminate();
        Assert.True(await _process.Child.ExitsWithinAsync(Wait.Limit));
        Kill();
    }

    public async Task<(int ExitCode, string Output, string Error)> TryRunAsync(params string[] arguments)
    {
        (string file, string[] before) = BrokerBinary.Command(null);
        return (await ChildProcess.RunAsync(file, [.. before, .. arguments], Variables))!.Value;
    }

    public async Task<string> RunAsync(params string[] arguments)
    {
        (int code, string output, string error) = await TryRunAsync(arguments);
        Assert.Equal((0, ""), (code, error));
        return output;
    }

    /// <summary>The committed values of a partition, up to its end. An open transaction makes it fail.</summary>
    public async Task<List<string>> ReadAsync(string topic, int partition = 0) => await Task.Run(() =>
    {
        using IConsumer<Null, string> consumer = new ConsumerBuilder<Null, string>(
            new ConsumerConfig { BootstrapServers = Bootstrap, GroupId = "reader", EnableAutoCommit = false, EnablePartitionEof = true, FetchWaitMaxMs = 10 }).Build();
        consumer.Assign(new TopicPartitionOffset(topic, partition, Offset.Beginning));
        List<string> values = [];
        ConsumeResult<Null, string> result;
        while (!(result = consumer.Consume(Wait.Limit)).IsPartitionEOF)
        {
            values.Add(result.Message.Value);
        }

        Assert.Equal(consumer.GetWatermarkOffsets(result.TopicPartition).High, result.Offset);
        return values;
    });

    public IProducer<Null, string> Producer(string? transactionalId = null)
    {
        IProducer<Null, string> producer = new ProducerBuilder<Null, string>(
            new ProducerConfig { BootstrapServers = Bootstrap, EnableIdempotence = true, TransactionalId = transactionalId, ReconnectBackoffMaxMs = 200 })
            .SetLogHandler((_, _) => { }).Build();
        if (transactionalId is not null)
        {
            producer.InitTransactions(Wait.Limit);
        }

        return producer;
    }

    public void Dispose()
    {
        Kill();
        _folder.Dispose();
    }

    [GeneratedRegex(@" is ready on \w+://([0-9.]+:[0-9]+)")]
    private static partial Regex Ready();
}
