using System.Text.Json;
using Confluent.Kafka;

namespace Orders;

/// <summary>Reads payments, whose keys are the orders' ids. An offset is committed when the payment is stored.</summary>
public sealed class PaymentReader(OrderStore store, IConfiguration configuration, ILogger<PaymentReader> logger) : BackgroundService
{
    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.Factory.StartNew(() => Read(stoppingToken), TaskCreationOptions.LongRunning);

    private void Read(CancellationToken stopping)
    {
        using IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(new ConsumerConfig
        {
            BootstrapServers = configuration["Kafka"],
            GroupId = "orders",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoCommit = false,
            AllowAutoCreateTopics = true,
        }).Build();
        consumer.Subscribe("payments");
        try
        {
            while (true)
            {
                ReadOne(consumer, stopping);
            }
        }
        catch (OperationCanceledException)
        {
            consumer.Close();
        }
    }

    private void ReadOne(IConsumer<string, string> consumer, CancellationToken stopping)
    {
        try
        {
            ConsumeResult<string, string> payment = consumer.Consume(stopping);
            store.Pay(payment.Message.Key, JsonSerializer.Deserialize<Payment>(payment.Message.Value, Events.Json)!);
            consumer.Commit(payment);
        }
        catch (KafkaException e)
        {
            // The payment comes again, to this process or to another one.
            logger.LogWarning("Reading payments failed: {Reason}", e.Error.Reason);
        }
        catch (JsonException e)
        {
            logger.LogError(e, "A payment cannot be read, and is skipped");
        }
    }
}
