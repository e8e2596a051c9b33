using System.Text.Json;
using Confluent.Kafka;

namespace Orders;

/// <summary>Sends the outbox to Kafka, in order, and gives up orders that nobody has paid within an hour.</summary>
public sealed class OutboxPublisher(OrderStore store, IConfiguration configuration, TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan PaymentTime = TimeSpan.FromHours(1);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using IProducer<string, string> producer = new ProducerBuilder<string, string>(new ProducerConfig
        {
            BootstrapServers = configuration["Kafka"],
            EnableIdempotence = true,
            LingerMs = 0,
        }).Build();
        while (!stoppingToken.IsCancellationRequested)
        {
            foreach (Order order in store.UnpaidSince(time.GetUtcNow() - PaymentTime))
            {
                store.Finish(order.Id, "expired");
            }

            foreach (OutboxEvent next in store.Outbox)
            {
                string value = JsonSerializer.Serialize(next.Value, Events.Json);
                await producer.ProduceAsync("orders", new() { Key = next.Key, Value = value }, stoppingToken);
                store.Sent(next);
            }

            await Task.Delay(Pause, stoppingToken);
        }
    }
}
