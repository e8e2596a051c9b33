using Compat.Testing.Tests.Clients;
using Confluent.Kafka;

namespace Compat.Testing.Tests.Typed;

/// <summary>A payment or an invoice, apart from its format.</summary>
public sealed record Entry(string Status, int Amount);

/// <summary>What a twin of <see cref="Billing{T}"/> does wrong.</summary>
public enum BillingDefect
{
    None,
    NoTax,
    BillsRefusals,
    NotIdempotent,
    WritesText,
}

/// <summary>An application's value type and its serializers.</summary>
/// <param name="Create">Converts an entry to that type.</param>
/// <param name="Inspect">Converts it back.</param>
/// <param name="Configure">Gives the clients their serializers.</param>
/// <param name="View">Creates a test's view.</param>
internal sealed record BillingFormat<T>(
    Func<Entry, T> Create,
    Func<T, Entry> Inspect,
    Action<ProducerBuilder<long, T>, ConsumerBuilder<long, T>> Configure,
    Func<KafkaTopic, KafkaTopic<T>> View);

/// <summary>A service with Confluent's clients. It writes an invoice with tax for each accepted payment.</summary>
internal sealed class Billing<T> : IAsyncDisposable
{
    public const int Tax = 19;

    private readonly CancellationTokenSource _stopping = new();
    private readonly TestKafka _kafka;
    private readonly BillingFormat<T> _format;
    private readonly BillingDefect _defect;
    private readonly Task _running;

    public Billing(TestKafka kafka, BillingFormat<T> format, BillingDefect defect)
    {
        _kafka = kafka;
        _format = format;
        _defect = defect;
        _running = Task.Run(RunAsync);
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        _stopping.Dispose();
    }

    private async Task RunAsync()
    {
        string servers = _kafka.BootstrapServers;
        var writing = new ProducerConfig { BootstrapServers = servers, EnableIdempotence = _defect != BillingDefect.NotIdempotent };
        var reading = new ConsumerConfig { BootstrapServers = servers, GroupId = "billing", EnableAutoCommit = false };
        ShopStyle.ShortenTimers(writing, reading);
        ProducerBuilder<long, T> producers = new ProducerBuilder<long, T>(writing).SetLogHandler((_, _) => { });
        ConsumerBuilder<long, T> consumers = new ConsumerBuilder<long, T>(reading).SetLogHandler((_, _) => { });
        _format.Configure(producers, consumers);
        using IProducer<long, T> producer = producers.Build();
        using IConsumer<long, T> consumer = consumers.Build();
        consumer.Assign(new TopicPartitionOffset("payments", 0, 0));
        try
        {
            while (true)
            {
                await BillAsync(producer, consumer.Consume(_stopping.Token).Message);
            }
        }
        catch (OperationCanceledException)
        {
            // The test has ended.
        }
    }

    private async Task BillAsync(IProducer<long, T> producer, Message<long, T> message)
    {
        Entry payment = _format.Inspect(message.Value);
        if (_defect == BillingDefect.WritesText)
        {
            using IProducer<long, string> plain = new DependentProducerBuilder<long, string>(producer.Handle).Build();
            await plain.ProduceAsync("invoices", new() { Key = message.Key, Value = payment.ToString() }, _stopping.Token);
        }
        else if (payment.Status == "PAID" || _defect == BillingDefect.BillsRefusals)
        {
            Entry invoice = payment with { Amount = payment.Amount + (_defect == BillingDefect.NoTax ? 0 : Tax) };
            await producer.ProduceAsync("invoices", new() { Key = message.Key, Value = _format.Create(invoice) }, _stopping.Token);
        }
    }
}

/// <summary>An application's own serializer for both directions.</summary>
internal sealed class OwnSerializer<T>(Func<byte[], T> read, Func<T, byte[]> write) : ISerializer<T>, IDeserializer<T>
{
    public void Configure(ProducerBuilder<long, T> producer, ConsumerBuilder<long, T> consumer)
    {
        producer.SetValueSerializer(this);
        consumer.SetValueDeserializer(this);
    }

    byte[] ISerializer<T>.Serialize(T data, SerializationContext context) => write(data);

    T IDeserializer<T>.Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context) => read(data.ToArray());
}
