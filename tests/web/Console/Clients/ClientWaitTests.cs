using System.Globalization;
using System.Text.Json;
using Compat.Client.Cluster;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Web.Tests.Console.Clients;

/// <summary>A waiting client is shown with the reason, the setting and the time left.</summary>
public class ClientWaitTests
{
    [Fact]
    public async Task A_fetch_says_why_it_gets_no_records()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync();
        await cluster.CreateTopicAsync("orders");
        await cluster.ProduceAsync("orders", 0, "a");
        await cluster.Client.SendAsync(Destination.Controller, new CreateTopicsRequest
        {
            Topics = [new() { Name = "later", NumPartitions = 1, ReplicationFactor = 1, Configs = [new() { Name = "delivery.delay.ms", Value = "600000" }] }],
        });
        await cluster.ProduceAsync("later", 0, "a");
        (string Client, FetchRequest Fetch, string Reason, string Setting, long MostLeftMs)[] cases =
        [
            ("idle", RawClient.Fetch("orders", 1), "records", "fetch.max.wait.ms", 60_000),
            ("hungry", RawClient.Fetch("orders", 0, minBytes: 10_000), "minBytes", "fetch.min.bytes", 60_000),
            ("early", RawClient.Fetch("later", 0), "delay", "delivery.delay.ms", 600_000),
        ];
        foreach ((string name, FetchRequest fetch, string reason, string setting, long mostLeftMs) in cases)
        {
            using RawClient client = await RawClient.ConnectAsync(cluster, name);
            await client.SendAsync(fetch, 11);
            JsonElement shown = await cluster.Http.UntilAsync($"clients/{name}", "wait.reason", reason);
            Assert.Equal((setting, fetch.Topics[0].Topic, null), (shown.At("wait.setting"), shown.At("wait.topic"), shown.At("trouble")));
            Assert.InRange(long.Parse(shown.At("wait.leftMs")!, CultureInfo.InvariantCulture), mostLeftMs - 59_000, mostLeftMs);
        }
    }

    [Fact]
    public async Task A_join_names_the_member_that_the_group_waits_for()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync("group.initial.rebalance.delay.ms=0");
        await cluster.Client.LocateAsync(Destination.Group("billing"));
        using RawClient first = await RawClient.ConnectAsync(cluster, "sleeper"), second = await RawClient.ConnectAsync(cluster, "newcomer");
        var join = new JoinGroupRequest { GroupId = "billing", SessionTimeoutMs = 100_000, RebalanceTimeoutMs = 300_000, ProtocolType = "test", Protocols = [new() { Name = "a" }] };
        JoinGroupResponse joined = null!;
        await Eventually.True(async () => (joined = await first.AskAsync(join, 3)).ErrorCode == ErrorCode.None);
        await first.AskAsync(new SyncGroupRequest { GroupId = "billing", GenerationId = joined.GenerationId, MemberId = joined.MemberId }, 3);
        await second.SendAsync(join, 3);

        JsonElement shown = await cluster.Http.UntilAsync("clients/newcomer", "wait.reason", "join");
        Assert.Contains(joined.MemberId, shown.At("wait.message"), StringComparison.Ordinal);
        Assert.Equal(("session.timeout.ms", "billing"), (shown.At("wait.setting"), shown.At("wait.group")));
        Assert.InRange(long.Parse(shown.At("wait.leftMs")!, CultureInfo.InvariantCulture), 1, 100_000);
        Assert.Equal("2", (await cluster.Http.JsonAsync("clients?group=billing")).At("total"));
        await cluster.Http.UntilAsync("clients?q=sleeper", "clients.0.trouble.summary", "holds up the rebalance of group billing");
    }

    [Fact]
    public async Task A_produce_names_the_replica_that_is_behind_and_is_seen_from_another_broker()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync(3, "replica.lag.time.max.ms=120000");
        await cluster.Client.SendAsync(Destination.Controller, new CreateTopicsRequest
        {
            Topics = [new() { Name = "orders", NumPartitions = -1, ReplicationFactor = -1, Assignments = [new() { BrokerIds = [2, 3] }] }],
        });
        await cluster.ProduceAsync("orders", 0, "a");
        await cluster.Brokers[2].Parts.Replication.Followers.DisposeAsync();
        using RawClient client = await RawClient.ConnectAsync(cluster, "checkout", broker: 1), other = await RawClient.ConnectAsync(cluster, "checkout");
        await other.AskAsync(new MetadataRequest(), 4);
        await client.SendAsync(RawClient.Produce("orders"), 8);

        JsonElement shown = await cluster.Http.UntilAsync("clients/checkout", "wait.reason", "replicas");
        Assert.Contains("1 of 2 have the records. Broker 3 has not", shown.At("wait.message"), StringComparison.Ordinal);
        Assert.Equal(["1", "2"], shown.GetProperty("connections").EnumerateArray().Select(connection => connection.At("broker")).Order());

        await cluster.Brokers[1].EndAsync(isWholeCluster: true);
        Assert.Equal("2", (await cluster.Http.JsonAsync("clients")).At("unanswered.0.broker"));
    }

    [Fact]
    public async Task A_throttled_client_is_told_its_quota()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync();
        await cluster.CreateTopicAsync("orders");
        await cluster.Client.SendAsync(Destination.Controller, new AlterClientQuotasRequest
        {
            Entries = [new() { Entity = [new() { EntityType = "client-id", EntityName = "greedy" }], Ops = [new() { Key = "producer_byte_rate", Value = 100 }] }],
        });
        using RawClient client = await RawClient.ConnectAsync(cluster, "greedy");
        await Eventually.True(async () => (await client.AskAsync(RawClient.Produce("orders", bytes: 100_000), 8)).ThrottleTimeMs > 0);

        JsonElement shown = await cluster.Http.UntilAsync("clients/greedy", "wait.reason", "quota");
        Assert.Equal(("producer_byte_rate", "quota"), (shown.At("wait.setting"), shown.At("trouble.reason")));
        Assert.NotNull(shown.At("wait.leftMs"));
    }

    [Fact]
    public async Task A_client_that_does_not_arrive_at_the_advertised_address_is_found()
    {
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync("advertised.listeners=PLAINTEXT://kafka.invalid:19092");
        using RawClient lost = await RawClient.ConnectAsync(cluster, "lost"), lister = await RawClient.ConnectAsync(cluster, "lister"), worker = await RawClient.ConnectAsync(cluster, "worker");
        var request = new MetadataRequest { Topics = [new() { Name = "orders" }] };
        await lister.AskAsync(new MetadataRequest { Topics = null }, 4);
        await worker.AskAsync(request, 4);
        await worker.AskAsync(RawClient.Produce("orders"), 8);
        await lost.AskAsync(request, 4);

        JsonElement shown = await cluster.Http.UntilAsync("clients/lost", "trouble.setting", "advertised.listeners");
        Assert.Contains("kafka.invalid:19092", shown.At("trouble.message"), StringComparison.Ordinal);
        Assert.Null((await cluster.Http.JsonAsync("clients/lister")).At("trouble"));
        Assert.Null((await cluster.Http.JsonAsync("clients/worker")).At("trouble"));
    }
}
