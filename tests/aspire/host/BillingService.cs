using Confluent.Kafka;

namespace Projects;

/// <summary>Writes an invoice for each payment, until its process is ended.</summary>
internal static class BillingService
{
    public static async Task RunAsync()
    {
        string? servers = Environment.GetEnvironmentVariable("ConnectionStrings__kafka");
        var writing = new ProducerConfig { BootstrapServers = servers, EnableIdempotence = Environment.GetEnvironmentVariable("IDEMPOTENCE") != "false" };
        using IProducer<string, string> producer = new ProducerBuilder<string, string>(writing).Build();
        using IConsumer<string, string> consumer =
            new ConsumerBuilder<string, string>(new ConsumerConfig { BootstrapServers = servers, GroupId = "billing" }).Build();
        consumer.Assign(new TopicPartitionOffset("payments", 0, 0));
        while (true)
        {
            await producer.ProduceAsync("invoices", new() { Key = consumer.Consume().Message.Key, Value = "billed" });
        }
    }
}
