using System.Globalization;
using Compat.Clients.Tests.Broker;
using Compat.Clients.Tests.Drivers;
using Confluent.Kafka;
using TopicPartition = Compat.Clients.Tests.Drivers.TopicPartition;

namespace Compat.Clients.Tests;

/// <summary>Groups whose partitions the broker assigns (group.protocol=consumer), with the consumers of librdkafka and @platformatic/kafka.</summary>
public class ConsumerProtocolTests
{
    private const int Partitions = 4;

    // Longer than any wait: however busy the machine is, only a goodbye frees what a member owns.
    private const string LongSessionMs = "240000";

    private static readonly Dictionary<string, string> Settings = new()
    {
        ["group.consumer.max.session.timeout.ms"] = LongSessionMs,
        ["group.consumer.session.timeout.ms"] = LongSessionMs,
        ["group.consumer.min.heartbeat.interval.ms"] = "100",
        ["group.consumer.heartbeat.interval.ms"] = "500",
    };

    /// <summary>For members that crash.</summary>
    private static readonly Dictionary<string, string> ShortSessions = new(Settings)
    {
        ["group.consumer.min.session.timeout.ms"] = "1000",
        ["group.consumer.session.timeout.ms"] = "3000",
    };

    [Fact]
    public async Task Members_join_hand_over_and_leave_and_every_record_is_read()
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync(Settings);
        string topic = await NewTopicAsync(broker);
        await using AssignedConsumer first = new(broker.Bootstrap, "g", topic);
        await UntilOwnedAsync(Partitions, first);
        await Reference.ProduceAsync(broker.Bootstrap, topic, Enumerable.Range(0, 40).Select(i => $"a{i}"), Partitions);
        await Wait.UntilAsync(() => first.Values.Count == 40, () => $"the first reads all; {first}");

        await using AssignedConsumer second = new(broker.Bootstrap, "g", topic);
        await Wait.UntilAsync(() => first.Owned.Count == 2 && second.Owned.Count == 2, () => $"each has its share; {first}; {second}");
        Assert.Empty(first.Owned.Intersect(second.Owned));
        await Reference.ProduceAsync(broker.Bootstrap, topic, Enumerable.Range(0, 40).Select(i => $"b{i}"), Partitions);
        await Wait.UntilAsync(() => first.Values.Count + second.Values.Count == 80, () => $"both read on; {first}; {second}");

        await second.EndAsync(crashes: false);
        await UntilOwnedAsync(Partitions, first);
        Assert.Equal(80, first.Values.Concat(second.Values).Distinct().Count());
    }

    [Fact]
    public async Task A_member_that_crashes_is_replaced_after_its_session()
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync(ShortSessions);
        string topic = await NewTopicAsync(broker);
        await using AssignedConsumer stays = new(broker.Bootstrap, "g", topic);
        await using AssignedConsumer goes = new(broker.Bootstrap, "g", topic);
        await Wait.UntilAsync(() => stays.Owned.Count == 2 && goes.Owned.Count == 2, () => $"each has its share; {stays}; {goes}");

        await goes.EndAsync(crashes: true);
        await UntilOwnedAsync(Partitions, stays);
    }

    [Fact]
    public async Task A_static_member_that_restarts_gets_what_it_had_and_nobody_else_notices()
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync(Settings);
        string topic = await NewTopicAsync(broker);
        await using AssignedConsumer stays = new(broker.Bootstrap, "g", topic, config => config.GroupInstanceId = "one");
        AssignedConsumer goes = new(broker.Bootstrap, "g", topic, config => config.GroupInstanceId = "two");
        await Wait.UntilAsync(() => stays.Owned.Count == 2 && goes.Owned.Count == 2, () => $"each has its share; {stays}; {goes}");
        TopicPartition[] had = [.. goes.Owned];
        int assignments = stays.Assignments;

        await goes.DisposeAsync();
        await using AssignedConsumer back = new(broker.Bootstrap, "g", topic, config => config.GroupInstanceId = "two");
        await UntilOwnedAsync(2, back);
        Assert.Equal(had, back.Owned);
        Assert.Equal(assignments, stays.Assignments);
    }

    [Fact]
    public async Task A_pattern_finds_topics_that_are_created_later()
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync(Settings);
        string prefix = Names.Unique("pattern");
        await Reference.CreateTopicAsync(broker.Bootstrap, $"{prefix}-one", 1);
        await Reference.CreateTopicAsync(broker.Bootstrap, $"other-{prefix}", 1);
        await using AssignedConsumer consumer = new(broker.Bootstrap, "g", $"^{prefix}-.*");
        await UntilOwnedAsync(1, consumer);

        await Reference.CreateTopicAsync(broker.Bootstrap, $"{prefix}-two", 2);
        await UntilOwnedAsync(3, consumer);
        Assert.All(consumer.Owned, partition => Assert.StartsWith(prefix, partition.Topic, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Members_go_on_when_the_broker_was_killed()
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync(Settings);
        string topic = await NewTopicAsync(broker);
        await using AssignedConsumer first = new(broker.Bootstrap, "g", topic);
        await using AssignedConsumer second = new(broker.Bootstrap, "g", topic);
        await Wait.UntilAsync(() => first.Owned.Count == 2 && second.Owned.Count == 2, () => $"each has its share; {first}; {second}");
        int assignments = first.Assignments + second.Assignments;

        broker.Kill();
        await broker.StartAsync();
        await Reference.ProduceAsync(broker.Bootstrap, topic, Enumerable.Range(0, 40).Select(i => $"v{i}"), Partitions);
        await Wait.UntilAsync(() => first.Values.Concat(second.Values).Distinct().Count() == 40, () => $"both read on; {first}; {second}");
        Assert.Equal(assignments, first.Assignments + second.Assignments);
    }

    [Fact]
    public async Task A_service_changes_its_protocol_instance_by_instance_and_back()
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync(Settings);
        string topic = await NewTopicAsync(broker);
        AssignedConsumer[] service = [Old(broker, topic), Old(broker, topic)];
        await Wait.UntilAsync(() => service.All(member => member.Owned.Count == 2), () => $"the classic members share; {string.Join("; ", service.AsEnumerable())}");
        int produced = 0;
        foreach (Func<BrokerProcess, string, AssignedConsumer> make in new[] { New, Old })
        {
            for (int index = 0; index < service.Length; index++)
            {
                await service[index].DisposeAsync();
                service[index] = make(broker, topic);
                await Wait.UntilAsync(() => service.All(member => member.Owned.Count == 2), () => $"old and new members share; {string.Join("; ", service.AsEnumerable())}");
                await Reference.ProduceAsync(broker.Bootstrap, topic, Enumerable.Range(produced, 20).Select(i => $"v{i}"), Partitions);
                produced += 20;
                int from = produced - 20;
                await Wait.UntilAsync(
                    () => service.SelectMany(member => member.Values).Distinct().Count(value => int.Parse(value[1..]) >= from) == 20,
                    () => $"the records are read; {string.Join("; ", service.AsEnumerable())}");
            }
        }

        // With its offsets kept, nothing is read twice.
        Assert.All(service, member => Assert.Equal(member.Values.Distinct().Count(), member.Values.Count));
        foreach (AssignedConsumer member in service)
        {
            await member.DisposeAsync();
        }
    }

    [Fact]
    public async Task Members_written_in_JavaScript_join_hand_over_restart_and_outlive_the_broker()
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync(Settings);
        string topic = await NewTopicAsync(broker);
        await using Group group = new(ClientKinds.Platformatic, broker.Bootstrap, "g", topic, strategy: "");
        await group.JoinAsync(sessionTimeoutMs: 0);
        await group.WaitUntilSharedAsync(Partitions);
        await Reference.ProduceAsync(broker.Bootstrap, topic, Enumerable.Range(0, 20).Select(i => $"a{i}"), Partitions);
        await group.WaitUntilSeenAsync("a", 20);

        ClientProcess second = await group.JoinAsync(sessionTimeoutMs: 0, instanceId: "two");
        IReadOnlyList<TopicPartition> had = (await group.WaitUntilSharedAsync(Partitions))[second];
        await group.LeaveAsync(second);
        ClientProcess back = await group.JoinAsync(sessionTimeoutMs: 0, instanceId: "two");
        Assert.Equal(had, (await group.WaitUntilSharedAsync(Partitions))[back]);

        broker.Kill();
        await broker.StartAsync();
        await Reference.ProduceAsync(broker.Bootstrap, topic, Enumerable.Range(0, 20).Select(i => $"b{i}"), Partitions);
        await group.WaitUntilSeenAsync("b", 20);
    }

    [Fact]
    public async Task A_member_written_in_JavaScript_that_crashes_is_replaced_after_its_session()
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync(ShortSessions);
        await using Group group = new(ClientKinds.Platformatic, broker.Bootstrap, "g", await NewTopicAsync(broker), strategy: "");
        await group.JoinAsync(sessionTimeoutMs: 0);
        ClientProcess crashing = await group.JoinAsync(sessionTimeoutMs: 0);
        await group.WaitUntilSharedAsync(Partitions);

        group.Crash(crashing);
        await group.WaitUntilSharedAsync(Partitions);
    }

    private static AssignedConsumer New(BrokerProcess broker, string topic) => new(broker.Bootstrap, "g", topic);

    private static AssignedConsumer Old(BrokerProcess broker, string topic) => new(broker.Bootstrap, "g", topic, config =>
    {
        config.GroupProtocol = GroupProtocol.Classic;
        config.SessionTimeoutMs = int.Parse(LongSessionMs, CultureInfo.InvariantCulture);
        config.HeartbeatIntervalMs = 200;
    });

    private static async Task<string> NewTopicAsync(BrokerProcess broker)
    {
        string topic = Names.Unique("assigned");
        await Reference.CreateTopicAsync(broker.Bootstrap, topic, Partitions);
        return topic;
    }

    private static Task UntilOwnedAsync(int count, AssignedConsumer consumer) =>
        Wait.UntilAsync(() => consumer.Owned.Count == count, () => $"it owns {count} partitions; {consumer}");
}
