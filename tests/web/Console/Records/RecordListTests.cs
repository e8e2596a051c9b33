using System.Net;
using System.Text.Json;
using Compat.Client.Admin;
using Compat.Client.Producing;
using Compat.Wire;
using Compat.Wire.Records;
using static Compat.Web.Tests.Console.Records.RecordCalls;

namespace Compat.Web.Tests.Console.Records;

public class RecordListTests
{
    private static readonly long Start = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - 3_600_000;

    [Theory]
    [InlineData(1, 1, 3, CompressionType.None)]
    [InlineData(2, 1, 1, CompressionType.Zstd)]
    [InlineData(3, 3, 7, CompressionType.Lz4)]
    public async Task Pages_are_in_order_of_time_for_any_sizes_limits_and_filters(int seed, int brokers, int partitions, CompressionType compression)
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync(brokers);
        await kafka.Client.CreateTopicAsync("t", partitions, settings: new Dictionary<string, string> { ["segment.bytes"] = "1048576" });
        await Eventually.True(() => kafka.Brokers.All(broker => broker.Parts.Image.Topics.TryGet("t", out _)));
        var random = new Random(seed);
        int count = 0;
        while (count < 3000)
        {
            int size = random.Next(8) == 0 ? 30_000 : 10, run = size > 10 ? 30 : random.Next(1, 300);
            await kafka.WriteAsync(Enumerable.Range(count, run).Select(n => Make($"{n}", $$"""{"n":{{n}},"m":{{n % 97}},"p":"{{new string('x', size)}}"}""", random.Next(partitions), Start + n)), random.Next(100, 400_000), compression);
            count += run;
        }

        int[] all = [.. Enumerable.Range(0, count)];
        Assert.Equal(all, await KeysAsync("from=oldest&limit=333"));
        Assert.Equal(all.Where(n => n % 97 == 5).Reverse(), await KeysAsync("q=m%3D5&limit=7&maxMs=1"));
        Assert.Equal(all.Where(n => n % 97 < 40), await KeysAsync("q=m<40&order=oldest&limit=101&maxMs=1"));
        Assert.Equal(all[1234..], await KeysAsync($"from=@{Start + 1234}&limit=1000"));
        Assert.Equal(all[..1235].Reverse(), await KeysAsync($"from={DateTimeOffset.FromUnixTimeMilliseconds(Start + 1234).ToOffset(TimeSpan.FromHours(2)):O}&order=newest&limit=500"));

        JsonElement middle = await kafka.Http.PageAsync($"from=@{Start + 50}&order=newest&limit=1");
        Assert.Equal(["51", "52"], (await kafka.Http.PageAsync($"after={middle.Text("before")}&limit=2")).Rows().Select(row => row.Text("key")));
        Assert.Equal(all.Reverse(), await KeysAsync("limit=211", () => kafka.WriteAsync([Make("-1", "new", random.Next(partitions))])));

        async Task<IEnumerable<int>> KeysAsync(string query, Func<Task>? between = null) => (await kafka.Http.AllAsync(query, between)).Select(row => int.Parse(row.Text("key")!));
    }

    [Fact]
    public async Task Offsets_select_a_start_and_deleted_records_say_so()
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync();
        await kafka.CreateTopicAsync("t", 2);
        await kafka.ProduceAsync("t", 0, "a", "b", "c", "d");
        await kafka.ProduceAsync("t", 1, "x");

        Assert.Equal(["c", "d"], (await kafka.Http.PageAsync("from=2")).Values());
        Assert.Equal(["c", "b", "a"], (await kafka.Http.PageAsync("from=2&order=newest&partition=0")).Values());
        Assert.Equal(["b", "c", "d"], (await kafka.Http.AllAsync("from=0:1&limit=1")).Select(row => row.Text()));
        Assert.Equal(["x"], (await kafka.Http.PageAsync("q=partition:1")).Values());
        Assert.Contains("gets offset 4", await kafka.Http.RefusedAsync(HttpStatusCode.NotFound, "topics/t/records/0/4"));

        string after = (await kafka.Http.PageAsync("from=oldest&partition=0&limit=1")).Text("after")!;
        await kafka.Client.SendAsync(Client.Cluster.Destination.Controller, new Wire.Messages.DeleteRecordsRequest { TimeoutMs = 30_000, Topics = [new() { Name = "t", Partitions = [new() { Offset = 3 }] }] });
        Assert.Equal(["d"], (await kafka.Http.PageAsync($"partition=0&after={after}")).Values());
        Assert.Equal(["d"], (await kafka.Http.PageAsync("partition=0")).Values());
        Assert.Contains("begins at offset 3", await kafka.Http.RefusedAsync(HttpStatusCode.NotFound, "topics/t/records/0/2"));

        foreach (string query in (string[])["after=x", $"after={after[..^2]}", $"after={after}.9-1", "from=soon", "from=-5", "q=%22open", "q=offset:x", "limit=1001", "order=up", "zone=../x", "format=xml"])
        {
            await kafka.Http.RefusedAsync(HttpStatusCode.BadRequest, $"topics/t/records?{query}");
        }

        await kafka.Client.DeleteTopicsAsync(["t"]);
        await kafka.CreateTopicAsync("t", 2);
        await kafka.Http.RefusedAsync(HttpStatusCode.Gone, $"topics/t/records?after={after}");
    }

    [Fact]
    public async Task Cursors_of_thousands_of_partitions_fit_an_address()
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync();
        await kafka.CreateTopicAsync("t", 2400);
        await kafka.WriteAsync(Enumerable.Range(0, 1200).Select(n => Make(null, $"{n}", 2 * n, Start + n)));

        Assert.StartsWith("~", (await kafka.Http.PageAsync()).Text("after"), StringComparison.Ordinal);
        Assert.Equal(Enumerable.Range(0, 1200).Reverse().Select(n => $"{n}"), (await kafka.Http.AllAsync("limit=500")).Select(row => row.Text()));
    }

    [Fact]
    public async Task A_live_poll_has_the_newest_rows_and_counts_the_others()
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync();
        await kafka.CreateTopicAsync("t", 2);
        await kafka.ProduceAsync("t", 0, "old");
        string since = (await kafka.Http.PageAsync()).Text("before")!;
        Assert.Empty((await kafka.Http.PageAsync($"until={since}")).Rows());

        await kafka.WriteAsync(Enumerable.Range(0, 100).Select(n => Make(null, $"{n}", n % 2, Start + n)));
        JsonElement poll = await kafka.Http.PageAsync($"until={since}&limit=3");

        Assert.Equal(["99", "98", "97"], poll.Values());
        Assert.Equal(97, poll.Number("of") - poll.Number("read"));
        Assert.Equal(97, (await kafka.Http.PageAsync($"until={since}&after={poll.Text("after")}&limit=1000")).Rows().Length);
        await kafka.ProduceAsync("t", 1, "next");
        Assert.Equal(["next"], (await kafka.Http.PageAsync($"until={poll.Text("before")}")).Values());
    }

    [Fact]
    [Trait("Needs", "Time")]
    public async Task A_CSV_export_names_the_limit_of_a_record_that_compresses_well()
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync();
        await kafka.CreateTopicAsync("t", 1);
        await using (var producer = new Producer(kafka.Client, new ProducerOptions { BufferBytes = int.MaxValue, Compression = Compression.Of(CompressionType.Zstd) }))
        {
            await producer.ProduceAsync(new ProducerRecord("t", null, new byte[Compression.DefaultMaxDecompressedBytes + 1]));
        }

        string refusal = await kafka.Http.RefusedAsync(HttpStatusCode.UnprocessableEntity, "topics/t/records?format=csv");

        Assert.Contains($"{Compression.DefaultMaxDecompressedBytes}", refusal);
    }

    [Fact]
    public async Task Events_resume_after_any_id_and_end_when_the_right_is_withdrawn()
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync(ConsoleFixture.Secure);
        await kafka.CreateTopicAsync("t", 3);
        await kafka.ProduceAsync("t", 0, "old");
        ConsoleHttp alice = kafka.HttpOf("alice");
        foreach (string path in (string[])["records", "records?format=csv", "records/0/0", "records/0/0/value", "bounds"])
        {
            await alice.RefusedAsync(HttpStatusCode.Forbidden, $"topics/t/{path}");
        }

        await kafka.AllowAsync("alice", AclOperation.Read, AclResourceType.Topic, "t");
        await alice.RefusedAsync(HttpStatusCode.Forbidden, "topics/t/records?dryRun=true", """{"value":"a"}""");
        await alice.RefusedAsync(HttpStatusCode.Forbidden, "topics/t/records/0/0/resend", "{}");
        using StreamReader first = await alice.EventsAsync("");
        string id = await first.NextAsync("id");
        await kafka.WriteAsync(Enumerable.Range(0, 9).Select(n => Make(null, $"{n}", n % 3, Start + n)));
        for (int n = 0; n < 9; n++)
        {
            using StreamReader resumed = await alice.EventsAsync("", id);
            await resumed.NextAsync("id");
            id = await resumed.NextAsync("id");
            Assert.Equal($"{n}", JsonDocument.Parse(await resumed.NextAsync("data")).RootElement.Text());
        }

        await kafka.AllowAsync("alice", AclOperation.Read, AclResourceType.Topic, "t", isAllowed: false);
        Assert.Equal("error", await first.NextAsync("event"));
        Assert.Contains("TOPIC_AUTHORIZATION_FAILED", await first.NextAsync("data"));
    }

    [Theory]
    [InlineData("csv")]
    [InlineData("ndjson")]
    public async Task A_stream_refuses_HEAD(string format)
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync();
        await kafka.CreateTopicAsync("t");
        using var request = new HttpRequestMessage(HttpMethod.Head, $"topics/t/records?format={format}&follow=true");

        using HttpResponseMessage response = await kafka.Http.SendAsync(request);

        Assert.Equal(HttpStatusCode.MethodNotAllowed, response.StatusCode);
    }

    [Fact]
    public async Task Events_include_a_large_record_of_a_partition_that_was_added_meanwhile()
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync();
        await kafka.CreateTopicAsync("t");
        using StreamReader events = await kafka.Http.EventsAsync("");
        await events.NextAsync("id");
        string large = new('x', 100_000);

        await kafka.Http.JsonAsync("PATCH", "topics/t", """{"partitions":2}""");
        await Eventually.True(() => kafka.Brokers[0].Parts.Image.Topics.Partition(new TopicPartition("t", 1)) is not null);
        await kafka.Http.JsonAsync("POST", "topics/t/records", new { partition = 1, value = large });

        string row = await events.NextAsync("data");
        Assert.True(JsonDocument.Parse(row).RootElement.Text() == large, row);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Hidden_records_have_rows_with_their_state_and_do_not_count_as_latest(int brokers)
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync(brokers, "transaction.state.log.num.partitions=1");
        await kafka.CreateTopicAsync("t");
        ConsoleHttp http = kafka.HttpOf(broker: kafka.Brokers.FindLastIndex(broker => brokers == 1 || !broker.Parts.Partitions.All.Any(each => each.IsLeader && each.TopicPartition.Topic == "t")));
        await kafka.WriteAsync([Make("a", "1", 0, Start), Make("b", "2", 0, Start + 1), Make("a", "3", 0, Start + 2), Make("b", null, 0, Start + 3), Make("c", "4", 0, Start + 4)]);
        await using var producer = new Producer(kafka.Client, new ProducerOptions { TransactionalId = "x" });
        await producer.ProduceAsync(Make("a", "aborted"));
        await producer.AbortAsync();
        await producer.ProduceAsync(Make("c", "open"));
        await kafka.ProduceAsync("t", 0, "behind");

        Assert.Equal(["behind-open-transaction", "open-transaction", "marker", "aborted", null], (await http.PageAsync("limit=5")).Rows().Select(row => row.Text("state")));
        Assert.Equal("aborted", (await http.JsonAsync("topics/t/records/0/5")).Text("state"));
        Assert.Equal(["4", null, "3", "2", "1"], (await http.PageAsync("committed=true")).Values());
        Assert.Equal(["4", "3"], (await http.AllAsync("latest=true&limit=1")).Select(row => row.Text()));
        Assert.Equal(["3", "4"], (await http.AllAsync("latest=true&from=oldest&limit=1")).Select(row => row.Text()));
        Assert.Equal(["2", "1"], (await http.PageAsync($"latest=true&from=@{Start + 1}&order=newest")).Values());
        JsonElement bounds = await http.JsonAsync("topics/t/bounds?offsets=0:7");
        Assert.Equal("open-transaction", bounds.GetProperty("offsets")[0].Text("state"));
        Assert.Equal(["aborted 5 6", "open-transaction 7 9"], bounds.GetProperty("partitions")[0].GetProperty("hidden").EnumerateArray().Select(range => $"{range.Text("state")} {range.Number("from")} {range.Number("to")}"));

        Assert.Null(await WarningOfResendAsync(offset: 0));
        Assert.StartsWith("The original's transaction was aborted", await WarningOfResendAsync(offset: 5), StringComparison.Ordinal);
        Assert.StartsWith("The original's transaction is open", await WarningOfResendAsync(offset: 7), StringComparison.Ordinal);

        JsonElement copied = await http.JsonAsync("POST", "topics/copy/records", await http.GetStringAsync("topics/t/records?format=ndjson"));
        Assert.Equal((7, 1), (copied.Number("count"), copied.Number("skipped")));

        async Task<string?> WarningOfResendAsync(int offset)
        {
            JsonElement plan = await http.JsonAsync("POST", $"topics/t/records/0/{offset}/resend?dryRun=true");
            return plan.TryGetProperty("warnings", out JsonElement warnings) ? warnings[0].GetString() : null;
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_page_or_export_that_an_open_transaction_ends_early_says_so(int brokers)
    {
        const string Warning = "The offsets 2-3 of t-0 are left out, because an open transaction begins there.";
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync(brokers, "transaction.state.log.num.partitions=1");
        await kafka.CreateTopicAsync("t", 2);
        ConsoleHttp http = kafka.HttpOf(broker: kafka.Brokers.FindLastIndex(broker => brokers == 1 || !broker.Parts.Partitions.All.Any(each => each.IsLeader && each.TopicPartition == new TopicPartition("t", 0))));
        await kafka.WriteAsync([Make("a", "1", 0, Start), Make("b", "2", 0, Start + 1)]);
        await using var producer = new Producer(kafka.Client, new ProducerOptions { TransactionalId = "x" });
        await producer.ProduceAsync(Make("c", "open"));
        await kafka.ProduceAsync("t", 0, "behind");
        string top = (await http.PageAsync("committed=true")).Text("before")!;

        foreach (string query in new[] { "committed=true", "committed=true&order=newest", "committed=true&from=oldest&q=behind", "latest=true", $"committed=true&from=oldest&until={top}" })
        {
            Assert.All(await WarningsAsync(query), warning => Assert.StartsWith(Warning, warning, StringComparison.Ordinal));
        }

        foreach (string query in new[] { "from=oldest", "committed=true&partition=1", "committed=true&from=0:0&order=newest" })
        {
            Assert.All(await WarningsAsync(query), Assert.Null);
        }

        Assert.True((await http.PageAsync("committed=true")).GetProperty("complete").GetBoolean());
        Assert.Equal(2, (await http.GetStringAsync("topics/t/records?committed=true&format=ndjson")).Count('\n'));
        await producer.CommitAsync();
        await Eventually.True(async () => (await http.PageAsync("committed=true")).Rows().Length == 4);
        Assert.All(await WarningsAsync("committed=true"), Assert.Null);

        async Task<string?[]> WarningsAsync(string query)
        {
            JsonElement page = await http.PageAsync(query);
            string? ofPage = page.TryGetProperty("warnings", out JsonElement warnings) ? Assert.Single(warnings.EnumerateArray()).GetString() : null;
            return [ofPage, await ExportWarningAsync($"{query}&format=ndjson"), await ExportWarningAsync($"{query}&format=csv")];
        }

        async Task<string?> ExportWarningAsync(string query)
        {
            using HttpResponseMessage response = await http.GetAsync($"topics/t/records?{query}");
            return response.EnsureSuccessStatusCode().Headers.TryGetValues("Compat-Warning", out IEnumerable<string>? values) ? values.Single() : null;
        }
    }

    [Fact]
    public async Task A_partition_without_a_leader_is_named_and_the_others_are_listed()
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync(3);
        await kafka.Client.CreateTopicAsync("t", 3, replicationFactor: 1);
        await kafka.WriteAsync(Enumerable.Range(0, 3).Select(n => Make(null, $"{n}", n)));
        await kafka.WaitForTopicAsync("t");
        int lost = kafka.Brokers[2].Parts.Partitions.All.Single(each => each.TopicPartition.Topic == "t").TopicPartition.Partition;
        await kafka.Brokers[2].DisposeAsync();

        JsonElement page = await kafka.Http.PageAsync();

        Assert.Equal(2, page.Rows().Length);
        Assert.False(page.GetProperty("complete").GetBoolean());
        Assert.Equal($"[{lost}]", page.GetProperty("missing")[0].GetProperty("partitions").ToString());
        Assert.Contains($"lack partition {lost}", await kafka.Http.RefusedAsync(HttpStatusCode.ServiceUnavailable, "topics/t/records?format=csv"));
    }
}
