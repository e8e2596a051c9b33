using Confluent.Kafka;

namespace Billing;

/// <summary>
/// Turns orders into invoices with the client's default settings. It works until something fails, and then it loses orders.
/// </summary>
internal static class DefaultWorker
{
    public static async Task RunAsync(string servers, CancellationToken stopping)
    {
        var consumerConfig = new ConsumerConfig { BootstrapServers = servers, GroupId = "billing" };
        var producerConfig = new ProducerConfig { BootstrapServers = servers };
        using var consumer = new ConsumerBuilder<byte[], byte[]>(consumerConfig).Build();
        using var producer = new ProducerBuilder<byte[], byte[]>(producerConfig).Build();
        consumer.Subscribe("orders");
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                ConsumeResult<byte[], byte[]> order = consumer.Consume(stopping);
                await producer.ProduceAsync("invoices", Invoices.For(order.Message), CancellationToken.None);
            }
            catch (Exception e)
            {
                Console.Error.WriteLine(e.Message);
            }
        }

        consumer.Close();
    }
}
