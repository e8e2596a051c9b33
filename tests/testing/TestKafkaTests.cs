using Compat.Testing.Tests.Clients;
using Confluent.Kafka;

namespace Compat.Testing.Tests;

/// <summary>What brokers of a test can be made to do, as clients see it.</summary>
public class TestKafkaTests
{
    // Long enough for an answer that must not come to come.
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(200);

    [Fact]
    public async Task A_client_produces_and_consumes()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();

        await kafka.ProduceAsync("orders", "1", "hello");

        Assert.Equal("hello", kafka.Consume("orders", "group").Message.Value);
    }

    [Fact]
    public async Task A_broker_that_is_started_and_stopped_at_once_does_one_after_the_other()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        KafkaBroker broker = kafka.Brokers[0];

        Task stop = broker.StopAsync();
        Task start = broker.StartAsync();
        Task second = broker.StartAsync();

        await stop;
        await start;
        Assert.Equal("Broker 1 is running.", (await Assert.ThrowsAsync<InvalidOperationException>(() => second)).Message);
        await kafka.ProduceAsync("orders", "1", "hello");
    }

    [Fact]
    public async Task A_start_after_an_end_is_not_cancelled_with_the_one_before_it()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        await Task.WhenAll(kafka.Brokers.Select(broker => broker.KillAsync()));

        Task cancelled = kafka.Brokers[0].StartAsync();
        Task end = kafka.Brokers[0].KillAsync();
        Task start = kafka.Brokers[0].StartAsync();
        Task other = kafka.Brokers[1].StartAsync();

        await end;
        await start;
        await other;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
    }

    [Fact]
    public async Task A_start_that_cannot_succeed_ends_with_its_broker()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        await Task.WhenAll(kafka.Brokers.Select(broker => broker.KillAsync()));

        // One of three controllers decides nothing.
        Task killed = kafka.Brokers[0].StartAsync();
        await kafka.Brokers[0].KillAsync();
        Task forgotten = kafka.Brokers[0].StartAsync();
        await kafka.DisposeAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => killed);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => forgotten);
    }

    [Fact]
    public async Task What_is_disposed_of_does_not_start_again()
    {
        TestKafka kafka = await TestKafka.StartAsync();
        KafkaScope own = kafka.Isolate();
        KafkaMoment moment = await kafka.SnapshotAsync();
        await kafka.DisposeAsync();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => kafka.Brokers[0].StartAsync());
        await Assert.ThrowsAsync<ObjectDisposedException>(() => kafka.RestoreAsync(moment));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => kafka.Topic("orders").ShouldReceiveAsync());
        Assert.False(kafka.Brokers[0].IsRunning);

        // In whichever order a test has them.
        await own.DisposeAsync();
        await kafka.DisposeAsync();
    }

    [Fact]
    public async Task Mistakes_are_named_at_once()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        await kafka.CreateTopicAsync("orders");
        KafkaBroker follower = kafka.Brokers.First(broker => broker != kafka.LeaderOf("orders") && broker != kafka.Controller);
        await follower.KillAsync();

        Assert.Equal($"Broker {follower.Id} is not running.", (await Assert.ThrowsAsync<InvalidOperationException>(() => kafka.MoveLeaderAsync("orders", 0, follower))).Message);
        Assert.Equal("There is no topic order, but orders.", Assert.Throws<InvalidOperationException>(() => kafka.LeaderOf("order")).Message);
        Assert.Equal("There is no partition orders-1: orders has 1 partition, and the first is 0.",
            (await Assert.ThrowsAsync<InvalidOperationException>(() => kafka.Topic("orders").ProduceAsync("1", "hello", partition: 1))).Message);
    }

    [Fact]
    public async Task A_cluster_survives_the_death_of_a_leader()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        await kafka.CreateTopicAsync("orders");
        await kafka.ProduceAsync("orders", "1", "before");
        KafkaBroker leader = kafka.LeaderOf("orders");

        await leader.KillAsync();
        await kafka.ProduceAsync("orders", "2", "after");

        Assert.NotEqual(leader, kafka.LeaderOf("orders"));
        await leader.StartAsync();
        Assert.Equal(["before", "after"], kafka.ConsumeAll("orders", 2));
    }

    [Fact]
    public async Task A_cluster_survives_the_death_of_its_controller()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        KafkaBroker former = kafka.Controller;

        await former.KillAsync();
        await kafka.CreateTopicAsync("orders", replicas: 2);

        Assert.NotEqual(former, kafka.Controller);
    }

    [Fact]
    public async Task What_was_acknowledged_outlives_a_killed_broker()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        string address = kafka.BootstrapServers;
        for (int i = 0; i < 3; i++)
        {
            await kafka.ProduceAsync("orders", "1", $"{i}");
            await kafka.Brokers[0].KillAsync();
            Assert.False(kafka.Brokers[0].IsRunning);
            await kafka.Brokers[0].StartAsync();
        }

        Assert.Equal(address, kafka.BootstrapServers);
        Assert.Equal(["0", "1", "2"], kafka.ConsumeAll("orders", 3));
    }

    [Fact]
    public async Task A_broker_that_is_held_answers_when_it_goes_on()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.ProduceAsync("orders", "1", "before");
        using IProducer<string, string> producer = kafka.CreateProducer();
        await producer.ProduceAsync("orders", new() { Key = "1", Value = "ready" });

        kafka.Brokers[0].Pause();
        Task<DeliveryResult<string, string>> held = producer.ProduceAsync("orders", new() { Key = "1", Value = "held" });
        Assert.NotSame(held, await Task.WhenAny(held, Task.Delay(Moment, TimeProvider.System)));
        kafka.Brokers[0].Resume();

        Assert.Equal(2, (await held).Offset.Value);
    }

    [Fact]
    public async Task The_others_go_on_without_a_broker_that_is_held_for_too_long()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions
        {
            Brokers = 3,
            Time = SteadyClock.Shared,
            Settings = new Dictionary<string, string> { ["broker.session.timeout.ms"] = "1000", ["broker.heartbeat.interval.ms"] = "100" },
        });
        await kafka.CreateTopicAsync("orders");
        KafkaBroker leader = kafka.LeaderOf("orders");

        leader.Pause();
        await Eventually.True(() => kafka.LeaderOf("orders") != leader);
        await kafka.ProduceAsync("orders", "1", "hello");
        leader.Resume();

        await kafka.MoveLeaderAsync("orders", 0, leader);
        Assert.Equal(["hello"], kafka.ConsumeAll("orders", 1));
    }

    [Fact]
    public async Task An_isolated_leader_has_a_successor_and_follows_it_afterwards()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        await kafka.CreateTopicAsync("orders");
        KafkaBroker leader = kafka.LeaderOf("orders");

        leader.Isolate(fromClients: true);
        await Eventually.True(() => kafka.LeaderOf("orders") != leader);
        await kafka.ProduceAsync("orders", "1", "hello");
        leader.Rejoin();
        await kafka.MoveLeaderAsync("orders", 0, leader);

        Assert.Equal(["hello"], kafka.ConsumeAll("orders", 1));
    }

    [Fact]
    public async Task A_leader_can_be_moved()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        await kafka.CreateTopicAsync("orders", partitions: 2, replicas: 2);
        await kafka.ProduceAsync("orders", "1", "hello");

        foreach (KafkaBroker broker in kafka.Brokers)
        {
            await kafka.MoveLeaderAsync("orders", 0, broker);
            Assert.Equal(broker, kafka.LeaderOf("orders", 0));
            await kafka.ProduceAsync("orders", "1", "hello");
        }
    }

    [Fact]
    public async Task A_full_disk_takes_nothing_until_there_is_room()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.CreateTopicAsync("orders");
        kafka.Brokers[0].FillDisk();
        using IProducer<string, string> producer = kafka.CreateProducer();
        Task<DeliveryResult<string, string>> waiting = producer.ProduceAsync("orders", new() { Key = "1", Value = "hello" });
        Assert.NotSame(waiting, await Task.WhenAny(waiting, Task.Delay(Moment, TimeProvider.System)));

        kafka.Brokers[0].RepairDisk();

        Assert.Equal(0, (await waiting).Offset.Value);
    }

    [Fact]
    public async Task The_coordinator_of_a_group_can_be_found()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);

        Assert.Contains(await kafka.FindCoordinatorAsync("group"), kafka.Brokers);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(33)]
    public async Task The_number_of_brokers_has_limits(int brokers) =>
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => TestKafka.StartAsync(brokers));

    [Fact]
    public async Task A_topic_that_Kafka_refuses_is_an_error_with_its_reason()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();

        ArgumentException refusal = await Assert.ThrowsAsync<ArgumentException>(() => kafka.CreateTopicAsync("orders", replicas: 2));
        Assert.Contains("orders", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("replication factor", refusal.Message, StringComparison.OrdinalIgnoreCase);
    }
}
