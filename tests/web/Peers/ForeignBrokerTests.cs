using System.Net;
using System.Text.Json;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Web.Tests.Console;
using Compat.Web.Tests.Console.Groups;
using Compat.Web.Tests.Console.Records;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Web.Tests.Peers;

/// <summary>The console and the registry in a cluster whose last broker answers as Apache Kafka does.</summary>
public sealed class ForeignBrokerTests
{
    private readonly OtherSoftware _kafka = new();

    [Fact]
    public async Task Registries_of_two_brokers_assign_distinct_ids_under_a_foreign_leader_and_keep_them_after_it()
    {
        await using ConsoleFixture cluster = await StartAsync(brokers: 3);
        await cluster.PlaceAsync("_schemas", [3, 1]);

        int[] ids = await Task.WhenAll(Enumerable.Range(0, 20).Select(number => cluster.RegisterAsync(1 + (number % 2), $"S{number}")));

        Assert.Equal(Enumerable.Range(1, 20), ids.Order());
        Assert.Equal(403, (await cluster.AskRegistryAsync(1, "/subjects/B/versions", PeerCalls.SchemaOf("B"), "bob")).Status);
        await AssertReadableAsync();
        await cluster.Brokers[2].DisposeAsync();
        await AssertReadableAsync();
        Assert.Equal(21, await cluster.RegisterAsync(2, "Later"));
        Assert.False(_kafka.HasGotPrivateApi);

        async Task AssertReadableAsync()
        {
            for (int number = 0; number < ids.Length; number++)
            {
                (_, JsonElement json) = await cluster.AskRegistryAsync(2 - (number % 2), $"/schemas/ids/{ids[number]}");
                Assert.Equal(PeerCalls.SchemaOf($"S{number}"), json.GetProperty("schema").GetString());
            }
        }
    }

    [Fact]
    public async Task Registry_skips_a_compacted_tail_only_below_the_high_watermark_of_a_foreign_leader()
    {
        await using ConsoleFixture cluster = await StartAsync();
        await cluster.PlaceAsync("_schemas", [2]);
        await cluster.ProduceAsync("_schemas", 0, "removed");

        _kafka.EmptyFetchWatermark = 0;
        Assert.Equal(500, (await cluster.AskRegistryAsync(1, "/subjects")).Status);

        _kafka.EmptyFetchWatermark = 1;
        Assert.Equal(1, await cluster.RegisterAsync(1, "A"));
        Assert.Equal(200, (await cluster.AskRegistryAsync(1, "/schemas/ids/1")).Status);
    }

    [Fact]
    public async Task Partition_list_probes_a_leader_of_unknown_kind_once_and_names_it_as_missing()
    {
        _kafka.HidesKind = true;
        await using ConsoleFixture cluster = await StartAsync();
        await cluster.PlaceAsync("t", [2]);
        int before = _kafka.FailedProbes;

        JsonElement list = await cluster.Http.JsonAsync("topics/t/partitions");

        Assert.Contains("Broker 2 did not answer", list.Show("missing"), StringComparison.Ordinal);

        // The page may stop waiting before the probe arrives.
        await Eventually.True(() => _kafka.FailedProbes > before);
        Assert.Equal(before + 1, _kafka.FailedProbes);
    }

    [Fact]
    public async Task Registry_reports_a_foreign_leader_that_denies_the_broker()
    {
        await using ConsoleFixture cluster = await StartAsync();
        await cluster.PlaceAsync("_schemas", [2]);
        _kafka.Denied = ApiKey.Produce;

        (_, JsonElement error) = await cluster.AskRegistryAsync(1, "/subjects/A/versions", PeerCalls.SchemaOf("A"));

        Assert.Matches("^50001 .*super.users", error.Show("error_code", "message"));
        Assert.Equal(404, (await cluster.AskRegistryAsync(1, "/schemas/ids/1")).Status);
    }

    [Fact]
    public async Task Console_shows_and_changes_the_groups_of_a_foreign_coordinator_or_names_it_as_missing()
    {
        await using ConsoleFixture cluster = await StartAsync();
        await cluster.PlaceAsync("t", [2]);
        await cluster.ProduceAsync("t", 0, "a", "b", "c");
        string active = await cluster.CreateGroupAsync(coordinator: 2);
        string idle = await cluster.FindGroupIdAsync("idle", coordinator: 2);
        await cluster.Client.CommitOffsetsAsync(idle, new Dictionary<TopicPartition, long> { [new("t", 0)] = 0 });

        await cluster.Http.UntilAsync("groups", json => json.ShowAll("groups", "id").Length == 2 && json.Show("unanswered") == "[]");
        JsonElement page = await cluster.Http.JsonAsync($"groups/{active}");
        Assert.Equal("classic Stable 2", page.Show("type", "state", "lag"));
        Assert.Equal(["1 3 1"], page.ShowAll("partitions", "offset", "end", "holderCount"));
        await cluster.Http.JsonAsync("POST", $"groups/{idle}/offsets", new { to = "latest" });
        Assert.Equal([3L], (await cluster.Client.CommittedOffsetsAsync(idle)).Values);
        await cluster.Http.JsonAsync("DELETE", $"groups/{idle}");
        await cluster.Http.RefusedAsync(HttpStatusCode.NotFound, $"groups/{idle}");

        _kafka.Denied = ApiKey.OffsetFetch;
        await cluster.Http.RefusedAsync(HttpStatusCode.ServiceUnavailable, $"groups/{active}");
        Assert.False(_kafka.HasGotPrivateApi);
    }

    [Fact]
    public async Task Console_sends_counts_reads_and_empties_the_partitions_of_a_foreign_leader()
    {
        await using ConsoleFixture cluster = await StartAsync();
        await cluster.PlaceAsync("t", [2], [1]);
        string[] values = [.. Enumerable.Range(0, 300).Select(number => $"{number:000}{new string('x', 100)}")];
        await cluster.WriteAsync(
            values.Select((value, index) => RecordCalls.Make("key", value, index % 2, 1000 + index)), batchBytes: 1000);

        await cluster.Http.JsonAsync("POST", "topics/t/records", new { partition = 0, value = "sent" });

        Assert.Equal("301 0", (await cluster.Http.JsonAsync("topics/t")).Show("records", "unavailablePartitions"));
        Assert.Equal(values.Append("sent").Reverse(), (await cluster.Http.AllAsync("limit=70")).Select(row => row.Text()));
        Assert.Equal([values[^1], values[^2]], (await cluster.Http.PageAsync("latest=true")).Values());
        Assert.Equal("sent", await cluster.Http.GetStringAsync("topics/t/records/0/150/value"));
        Assert.Equal(["151 1000", "150 1001"], (await cluster.Http.JsonAsync("topics/t/bounds")).ShowAll("partitions", "end", "firstTime"));

        foreach (ApiKey api in (ApiKey[])[ApiKey.ListOffsets, ApiKey.DeleteRecords])
        {
            _kafka.Denied = api;
            await cluster.Http.RefusedAsync(HttpStatusCode.Forbidden, "topics/t/empty", "{}");
            Assert.Equal(0, await cluster.Client.ListOffsetAsync(new("t", 1), OffsetRequests.Earliest));
        }

        _kafka.Denied = ApiKey.Fetch;
        Assert.Equal(["[0]"], (await cluster.Http.PageAsync()).ShowAll("missing", "partitions"));

        _kafka.Denied = null;
        await cluster.Http.JsonAsync("POST", "topics/t/empty");
        Assert.Equal("0 0", (await cluster.Http.JsonAsync("topics/t")).Show("records", "unavailablePartitions"));
        Assert.False(_kafka.HasGotPrivateApi);
    }

    [Fact]
    public async Task Console_shows_and_aborts_a_transaction_on_a_foreign_leader()
    {
        await using ConsoleFixture cluster = await StartAsync();
        await cluster.PlaceAsync("t", [2]);
        await using var producer = new Producer(cluster.Client, new ProducerOptions { TransactionalId = "tx" });
        await producer.InitializeAsync();
        await cluster.WaitForTransactionCoordinatorsAsync();
        await producer.SendAsync(RecordCalls.Make(null, "open"));
        await producer.FlushAsync();
        await cluster.ProduceAsync("t", 0, "plain");

        Assert.Equal(
            ["behind-open-transaction", "open-transaction"], (await cluster.Http.PageAsync()).Rows().Select(row => row.Text("state")));
        await cluster.Http.JsonAsync("POST", "transactions/tx/abort");
        await cluster.Http.UntilAsync(
            "topics/t/records", page => page.Rows().Select(row => row.Text("state")).ToArray() is ["marker", null, "aborted"]);
    }

    [Fact]
    public async Task Relay_to_a_foreign_broker_applies_the_ACLs_of_the_user()
    {
        await using ConsoleFixture cluster = await StartAsync();
        await cluster.PlaceAsync("t", [2]);
        await cluster.ProduceAsync("t", 0, "a");
        await cluster.AllowAsync("bob", AclOperation.Describe, AclResourceType.Topic, "t");
        await cluster.HttpOf("bob").RefusedAsync(HttpStatusCode.Forbidden, "topics/t/records");
        var client = cluster.Brokers[0].Parts.Console.ClientOf(new("User", "bob"), IPAddress.Loopback);

        var results = await client.DeleteRecordsAsync([new("t", 0)], _ => 1);

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, results.Values.Single().Error);
        Assert.Equal(0, await client.ListOffsetAsync(new("t", 0), OffsetRequests.Earliest));
    }

    [Fact]
    public async Task Records_page_sends_one_Fetch_to_a_hung_foreign_leader_and_recovers_with_it()
    {
        await using ConsoleFixture cluster = await StartAsync();
        cluster.Deadlines.AreExtended = false;
        await cluster.PlaceAsync("t", [2], [2], [2], [1]);
        for (int partition = 0; partition < 4; partition++)
        {
            await cluster.ProduceAsync("t", partition, "a");
        }

        // The first page also probes the leader and logs in. If that is slow, the page gives up before any Fetch.
        await cluster.Http.UntilAsync("topics/t/records", json => json.GetProperty("records").GetArrayLength() == 4);
        int fetches = 0;
        _kafka.Ignores = request => request is FetchRequest { Topics: [{ Topic: "t" }] } && Interlocked.Increment(ref fetches) > 0;

        JsonElement page = await cluster.Http.PageAsync();

        await Eventually.True(() => Volatile.Read(ref fetches) > 0);
        Assert.Equal(1, fetches);
        Assert.Single(page.Rows());
        Assert.Equal(["[0,1,2]"], page.ShowAll("missing", "partitions"));
        _kafka.Ignores = null;
        await cluster.Http.UntilAsync("topics/t/records", json => json.GetProperty("records").GetArrayLength() == 4);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Share_group_waits_for_its_state_only_beside_a_foreign_broker(bool isMixed)
    {
        await using ConsoleFixture cluster = await (isMixed ? StartAsync() : ConsoleFixture.StartAsync(2, [], options => options));
        await cluster.PlaceAsync("t", [2]);
        string group = await cluster.FindGroupIdAsync("workers", coordinator: 1);
        await cluster.Brokers[0].Parts.Peers.FindSupportAsync(2, Eventually.Patience);
        var join = new ShareGroupHeartbeatRequest { GroupId = group, MemberId = "a", SubscribedTopicNames = ["t"] };
        ShareGroupHeartbeatResponse first = new();

        await Eventually.True(async () =>
        {
            first = await cluster.Client.SendAsync(Destination.Group(group), join);
            return first.ErrorCode == ErrorCode.None;
        });

        Assert.Equal(isMixed ? 0 : 1, first.Assignment!.TopicPartitions.Count);
        await new TestMember(cluster, group, "a").JoinShareAsync("t");
    }

    [Fact]
    [Trait("Needs", "Time")]
    public async Task Console_lists_a_share_group_whose_offsets_are_late_and_then_shows_its_lag()
    {
        await using ConsoleFixture cluster = await StartAsync();
        cluster.Deadlines.AreExtended = false;
        await cluster.PlaceAsync("t", [2]);
        await cluster.ProduceAsync("t", 0, "a", "b");
        string group = await cluster.FindGroupIdAsync("workers", coordinator: 2);
        var reset = new AlterShareGroupOffsetsRequest { GroupId = group, Topics = [new() { TopicName = "t", Partitions = [new()] }] };
        await Eventually.True(async () => (await cluster.Client.SendAsync(Destination.Group(group), reset)).ErrorCode == ErrorCode.None);
        var late = new TaskCompletionSource();
        _kafka.ShareOffsetsGate = late.Task;

        await cluster.Http.UntilAsync("groups", json => json.ShowAll("groups", "id").Contains(group)
            && json.Show("unanswered").StartsWith("[\"The lag of share groups on broker 2 is missing", StringComparison.Ordinal));

        // Only the late response can supply the lag.
        var later = new TaskCompletionSource();
        _kafka.ShareOffsetsGate = later.Task;
        late.SetResult();
        await cluster.Http.UntilAsync("groups", json => json.ShowAll("groups", "lag") is ["2"] && json.Show("unanswered") == "[]");

        later.SetResult();
        Assert.Equal("share 2", (await cluster.Http.JsonAsync($"groups/{group}")).Show("type", "lag"));
    }

    private Task<ConsoleFixture> StartAsync(int brokers = 2) => ConsoleFixture.StartAsync(
        brokers,
        [.. ConsoleFixture.Secure, GroupAnswers.NoDelay],
        options => options.Config.Node.NodeId == brokers ? _kafka.ApplyTo(options) : options);
}
