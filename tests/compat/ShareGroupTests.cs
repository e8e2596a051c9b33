using Compat.Clients.Tests.Broker;
using Compat.Clients.Tests.Drivers;
using Compat.Load.Librdkafka;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Clients.Tests;

/// <summary>Share groups (KIP-932) with the workers of librdkafka.</summary>
public class ShareGroupTests
{
    [Fact]
    public async Task Workers_share_a_partition_and_each_record_is_done_once()
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync();
        string topic = await NewQueueAsync(broker, "work");
        await Reference.ProduceAsync(broker.Bootstrap, topic, Enumerable.Range(0, 2000).Select(i => $"{i}"));

        await using ShareConsumer one = new(broker.Bootstrap, "work", topic);
        await using ShareConsumer two = new(broker.Bootstrap, "work", topic);
        await Wait.UntilAsync(() => one.Records.Count + two.Records.Count >= 2000, () => $"all is done; {one}; {two}");
        await Reference.ProduceAsync(broker.Bootstrap, topic, Enumerable.Range(2000, 2000).Select(i => $"{i}"));
        await Wait.UntilAsync(() => one.Records.Count + two.Records.Count >= 4000, () => $"what comes later is done, too; {one}; {two}");

        SharedRecord[] all = [.. one.Records, .. two.Records];
        Assert.Equal(Enumerable.Range(0, 4000).Select(i => (long)i), all.Select(record => record.Offset).Order());
        Assert.All(all, record => Assert.Equal(1, record.Delivery));
    }

    [Fact]
    public async Task Failed_records_come_again_and_end_as_dead_letters_even_if_the_broker_is_killed()
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync();
        string topic = await NewQueueAsync(
            broker,
            "retry",
            ("errors.deadletterqueue.topic.name", "dlq.retry"),
            ("errors.deadletterqueue.keep.record.enable", "true"),
            ("share.delivery.count.limit", "3"));
        await Reference.CreateTopicAsync(broker.Bootstrap, "dlq.retry", 1, ("errors.deadletterqueue.group.enable", "true"));
        await Reference.ProduceAsync(broker.Bootstrap, topic, ["fine", "twice", "never", "bad"]);

        await using (ShareConsumer worker = new(broker.Bootstrap, "retry", topic, Answer))
        {
            await Wait.UntilAsync(() => worker.Records.Count == 7, () => $"three deliveries of one, two of another; {worker}");
            Assert.Equal(
                [("bad", 1), ("fine", 1), ("never", 1), ("never", 2), ("never", 3), ("twice", 1), ("twice", 2)],
                worker.Records.Select(record => (record.Value, record.Delivery)).Order());
            List<ConsumedRecord> dead = await Reference.ReadAsync(broker.Bootstrap, "dlq.retry", 2);
            Assert.Equal(["bad", "never"], dead.Select(record => System.Text.Encoding.UTF8.GetString(record.Value!)).Order(StringComparer.Ordinal));
        }

        broker.Kill();
        await broker.StartAsync();
        await Reference.ProduceAsync(broker.Bootstrap, topic, ["later"]);
        await using ShareConsumer next = new(broker.Bootstrap, "retry", topic);
        await Wait.UntilAsync(() => !next.Records.IsEmpty, () => $"the record after the kill comes; {next}");
        Assert.Equal(("later", 1), Assert.Single(next.Records.Select(record => (record.Value, record.Delivery))));
    }

    private static ShareAnswer Answer(SharedRecord record) => record.Value switch
    {
        "bad" => ShareAnswer.Reject,
        "never" => ShareAnswer.Release,
        "twice" when record.Delivery == 1 => ShareAnswer.Release,
        _ => ShareAnswer.Accept,
    };

    /// <summary>A topic whose group reads it from the beginning.</summary>
    private static async Task<string> NewQueueAsync(BrokerProcess broker, string group, params (string Name, string Value)[] settings)
    {
        string topic = Names.Unique(group);
        await Reference.CreateTopicAsync(broker.Bootstrap, topic, 1);
        using IAdminClient admin = Reference.Admin(broker.Bootstrap);
        await admin.IncrementalAlterConfigsAsync(new()
        {
            [new ConfigResource { Type = ResourceType.Group, Name = group }] =
                [.. settings.Append(("share.auto.offset.reset", "earliest")).Select(each => new ConfigEntry { Name = each.Item1, Value = each.Item2, IncrementalOperation = AlterConfigOpType.Set })],
        });
        return topic;
    }
}
