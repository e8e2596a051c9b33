using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Testing.Tests.Clients;

/// <summary>Clients of a test's Kafka, as an application has them.</summary>
internal static class KafkaClients
{
    public static IProducer<string, string> CreateProducer(this TestKafka kafka, Action<ProducerConfig>? configure = null)
    {
        var config = new ProducerConfig { BootstrapServers = kafka.BootstrapServers, Acks = Acks.All, LingerMs = 0, MessageTimeoutMs = (int)Eventually.Patience.TotalMilliseconds };
        configure?.Invoke(config);
        return new ProducerBuilder<string, string>(config).SetLogHandler((_, _) => { }).Build();
    }

    public static async Task<long> ProduceAsync(this TestKafka kafka, string topic, string key, string value)
    {
        using IProducer<string, string> producer = kafka.CreateProducer();
        return (await producer.ProduceAsync(topic, new() { Key = key, Value = value })).Offset.Value;
    }

    public static IConsumer<string, string> CreateConsumer(this TestKafka kafka, string group, Action<ConsumerConfig>? configure = null)
    {
        var config = new ConsumerConfig { BootstrapServers = kafka.BootstrapServers, GroupId = group, AutoOffsetReset = AutoOffsetReset.Earliest };
        configure?.Invoke(config);
        return new ConsumerBuilder<string, string>(config).SetLogHandler((_, _) => { }).Build();
    }

    /// <summary>The first record that a new member of a group gets.</summary>
    public static ConsumeResult<string, string> Consume(this TestKafka kafka, string topic, string group)
    {
        using IConsumer<string, string> consumer = kafka.CreateConsumer(group);
        consumer.Subscribe(topic);
        ConsumeResult<string, string> result = consumer.Take();
        consumer.CloseInTime();
        return result;
    }

    /// <summary>The values of so many records from the beginning of a partition.</summary>
    public static string[] ConsumeAll(this TestKafka kafka, string topic, int count)
    {
        using IConsumer<string, string> consumer = kafka.CreateConsumer("reader");
        consumer.Assign(new TopicPartitionOffset(topic, 0, Offset.Beginning));
        return [.. Enumerable.Range(0, count).Select(_ => consumer.Take().Message.Value)];
    }

    /// <summary>Has a share group begin with the first record of its topics. Without it, a group begins with the records that come after it.</summary>
    public static async Task ReadFromBeginningAsync(this TestKafka kafka, string shareGroup)
    {
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = kafka.BootstrapServers }).Build();
        await admin.IncrementalAlterConfigsAsync(new()
        {
            [new ConfigResource { Type = ResourceType.Group, Name = shareGroup }] =
                [new ConfigEntry { Name = "share.auto.offset.reset", Value = "earliest", IncrementalOperation = AlterConfigOpType.Set }],
        });
    }

    public static ConsumeResult<string, string> Take(this IConsumer<string, string> consumer) =>
        consumer.Consume(Eventually.Patience) ?? throw new TimeoutException("No record came.");
}
