using Compat.Clients.Tests.Drivers;
using Compat.Clients.Tests.Seeding;
using Confluent.Kafka;

namespace Compat.Clients.Tests;

/// <summary>A record changes on the disk of a stopped broker. By default, librdkafka checks no checksum.</summary>
public class CorruptRecordTests
{
    [Fact]
    public async Task A_consumer_gets_an_error_instead_of_the_changed_record()
    {
        using var broker = new SavingBroker();
        await broker.StartAsync();
        await Reference.CreateTopicAsync(broker.Bootstrap, "payments", 1);
        foreach (string value in new[] { "amount=50", "amount=100", "amount=200" })
        {
            await Reference.ProduceAsync(broker.Bootstrap, "payments", [value]);
        }

        await broker.StopAsync();
        string segment = Assert.Single(Directory.GetFiles(Path.Combine(broker.DataDirectory, "payments-0"), "*.log"));
        byte[] bytes = await File.ReadAllBytesAsync(segment, TestContext.Current.CancellationToken);
        bytes[bytes.AsSpan().IndexOf("=100"u8) + 1] = (byte)'9';
        await File.WriteAllBytesAsync(segment, bytes, TestContext.Current.CancellationToken);
        await broker.StartAsync();

        using IConsumer<Ignore, string> consumer = new ConsumerBuilder<Ignore, string>(
            new ConsumerConfig { BootstrapServers = broker.Bootstrap, GroupId = "billing", EnableAutoCommit = false }).Build();
        consumer.Assign(new TopicPartitionOffset("payments", 0, Offset.Beginning));
        Assert.Equal("amount=50", consumer.Consume(Wait.Limit).Message.Value);
        Assert.Equal(ErrorCode.InvalidMsg, Assert.Throws<ConsumeException>(() => consumer.Consume(Wait.Limit)).Error.Code);
        consumer.Assign(new TopicPartitionOffset("payments", 0, 2));
        Assert.Equal("amount=200", consumer.Consume(Wait.Limit).Message.Value);

        (int exitCode, _, string error) = await broker.TryRunAsync("save", broker.PathOf("state.tar.zst"));
        Assert.NotEqual(0, exitCode);
        Assert.Contains("payments-0 is damaged", error, StringComparison.Ordinal);
    }
}
