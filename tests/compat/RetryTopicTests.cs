using Compat.Clients.Tests.Broker;
using Compat.Clients.Tests.Drivers;
using Confluent.Kafka;

namespace Compat.Clients.Tests;

/// <summary>A topic whose records come later (<c>delivery.delay.ms</c>), with clients that know nothing of it: the retry topic of docs/guides/QUEUES.md.</summary>
public class RetryTopicTests
{
    private const int DelayMs = 1_000;

    [Fact]
    public async Task A_record_that_failed_comes_back_after_the_delay()
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync();
        await Reference.CreateTopicAsync(broker.Bootstrap, "outbox", 1);
        await Reference.CreateTopicAsync(broker.Bootstrap, "outbox.retry", 1, ("delivery.delay.ms", $"{DelayMs}"));
        await Reference.ProduceAsync(broker.Bootstrap, "outbox", ["fine", "twice", "never"]);

        var deliveries = new List<(string Value, string Topic, double AgeMs)>();
        await Task.Run(() => WorkAsync(broker.Bootstrap, deliveries, count: 1 + 2 + 5));
        Assert.Equal(["fine", "twice", "never"], deliveries.Where(each => each.Topic == "outbox").Select(each => each.Value));
        Assert.Equal(["twice", "never", "never", "never", "never"], deliveries.Where(each => each.Topic == "outbox.retry").Select(each => each.Value));
        Assert.All(deliveries.Where(each => each.Topic == "outbox.retry"), each => Assert.True(each.AgeMs >= DelayMs, $"{each} came too early"));
        Assert.Equal("never", System.Text.Encoding.UTF8.GetString((await Reference.ReadAsync(broker.Bootstrap, "outbox.dead", 1)).Single().Value!));
    }

    private static async Task WorkAsync(string bootstrap, List<(string Value, string Topic, double AgeMs)> deliveries, int count)
    {
        using IConsumer<Null, string> consumer = new ConsumerBuilder<Null, string>(
            new ConsumerConfig { BootstrapServers = bootstrap, GroupId = "mail", EnableAutoCommit = false, AutoOffsetReset = AutoOffsetReset.Earliest }).Build();
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = bootstrap }).Build();
        consumer.Subscribe(["outbox", "outbox.retry"]);
        while (deliveries.Count < count)
        {
            ConsumeResult<Null, string>? record = consumer.Consume(Wait.Limit);
            Assert.True(record is not null, $"nothing more after {string.Join(", ", deliveries)}");
            string value = record.Message.Value;
            deliveries.Add((value, record.Topic, (TimeProvider.System.GetUtcNow() - record.Message.Timestamp.UtcDateTime).TotalMilliseconds));
            if (value == "never" || (value == "twice" && record.Topic == "outbox"))
            {
                record.Message.Timestamp = Timestamp.Default;
                record.Message.Headers.Add("failed", null);
                bool isLast = record.Message.Headers.Count(header => header.Key == "failed") >= 5;
                await producer.ProduceAsync(isLast ? "outbox.dead" : "outbox.retry", record.Message);
            }

            consumer.Commit(record);
        }
    }
}
