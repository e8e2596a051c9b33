using Compat.Testing.Tests.Clients;
using Confluent.Kafka;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Testing.Tests;

/// <summary>Time that a test lets pass.</summary>
public class ClockTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public void A_clock_is_ahead_of_the_machine_s_by_what_it_was_advanced()
    {
        var machine = new FakeTimeProvider(DateTimeOffset.UnixEpoch);
        var clock = new KafkaClock(machine);
        long before = clock.GetTimestamp();

        clock.Advance(Hour);
        machine.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(DateTimeOffset.UnixEpoch + Hour + TimeSpan.FromSeconds(1), clock.GetUtcNow());
        Assert.Equal(Hour + TimeSpan.FromSeconds(1), clock.GetElapsedTime(before));
        Assert.Throws<ArgumentOutOfRangeException>(() => clock.Advance(TimeSpan.FromTicks(-1)));
    }

    [Fact]
    public async Task Timers_that_become_due_fire_once_and_others_later()
    {
        var machine = new FakeTimeProvider();
        var clock = new KafkaClock(machine);
        int ticks = 0;
        await using ITimer periodic = clock.CreateTimer(_ => ticks++, null, TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(1));
        Task late = Task.Delay(2 * Hour, clock);

        clock.Advance(Hour);
        machine.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal(1, ticks);
        Assert.False(late.IsCompleted);

        machine.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(2, ticks);
        clock.Advance(Hour);
        machine.Advance(TimeSpan.FromMilliseconds(1));
        await late;
    }

    [Fact]
    public async Task A_timer_that_is_set_while_time_jumps_is_not_late()
    {
        var machine = new FakeTimeProvider();
        var hooked = new HookedTimeProvider(machine);
        var clock = new KafkaClock(hooked);
        int ticks = 0;

        // The jump comes between the look at the clock and the setting of the machine's timer.
        hooked.BeforeChange = () => clock.Advance(Hour);
        await using ITimer timer = clock.CreateTimer(_ => ticks++, null, Hour, Timeout.InfiniteTimeSpan);

        machine.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal(1, ticks);
    }

    [Fact]
    public async Task Records_expire_when_their_time_has_passed()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.CreateTopicAsync("orders", settings: new Dictionary<string, string> { ["retention.ms"] = "60000" });
        await kafka.ProduceAsync("orders", "1", "old");

        kafka.Clock.Advance(Hour);

        await Eventually.True(async () => (await kafka.Topic("orders").ReadAsync()).Count == 0);
    }

    [Fact]
    public async Task Expired_records_are_gone_when_the_jump_to_a_retention_check_returns()
    {
        var settings = new Dictionary<string, string>
        {
            ["log.retention.ms"] = "1000",
            ["log.initial.task.delay.ms"] = "7200000",
            ["log.retention.check.interval.ms"] = "7200000",
        };
        await using TestKafka kafka = await TestKafka.StartAsync(new() { Settings = settings });
        await kafka.Topic("orders").ProduceAsync("1", "old");
        var log = kafka.LogsOf("orders")![0];

        kafka.Clock.Advance(Hour);
        Assert.Equal(0, log.LogStartOffset);

        kafka.Clock.Advance(Hour);
        Assert.Equal(1, log.LogStartOffset);
    }

    [Fact]
    public async Task A_transaction_that_nobody_ends_is_aborted_when_its_time_has_passed()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using IProducer<string, string> producer = kafka.CreateProducer(config => (config.TransactionalId, config.TransactionTimeoutMs) = ("id", 60_000));
        producer.InitTransactions(Eventually.Patience);
        producer.BeginTransaction();
        await producer.ProduceAsync("orders", new() { Key = "1", Value = "hanging" });
        await kafka.ProduceAsync("orders", "2", "behind it");
        Assert.Empty(await kafka.Topic("orders").ReadAsync());

        kafka.Clock.Advance(TimeSpan.FromMinutes(2));

        Assert.Equal("behind it", (await kafka.Topic("orders").ShouldHaveAsync(1)).Single().Value);
    }

    [Fact]
    public async Task A_member_that_died_is_missed_when_its_session_has_ended()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.ProduceAsync("orders", "1", "hello");
        using IConsumer<string, string> consumer = kafka.CreateConsumer("app");
        consumer.Subscribe("orders");
        consumer.Take();
        await kafka.Group("app").ShouldHaveMembersAsync(1);

        // The process is gone without a word: nothing that it sends arrives any more.
        kafka.Faults.On(client: "rdkafka").Drop();
        kafka.Clock.Advance(TimeSpan.FromMinutes(1));

        await kafka.Group("app").ShouldHaveMembersAsync(0);
        kafka.Faults.Clear();
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task A_live_member_keeps_its_session_through_a_jump(GroupProtocol protocol)
    {
        var settings = new Dictionary<string, string> { ["group.consumer.min.heartbeat.interval.ms"] = "500", ["group.consumer.heartbeat.interval.ms"] = "500" };
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Settings = settings });
        await kafka.ProduceAsync("orders", "1", "hello");
        using IConsumer<string, string> consumer = kafka.CreateConsumer(
            "app", config => (config.GroupProtocol, config.HeartbeatIntervalMs) = (protocol, protocol == GroupProtocol.Classic ? 500 : null));
        consumer.Subscribe("orders");
        ConsumeResult<string, string> first = consumer.Take();

        kafka.Clock.Advance(Hour);
        DateTimeOffset jumped = kafka.Clock.GetUtcNow();
        consumer.Commit(first);
        IEnumerable<KafkaRequest> Heartbeats() => kafka.Traffic.Where(request => request.Time >= jumped && request.Api is Api.Heartbeat or Api.ConsumerGroupHeartbeat);
        await Eventually.True(() => Heartbeats().Count() >= 2);

        Assert.All(Heartbeats(), heartbeat => Assert.Empty(heartbeat.Errors));
        consumer.Commit(first);
    }

    [Fact]
    public async Task A_cluster_stands_a_jump()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        await kafka.CreateTopicAsync("orders");

        kafka.Clock.Advance(Hour);

        await kafka.ProduceAsync("orders", "1", "hello");
        await kafka.Topic("orders").ShouldReceiveAsync(value: "hello");
    }

    /// <summary>Does something once, just before a timer is set to a time.</summary>
    private sealed class HookedTimeProvider(TimeProvider machine) : TimeProvider
    {
        public Action? BeforeChange { get; set; }

        public override long TimestampFrequency => machine.TimestampFrequency;

        public override long GetTimestamp() => machine.GetTimestamp();

        public override DateTimeOffset GetUtcNow() => machine.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            new HookedTimer(this, machine.CreateTimer(callback, state, dueTime, period));

        private sealed class HookedTimer(HookedTimeProvider owner, ITimer timer) : ITimer
        {
            public bool Change(TimeSpan dueTime, TimeSpan period)
            {
                Action? before = owner.BeforeChange;
                owner.BeforeChange = null;
                before?.Invoke();

                // Real timers never fire within the call.
                return timer.Change(dueTime == TimeSpan.Zero ? TimeSpan.FromMilliseconds(1) : dueTime, period);
            }

            public void Dispose() => timer.Dispose();

            public ValueTask DisposeAsync() => timer.DisposeAsync();
        }
    }
}
