using System.Net;
using System.Net.Sockets;
using Confluent.Kafka;

namespace Compat.Testing.Tests.Clients;

/// <summary>What a broken twin of <see cref="Shop"/> does wrong.</summary>
public enum Defect
{
    None,
    NotIdempotent,
    NoRetries,
    NeedsEveryBroker,
    EmptyTombstone,
    BillsEverything,
    NeverCommits,
    CommitsFirst,
    StopsAfterRemoval,
    MisspellsGroup,
}

/// <summary>
/// The application of the testing guide. It announces orders in the background, and writes an invoice for each payment. Its clients
/// keep their default timeouts.
/// </summary>
internal sealed class Shop : IAsyncDisposable
{
    private readonly Defect _defect = Twin.Value;
    private readonly CancellationTokenSource _stopping = new();
    private readonly string _servers;
    private readonly IProducer<string, string?> _producer;
    private readonly Task _billing;

    public Shop(string servers)
    {
        _servers = servers;
        var config = new ProducerConfig
        {
            BootstrapServers = servers,
            EnableIdempotence = _defect is not (Defect.NotIdempotent or Defect.NoRetries),
            MessageSendMaxRetries = _defect == Defect.NoRetries ? 0 : null,
        };
        _producer = new ProducerBuilder<string, string?>(config).SetLogHandler((_, _) => { }).Build();
        _billing = Task.Run(BillAsync);
    }

    /// <summary>The defect of the shops that the current test creates, so that a printed test runs unchanged against both.</summary>
    public static AsyncLocal<Defect> Twin { get; } = new();

    public void Place(string id)
    {
        if (_defect != Defect.NeedsEveryBroker || _servers.Split(',').All(IsReachable))
        {
            _producer.Produce("orders", new() { Key = id, Value = "placed" });
        }
    }

    public void Cancel(string id) => _producer.Produce("orders", new() { Key = id, Value = _defect == Defect.EmptyTombstone ? "" : null });

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _billing;
        _producer.Dispose();
        _stopping.Dispose();
    }

    private static bool IsReachable(string address)
    {
        try
        {
            using var client = new TcpClient();
            client.Connect(IPAddress.Loopback, new Uri($"tcp://{address}").Port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private async Task BillAsync()
    {
        var config = new ConsumerConfig
        {
            BootstrapServers = _servers,
            GroupId = _defect == Defect.MisspellsGroup ? "biling" : "billing",
            EnableAutoCommit = false,
        };
        using IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(config).SetLogHandler((_, _) => { })
            .SetPartitionsLostHandler(OnRemoved).Build();
        consumer.Subscribe("payments");
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                await BillNextAsync(consumer);
            }
            catch (Exception e) when (e is KafkaException or OperationCanceledException)
            {
                // The test's assertions judge the outcome.
            }
        }

        consumer.CloseInTime();
    }

    private void OnRemoved(IConsumer<string, string> consumer, List<TopicPartitionOffset> partitions)
    {
        if (_defect == Defect.StopsAfterRemoval)
        {
            consumer.Unsubscribe();
        }
    }

    private async Task BillNextAsync(IConsumer<string, string> consumer)
    {
        ConsumeResult<string, string> payment = consumer.Consume(_stopping.Token);
        if (_defect == Defect.CommitsFirst)
        {
            consumer.Commit(payment);
        }

        if (payment.Message.Value == "paid" || _defect == Defect.BillsEverything)
        {
            await _producer.ProduceAsync("invoices", new() { Key = payment.Message.Key, Value = "billed" }, _stopping.Token);
        }

        if (_defect != Defect.NeverCommits)
        {
            consumer.Commit(payment);
        }
    }
}
