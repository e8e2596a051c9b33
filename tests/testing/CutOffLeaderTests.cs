using Compat.Testing.Tests.Clients;
using Confluent.Kafka;

namespace Compat.Testing.Tests;

[Trait("Needs", "Time")]
public class CutOffLeaderTests
{
    [Fact]
    public async Task Clients_of_a_cut_off_leader_and_coordinator_move_to_its_successor()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions
        {
            Brokers = 3,
            Time = SteadyClock.Shared,
            Settings = new Dictionary<string, string>
            {
                ["broker.session.timeout.ms"] = "3000",
                ["broker.heartbeat.interval.ms"] = "300",
                ["offsets.topic.num.partitions"] = "1",
            },
        });
        await kafka.CreateTopicAsync("orders");
        await kafka.ProduceAsync("orders", "1", "before");
        using IConsumer<string, string> consumer = kafka.CreateConsumer("billing");
        consumer.Subscribe("orders");
        consumer.Commit(consumer.Take());
        KafkaBroker former = kafka.LeaderOf("__consumer_offsets");
        await kafka.MoveLeaderAsync("orders", 0, former);
        using IProducer<string, string> producer = kafka.CreateProducer(config =>
        {
            config.BootstrapServers = former.Address;
            config.EnableIdempotence = false;
            config.Acks = Acks.Leader;
        });
        await producer.ProduceAsync("orders", new() { Value = "connected" });
        Assert.Equal("connected", consumer.Take().Message.Value);

        former.Isolate();

        // The former leader commits nothing, so a record arrives only after both clients have left it.
        await Eventually.True(() =>
        {
            producer.Produce("orders", new() { Value = "after" });
            return consumer.Consume(TimeSpan.FromMilliseconds(100))?.Message.Value == "after";
        });
    }

    [Fact]
    public async Task A_topic_is_created_although_the_controller_loses_its_leadership()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        KafkaBroker controller = kafka.Controller;
        List<KafkaBroker> others = [.. kafka.Brokers.Where(broker => broker != controller)];
        others.ForEach(broker => broker.Pause());

        Task creation = kafka.CreateTopicAsync("orders");
        await kafka.WaitUntilAsync(() => Xunit.Record.Exception(() => kafka.Controller) is not null);
        others.ForEach(broker => broker.Resume());
        await creation;

        Assert.Equal(1, kafka.PartitionsOf("orders"));
        await Assert.ThrowsAsync<ArgumentException>(() => kafka.CreateTopicAsync("orders"));
    }
}
