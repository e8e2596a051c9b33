using System.Net;
using System.Text.Json;
using Compat.Client.Admin;
using Compat.Client.Producing;
using Compat.Wire;

namespace Compat.Web.Tests.Console.Topics;

public class TopicListTests
{
    [Fact]
    public async Task The_list_filters_sorts_and_pages()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync();
        foreach ((string name, int partitions, int records) in new[] { ("orders.eu", 1, 2), ("Billing", 3, 5), ("orders.us", 2, 0), ("audit", 1, 0) })
        {
            await fixture.CreateTopicAsync(name, partitions);
            await fixture.ProduceAsync(name, 0, [.. Enumerable.Repeat("v", records)]);
        }

        await fixture.Client.CommitOffsetsAsync("mail", new Dictionary<TopicPartition, long> { [new("orders.eu", 0)] = 0 });
        ConsoleHttp http = fixture.Http;

        Assert.Equal("audit Billing orders.eu orders.us", await NamesAsync(http, ""));
        Assert.Equal("orders.us orders.eu Billing audit", await NamesAsync(http, "sort=-name"));
        Assert.Equal("Billing orders.eu audit orders.us", await NamesAsync(http, "sort=-records"));
        Assert.Equal("audit orders.us orders.eu Billing", await NamesAsync(http, "sort=size"));
        Assert.Equal("audit Billing orders.us orders.eu", await NamesAsync(http, "sort=-partitions&starred=audit,gone"));
        Assert.Equal("orders.eu audit Billing orders.us", await NamesAsync(http, "sort=-lag"));
        Assert.Equal("orders.us", await NamesAsync(http, "q=US%20ord"));
        Assert.Equal("orders.eu", await NamesAsync(http, "offset=2&limit=1"));
        Assert.Equal("__consumer_offsets", await NamesAsync(http, "q=__&internal=true"));

        JsonElement first = await http.JsonAsync("topics?sort=-records&limit=2");
        Assert.Equal((4, 1), (first.GetProperty("total").GetInt32(), first.GetProperty("hiddenInternal").GetInt32()));
        Assert.Equal("""[{"group":"mail","lag":2}]""", first.GetProperty("topics")[1].GetProperty("readers").GetRawText());

        // The cursor's own topic is gone.
        await http.JsonAsync("DELETE", "topics/orders.eu");
        Assert.Equal("audit orders.us", await NamesAsync(http, $"sort=-records&after={first.GetProperty("after")}"));

        foreach (string query in new[] { "sort=colour", "after=x", "limit=1001", "offset=-1", "internal=maybe", $"q={new string('a', 1001)}" })
        {
            Assert.Equal(HttpStatusCode.BadRequest, (await http.AskAsync("GET", $"topics?{query}")).Status);
        }
    }

    [Fact]
    public async Task Counts_and_the_chart_leave_out_markers()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync();
        await fixture.CreateTopicAsync("orders");
        await using var producer = new Producer(fixture.Client, new ProducerOptions { TransactionalId = "shop" });
        await producer.InitializeAsync();
        await fixture.Http.JsonAsync("topics/orders/throughput");
        for (int index = 0; index < 3; index++)
        {
            await producer.ProduceAsync(new ProducerRecord("orders", null, "v"u8.ToArray()));
            await producer.CommitAsync();
        }

        await Eventually.True(() => fixture.Brokers[0].Parts.Partitions.TryGet("orders", 0, out var partition) && partition.Counters.Markers == 3);
        JsonElement topic = await fixture.Http.JsonAsync("topics/orders");
        JsonElement row = (await fixture.Http.JsonAsync("topics/orders/partitions")).GetProperty("partitions")[0];

        Assert.Equal((3, false), (topic.GetProperty("records").GetInt32(), topic.GetProperty("estimate").GetBoolean()));
        Assert.Equal((3, 0, 6), (row.GetProperty("records").GetInt32(), row.GetProperty("start").GetInt32(), row.GetProperty("end").GetInt32()));
        await Eventually.True(async () => (await ChartAsync(fixture.Http)).Sum() == 3);
    }

    [Fact]
    public async Task The_first_chart_comes_from_the_timestamps()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync();
        await fixture.CreateTopicAsync("orders");
        long now = fixture.Time.GetUtcNow().ToUnixTimeMilliseconds();
        await using var producer = new Producer(fixture.Client, new ProducerOptions());
        foreach (int secondsAgo in new[] { 900, 120, 120, 60, -1000 })
        {
            await producer.ProduceAsync(new ProducerRecord("orders", null, "v"u8.ToArray()) { Timestamp = now - (secondsAgo * 1000) });
        }

        JsonElement chart = await fixture.Http.JsonAsync("topics/orders/throughput");
        long[] records = [.. chart.GetProperty("records").EnumerateArray().Select(step => step.GetInt64())];

        int step = Array.IndexOf(records, 2);
        Assert.Equal((60, 3, 1), (records.Length, records.Sum(), records[step + 12]));
        Assert.InRange(now - 120_000 - (chart.GetProperty("from").GetInt64() + (step * 5000)), 0, 10_000);
        Assert.Equal(0, (await fixture.Http.JsonAsync("topics/orders")).GetProperty("rate").GetDouble());
    }

    [Fact]
    public async Task Every_broker_has_the_figures_of_the_cluster_and_says_what_is_missing()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync(3);
        ConsoleHttp http = fixture.Http;
        await http.JsonAsync("POST", "topics", new { name = "single", partitions = 3, replicationFactor = 1 });
        await http.JsonAsync("POST", "topics", """{"name":"strict","partitions":1,"replicationFactor":3,"settings":{"min.insync.replicas":3}}""");
        await http.JsonAsync("POST", "topics", """{"name":"safe","partitions":2,"replicationFactor":3,"settings":{"min.insync.replicas":2,"cleanup.policy":"compact"}}""");
        await fixture.WaitForTopicAsync("single");
        for (int partition = 0; partition < 3; partition++)
        {
            await fixture.ProduceAsync("single", partition, "a", "b");
        }

        for (int broker = 0; broker < 3; broker++)
        {
            JsonElement topic = (await fixture.HttpOf(broker: broker).JsonAsync("topics?q=single")).GetProperty("topics")[0];
            Assert.Equal((6, false), (topic.GetProperty("records").GetInt32(), topic.GetProperty("estimate").GetBoolean()));
        }

        Assert.Equal(6, (await http.JsonAsync("POST", "topics/single/empty")).GetProperty("records").GetInt32());
        Assert.All((await http.JsonAsync("topics/single/partitions")).GetProperty("partitions").EnumerateArray(), row => Assert.Equal(2, row.GetProperty("start").GetInt32()));
        int lost = fixture.Brokers[2].Config.Node.NodeId;
        Assert.Contains($$"""{"name":"node.id","value":"{{lost}}",""", (await http.JsonAsync($"brokers/{lost}/settings")).GetRawText(), StringComparison.Ordinal);

        await fixture.Brokers[2].DisposeAsync();
        await Eventually.True(() => fixture.Brokers[0].Parts.Image.Cluster.Brokers[lost].Fenced);

        JsonElement single = await http.JsonAsync("topics/single");
        Assert.Equal((1, true), (single.GetProperty("unavailablePartitions").GetInt32(), single.GetProperty("estimate").GetBoolean()));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await http.AskAsync("POST", "topics/single/empty")).Status);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await http.AskAsync("GET", $"brokers/{lost}/settings")).Status);
        Assert.Equal("down", (await http.JsonAsync("brokers")).GetProperty("brokers")[2].GetProperty("state").GetString());
        string problems = (await http.JsonAsync("overview")).GetRawText();
        Assert.Contains("1 partition of single has no leader", problems, StringComparison.Ordinal);
        Assert.Contains("1 partition of strict has fewer in-sync replicas than min.insync.replicas", problems, StringComparison.Ordinal);
        Assert.Contains("2 partitions of safe are under-replicated", problems, StringComparison.Ordinal);
        Assert.Contains($"Start or check broker {lost}", problems, StringComparison.Ordinal);
        Assert.Contains("by themselves. Compacted topics keep their tombstones", problems, StringComparison.Ordinal);
        Assert.DoesNotContain("from 3. Compacted", problems, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_user_sees_and_does_only_what_the_ACLs_allow()
    {
        await using ConsoleFixture fixture = await ConsoleFixture.StartAsync(ConsoleFixture.Secure);
        await fixture.CreateTopicAsync("orders");
        await fixture.CreateTopicAsync("payroll");
        await fixture.Client.CommitOffsetsAsync("auditors", new Dictionary<TopicPartition, long> { [new("orders", 0)] = 0 });
        await fixture.AllowAsync("alice", AclOperation.Describe, AclResourceType.Topic, "orders");
        ConsoleHttp alice = fixture.HttpOf("alice");

        JsonElement list = await alice.JsonAsync("topics");
        Assert.Equal("orders", await NamesAsync(alice, "internal=true"));
        Assert.Equal((1, 0, false), (list.GetProperty("unfiltered").GetInt32(), list.GetProperty("hiddenInternal").GetInt32(), list.GetProperty("mayCreate").GetBoolean()));
        Assert.Equal((JsonValueKind.Null, 0), (list.GetProperty("topics")[0].GetProperty("size").ValueKind, list.GetProperty("topics")[0].GetProperty("readerCount").GetInt32()));
        Assert.DoesNotContain("true", (await alice.JsonAsync("topics/orders")).GetProperty("may").GetRawText(), StringComparison.Ordinal);
        (string, string, string?)[] refused =
        [
            ("GET", "topics/payroll", null), ("GET", "topics/absent", null), ("GET", "topics/payroll/partitions", null), ("GET", "topics/payroll/throughput", null),
            ("GET", "topics/orders/settings", null), ("GET", "brokers/1/settings", null),
            ("POST", "topics", """{"name":"mine"}"""), ("POST", "topics", """{"name":"payroll"}"""), ("POST", "topics/orders/clone", """{"name":"mine"}"""),
            ("PATCH", "topics/orders", """{"partitions":2}"""), ("PATCH", "topics/orders", """{"settings":{"retention.ms":1}}"""),
            ("POST", "topics/orders/empty", null), ("DELETE", "topics/orders", null),
        ];
        foreach ((string method, string path, string? body) in refused)
        {
            Assert.Equal((path, HttpStatusCode.Forbidden), (path, (await alice.AskAsync(method, path, body)).Status));
            Assert.Equal((path, HttpStatusCode.Forbidden), (path, (await alice.AskAsync(method, $"{path}?dryRun=true", body)).Status));
        }

        Assert.Equal(HttpStatusCode.NotFound, (await alice.AskAsync("GET", "topic-figures?all=true")).Status);
        Assert.DoesNotContain("disks", (await alice.JsonAsync("brokers")).GetRawText(), StringComparison.Ordinal);

        // One half of a change is allowed, so nothing happens.
        await fixture.AllowAsync("alice", AclOperation.Alter, AclResourceType.Topic, "orders");
        Assert.Equal(HttpStatusCode.Forbidden, (await alice.AskAsync("PATCH", "topics/orders", """{"partitions":2,"settings":{"retention.ms":1}}""")).Status);
        Assert.Equal(1, (await alice.JsonAsync("topics/orders")).GetProperty("partitions").GetInt32());
    }

    private static async Task<string> NamesAsync(ConsoleHttp http, string query) =>
        string.Join(' ', (await http.JsonAsync($"topics?{query}")).GetProperty("topics").EnumerateArray().Select(topic => topic.GetProperty("name").GetString()));

    private static async Task<long[]> ChartAsync(ConsoleHttp http) =>
        [.. (await http.JsonAsync("topics/orders/throughput")).GetProperty("records").EnumerateArray().Select(step => step.GetInt64())];
}
