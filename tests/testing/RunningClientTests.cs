using System.Collections.Concurrent;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Replication.Metadata;
using Compat.Testing.Tests.Clients;
using Compat.Testing.Tests.Registry;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Testing.Tests.Registry.RegistryHttp;

namespace Compat.Testing.Tests;

/// <summary>What clients have cached before a restore.</summary>
public sealed class RunningClientTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task RestoreAsync_keeps_a_topic_s_id_and_a_running_producer_continues(int brokers)
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers);
        await kafka.CreateTopicAsync("orders");
        using var producer = kafka.CreateProducer(config => config.EnableIdempotence = true);
        await producer.ProduceAsync("orders", new() { Value = "saved" });
        string state = await SaveAsync(kafka, "state");
        await producer.ProduceAsync("orders", new() { Value = "dropped" });
        TopicImage before = Orders(kafka);

        await kafka.RestoreAsync(state);
        await producer.ProduceAsync("orders", new() { Value = "new" });

        Assert.Equal(before.Id, Orders(kafka).Id);
        Assert.True(Orders(kafka).Partitions[0].LeaderEpoch > before.Partitions[0].LeaderEpoch);

        // A start replays the removal of the id, and must keep the new log.
        await Task.WhenAll(kafka.Brokers.Select(broker => broker.KillAsync()));
        await Task.WhenAll(kafka.Brokers.Select(broker => broker.StartAsync()));
        Assert.Equal(["saved", "new"], (await kafka.Topic("orders").ShouldHaveAsync(2)).Select(record => record.Value));
    }

    [Fact]
    public async Task Only_a_restore_gives_a_dropped_topic_its_former_id()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        string empty = await SaveAsync(kafka, "empty");
        await kafka.CreateTopicAsync("orders");
        string full = await SaveAsync(kafka, "full");
        Uuid id = Orders(kafka).Id;

        await kafka.RestoreAsync(empty);
        await kafka.RestoreAsync(full);
        Assert.Equal(id, Orders(kafka).Id);

        await kafka.RestoreAsync(empty);
        await kafka.CreateTopicAsync("orders");
        Assert.NotEqual(id, Orders(kafka).Id);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task RestoreAsync_keeps_a_dropped_schema_readable_by_its_id(int brokers)
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers);
        string state = await SaveAsync(kafka, "state");
        using var registry = new RegistryHttp(kafka.SchemaRegistryUrl);
        Assert.Equal(1, await registry.RegisterAsync("a", Schema("A")));

        await kafka.RestoreAsync(state);

        Assert.Equal(Schema("A"), await registry.FindAsync(1));
        Assert.Empty((await registry.AskAsync(HttpMethod.Get, "/subjects")).Body.AsArray());
        Assert.Equal(2, await registry.RegisterAsync("b", Schema("B")));
        Assert.Equal(1, await registry.RegisterAsync("a", Schema("A")));
    }

    [Fact]
    public async Task RestoreAsync_names_a_schema_id_that_the_file_gives_to_another_schema()
    {
        ConcurrentQueue<string> log = new();
        await using TestKafka source = await TestKafka.StartAsync();
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Log = log.Enqueue });
        using var foreign = new RegistryHttp(source.SchemaRegistryUrl);
        using var registry = new RegistryHttp(kafka.SchemaRegistryUrl);
        await foreign.RegisterAsync("a", Schema("A"));
        await registry.RegisterAsync("b", Schema("B"));

        await kafka.RestoreAsync(await SaveAsync(source, "state"));

        Assert.Equal(Schema("A"), await registry.FindAsync(1));
        Assert.Single(log, line => line.Contains("no longer name the same schemas: 1 (b)", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Share_and_streams_members_stay_through_a_reset_and_leave_at_a_restore()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.Topic("orders").ProduceAsync("1", "x");
        var share = new ShareGroupHeartbeatRequest { GroupId = "share", MemberId = "m", SubscribedTopicNames = ["orders"] };
        var streams = new StreamsGroupHeartbeatRequest
        {
            GroupId = "streams",
            MemberId = "m",
            ProcessId = "p",
            RebalanceTimeoutMs = 60_000,
            ActiveTasks = [],
            StandbyTasks = [],
            WarmupTasks = [],
            Topology = new() { Subtopologies = [new() { SubtopologyId = "0", SourceTopics = ["orders"] }] },
        };
        await kafka.Client.Requests.SendAsync(Destination.Group("share"), share);
        await kafka.Client.Requests.SendAsync(Destination.Group("streams"), streams);

        await kafka.ResetAsync();
        await ShouldHaveMembersAsync(1);
        await kafka.RestoreAsync(await kafka.SnapshotAsync());
        await ShouldHaveMembersAsync(0);
        await kafka.ResetAsync();

        Assert.Empty(await kafka.Client.Requests.ListGroupViewsAsync());

        Task ShouldHaveMembersAsync(int count) =>
            Task.WhenAll(kafka.Group("share").ShouldHaveMembersAsync(count), kafka.Group("streams").ShouldHaveMembersAsync(count));
    }

    [Fact]
    public async Task A_topic_that_a_snapshot_lacks_returns_with_a_higher_leader_epoch()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        KafkaMoment moment = await kafka.SnapshotAsync();
        await kafka.CreateTopicAsync("orders");
        int seen = Orders(kafka).Partitions[0].LeaderEpoch;

        await kafka.RestoreAsync(moment);
        await kafka.CreateTopicAsync("orders");

        Assert.True(Orders(kafka).Partitions[0].LeaderEpoch > seen);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_whose_group_a_restore_dropped_is_told_to_rejoin(bool fromFile)
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.CreateTopicAsync("orders");
        string state = await SaveAsync(kafka, "state");
        KafkaMoment moment = await kafka.SnapshotAsync();
        KafkaClient client = kafka.Client.Requests;
        var commit = new OffsetCommitRequest { GroupId = "g", MemberId = "m", GenerationIdOrMemberEpoch = 2 };
        commit.Topics.Add(new() { Name = "orders", Partitions = [new()] });
        Assert.Equal(ErrorCode.GroupIdNotFound, await CommitAsync());

        await (fromFile ? kafka.RestoreAsync(state) : kafka.RestoreAsync(moment));

        Assert.Equal(ErrorCode.UnknownMemberId, await CommitAsync());
        var heartbeat = client.Request(new StreamsGroupHeartbeatRequest { GroupId = "g", MemberId = "m", MemberEpoch = 2 });
        var answer = await client.SendAsync(Destination.Group("g"), heartbeat, response => response.ErrorCode, default);
        Assert.Equal(ErrorCode.UnknownMemberId, answer.ErrorCode);

        async Task<ErrorCode> CommitAsync() =>
            ErrorOf(await client.SendAsync(Destination.Group("g"), client.Request(commit, maxVersion: 9), ErrorOf, default));

        static ErrorCode ErrorOf(OffsetCommitResponse response) => response.Topics[0].Partitions[0].ErrorCode;
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_snapshot_s_restore_gives_no_producer_id_or_schema_id_out_twice(int brokers)
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers);
        using var registry = new RegistryHttp(kafka.SchemaRegistryUrl);
        KafkaMoment moment = await kafka.SnapshotAsync();
        using (var producer = kafka.CreateProducer(config => config.EnableIdempotence = true))
        {
            await producer.ProduceAsync("orders", new() { Value = "dropped" });
        }

        long nextProducerId = kafka.Client.Image.NextProducerId;
        Assert.NotEqual(0, nextProducerId);
        Assert.Equal(1, await registry.RegisterAsync("a", Schema("A")));

        await kafka.RestoreAsync(moment);

        Assert.InRange(kafka.Client.Image.NextProducerId, nextProducerId, long.MaxValue);
        Assert.Null(await registry.FindAsync(1));
        Assert.Equal(2, await registry.RegisterAsync("b", Schema("B")));
    }

    private static TopicImage Orders(TestKafka kafka) => kafka.Client.Image.Topics.ByName.GetValueOrDefault("orders")!;

    private async Task<string> SaveAsync(TestKafka kafka, string name)
    {
        string path = Path.Combine(_folder.Path, $"{name}.tar");
        await kafka.SaveAsync(path);
        return path;
    }
}
