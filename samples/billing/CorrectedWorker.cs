using System.Text;
using System.Text.Json;
using Confluent.Kafka;

namespace Billing;

/// <summary>Turns each order into at least one invoice, or into a dead letter.</summary>
internal static class CorrectedWorker
{
    private const int MaxAttempts = 5;

    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(200);

    public static async Task RunAsync(string servers, CancellationToken stopping)
    {
        var consumerConfig = new ConsumerConfig
        {
            BootstrapServers = servers,
            GroupId = "billing",

            // By default, Consume marks an order for the next commit before the work on it has begun.
            EnableAutoOffsetStore = false,

            // By default, a crash before the first commit skips all waiting orders.
            AutoOffsetReset = AutoOffsetReset.Earliest,
        };

        // By default, the client's own retries duplicate and reorder records.
        var producerConfig = new ProducerConfig { BootstrapServers = servers, EnableIdempotence = true };
        using var consumer = new ConsumerBuilder<byte[], byte[]>(consumerConfig).Build();
        using var producer = new ProducerBuilder<byte[], byte[]>(producerConfig).Build();
        consumer.Subscribe("orders");
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                ConsumeResult<byte[], byte[]> order = consumer.Consume(stopping);
                await HandleAsync(producer, order);
                consumer.StoreOffset(order);
            }
            catch (ConsumeException e) when (!e.Error.IsFatal)
            {
                Console.Error.WriteLine(e.Message);
            }
            catch (KafkaException e) when (e.Error.Code == ErrorCode.Local_State)
            {
                Console.Error.WriteLine("The partition was revoked, so its next owner repeats the order.");
            }
            catch (OperationCanceledException)
            {
                break;
            }
        }

        consumer.Close();
    }

    private static Task HandleAsync(IProducer<byte[], byte[]> producer, ConsumeResult<byte[], byte[]> order)
    {
        try
        {
            return SendAsync(producer, "invoices", Invoices.For(order.Message));
        }
        catch (Exception e) when (e is JsonException or OverflowException)
        {
            // No retry can repair this record, and it must not block the orders after it.
            order.Message.Headers.Add("error", Encoding.UTF8.GetBytes(e.Message));
            order.Message.Headers.Add("source", Encoding.UTF8.GetBytes(order.TopicPartitionOffset.ToString()));
            return SendAsync(
                producer, "orders.dead", new() { Key = order.Message.Key, Value = order.Message.Value, Headers = order.Message.Headers });
        }
    }

    /// <summary>The last failure ends the process. The order is not committed, so it comes again after the restart.</summary>
    private static async Task SendAsync(IProducer<byte[], byte[]> producer, string topic, Message<byte[], byte[]> message)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                await producer.ProduceAsync(topic, message);
                return;
            }
            catch (KafkaException e) when (!e.Error.IsFatal && attempt < MaxAttempts)
            {
                Console.Error.WriteLine($"Attempt {attempt} failed: {e.Message}");
                await Task.Delay(FirstBackoff * Math.Pow(2, attempt - 1));
            }
        }
    }
}
