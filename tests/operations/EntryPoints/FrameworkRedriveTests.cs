using System.Buffers.Binary;
using System.Net;
using System.Text.Json;
using Compat.Client.Producing;
using Compat.Operations.Redrive;
using Compat.Testing;
using Compat.Tools.Tests;
using Compat.Web.Tests.Console;

namespace Compat.Operations.Tests.EntryPoints;

/// <summary>A redrive with <c>--headers</c> or <c>--to</c>. The source topic has one record, in partition 1.</summary>
public sealed class FrameworkRedriveTests(SharedKafka shared) : IAsyncLifetime
{
    private const long Written = 1_700_000_000_000;
    private const string SentBefore = "that an earlier run sent back. --again repeats them.";

    private readonly ConsoleHttp _http = new(shared.Kafka.ConsoleUrl);
    private string _source = "";
    private string _letters = "";

    public async ValueTask InitializeAsync()
    {
        _source = await shared.CreateTopicAsync(partitions: 3);
        _letters = await shared.CreateTopicAsync();
        await _http.JsonAsync("POST", $"topics/{_source}/records", new { key = "k", value = "original", partition = 1, timestamp = Written });
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData("kafka_dlt-original-", "kafka_dlt-key-exception-message")]
    [InlineData("kafka_original-", "kafka_exception-message")]
    [InlineData("x-original-", "x-exception-message")]
    public async Task Spring_gets_the_original_that_the_last_headers_name(string prefix, string reason)
    {
        await WriteAsync("copy", [["x-original-topic", "earlier"], .. Spring(prefix), [reason, "Timed out"]]);

        (await RedriveAsync("--headers spring --reason timed")).Succeeded();

        await AssertSentAsync($"1 {Written} original ");
    }

    [Theory]
    [InlineData(0, Written - 1)]
    [InlineData(7, Written)]
    public async Task Without_its_original_a_Spring_letter_stays_until_copies_are_allowed(long offset, long timestamp)
    {
        await WriteAsync("copy", [["x-original-url", "u"], ["retry_topic-attempts", "3"], .. Spring("x-original-", offset, timestamp)]);

        AssertLeft(await RedriveAsync("--headers spring"), "--copies");
        (await RedriveAsync("--headers spring --copies")).Succeeded();

        await AssertSentAsync($"1 {timestamp} copy x-original-url=u");
    }

    [Theory]
    [InlineData("audit", "k0", "--headers spring --limit 1", 1, false)]
    [InlineData("audit", "k0", "--headers spring --copies", 1, true)]
    [InlineData("audit", "k1", "--headers spring --copies", 2, false)]
    [InlineData("billing", "k0", "--headers spring --copies", 2, false)]
    public async Task Letters_of_one_record_send_it_once_but_copies_of_other_records_all_count(
        string group, string key, string options, int sent, bool warns)
    {
        await WriteAsync("a", [.. Spring("kafka_original-"), ["kafka_dlt-original-consumer-group", "billing"]]);
        await WriteAsync("b", [.. Spring("kafka_original-"), ["kafka_dlt-original-consumer-group", group]], key);

        ToolResult result = await RedriveAsync(options);

        Assert.Equal(0, result.ExitCode);
        Assert.StartsWith($"sent back {sent} ", result.Out);
        Assert.Matches(warns ? "different values" : "^$", result.Error);

        // The progress holds for other options too.
        Assert.Equal(
            new ToolResult(0, $"0 dead letters of {_letters} would be sent back\n", $"compat redrive: Skipped 2 dead letters {SentBefore}\n"),
            await RedriveAsync($"--to {_source} --dry-run"));
    }

    [Theory]
    [InlineData("connect")]
    [InlineData("streams")]
    public async Task Unusable_letters_are_explained_and_the_others_are_sent(string format)
    {
        string compacted = Names.Unique("prices");
        await shared.Kafka.CreateTopicAsync(compacted, 2, settings: new Dictionary<string, string> { ["cleanup.policy"] = "compact" });
        foreach (string? topic in new[] { null, "a b", new string('x', 40_000), "__private", "missing", compacted, _source })
        {
            await WriteAsync("copy", [["trace", "1"], .. TextSource($"__{format}.errors.", topic)]);
        }

        AssertLeft(await RedriveAsync($"--headers {format}"), "--to", "a b", "xxx", "internal", "no topic missing", "--allow compacted");

        await AssertSentAsync($"1 {Written + 1} copy trace=1");
        Assert.Contains($"1 record would go to {compacted}", (await RedriveAsync($"--headers {format} --allow-compacted --dry-run")).Out);
    }

    [Theory]
    [InlineData("compact")]
    [InlineData("compact,delete")]
    public async Task A_compacted_destination_is_refused_with_to_and_for_a_share_group(string policy)
    {
        string prices = Names.Unique("prices");
        await shared.Kafka.CreateTopicAsync(prices, 2, settings: new Dictionary<string, string> { ["cleanup.policy"] = policy });
        await WriteAsync("old", TextSource("__dlq.errors.", prices));

        AssertLeft(await RedriveAsync($"--to {prices}"), "--allow compacted");
        AssertLeft(await shared.RunAsync("redrive", _letters), "--allow compacted");
        ToolResult sent = await shared.RunAsync("redrive", _letters, "--allow=compacted");

        Assert.Equal(0, sent.ExitCode);
        Assert.StartsWith("sent back 1 ", sent.Out);
    }

    [Fact]
    public async Task A_limit_also_marks_a_distant_letter_of_the_same_record()
    {
        await WriteAsync("a", Spring("x-original-"));
        (await shared.RunAsync("send", _letters, "unrelated", "--count", "50")).Succeeded();
        await WriteAsync("b", Spring("x-original-"));

        (await RedriveAsync("--headers spring --limit 1")).Succeeded();

        Assert.Contains($"2 dead letters {SentBefore}", (await RedriveAsync("--headers spring --dry-run")).Error);
    }

    [Fact]
    public async Task Different_records_from_one_source_offset_are_all_sent()
    {
        foreach (string value in new[] { "a", "b", "a" })
        {
            await WriteAsync(value, TextSource("__connect.errors.", _source));
        }

        (await RedriveAsync("--headers connect")).Succeeded();

        await AssertSentAsync($"1 {Written + 1} a ", $"1 {Written + 1} b ");
    }

    [Fact]
    public async Task The_next_record_does_not_replace_a_missing_original_with_the_same_timestamp()
    {
        await WriteAbortedAsync(_source, partition: 1);
        await _http.JsonAsync("POST", $"topics/{_source}/records", new { key = "k", value = "next", partition = 1, timestamp = Written });

        // The transaction's marker leaves an offset without a record, as compaction does.
        await WriteAsync("copy", Spring("x-original-", offset: 2));

        AssertLeft(await RedriveAsync("--headers spring"), "no longer has the original");
    }

    [Fact]
    public async Task An_aborted_letter_is_not_sent()
    {
        await WriteAbortedAsync(_letters, partition: 0);

        Assert.StartsWith("sent back 0 ", (await RedriveAsync($"--to {_source}")).Succeeded());
    }

    [Fact]
    public async Task A_search_for_another_partition_selects_nothing()
    {
        await WriteAsync("a", []);

        Assert.StartsWith("sent back 0 ", (await RedriveAsync($"--to {_source} --where partition:1")).Out);
    }

    [Fact]
    public async Task The_command_of_the_consoles_preview_sends_what_the_preview_says()
    {
        foreach (string value in new[] { "seven", "eight", "seven" })
        {
            await WriteAsync(value, [["trace", "1"], ["failed", null], ["retry-count", "5"]]);
        }

        string[] dropHeader = ["failed", "retry-*"];
        var body = new { to = _source, partitioner = "consistent_random", where = "seven", dropHeader };
        JsonElement plan = await _http.JsonAsync("POST", $"dead-letters/{_letters}/redrive?dryRun=true", body);
        string command = plan.GetProperty("command").GetString()!.Replace("'", "").Replace(" --registry", "");

        (await ToolCall.RunAsync("redrive", command.Split(' ')[2..])).Succeeded();

        Assert.StartsWith($"Send 2 records from {_letters} back to {_source} 0.", plan.GetProperty("plan").GetString());
        await AssertSentAsync($"0 {Written + 1} seven trace=1", $"0 {Written + 1} seven trace=1");
    }

    [Fact]
    public async Task A_search_without_a_match_says_how_it_read_the_terms()
    {
        await WriteAsync("\0\0\u0001\0\u0001\u000e", []);

        ToolResult result = await RedriveAsync($"--to {_source} --where id=7 --dry-run");

        Assert.Matches("cannot be decoded.*\n.*No record matches.*id=7", result.Error);
    }

    [Fact]
    public async Task A_repeated_run_counts_the_letters_that_were_sent_and_those_that_its_filters_exclude()
    {
        await WriteAsync("a", [.. Spring("x-original-"), ["x-exception-message", "timeout"]]);
        await WriteAsync("b", [.. Spring("x-original-", offset: 1), ["x-exception-message", "invalid"]]);

        ToolResult first = await RedriveAsync("--headers spring --reason timeout");
        ToolResult second = await RedriveAsync("--headers spring --reason timeout");

        Assert.Equal($"sent back 1 dead letter of {_letters}\n", first.Succeeded());
        Assert.Equal((0, $"sent back 0 dead letters of {_letters}\n"), (second.ExitCode, second.Out));
        Assert.Matches($"1 dead letter {SentBefore}\n.*1 dead letter that the filters exclude", second.Error);
    }

    [Theory]
    [InlineData("\"id\": 7", """{"c":{"id":77}}""", true)]
    [InlineData("\"id\": 7", """{"id": 7.5}""", true)]
    [InlineData("\"id\":7", """{"id":17}""", true)]
    [InlineData("\"country\":\"DE\"", """{"country":"SWEDEN"}""", true)]
    [InlineData("\"country\":\"DE\"", """{"country": "DE"}""", false)]
    [InlineData("\"id\": 7", """{"id":77,"c":{"id":7}}""", false)]
    [InlineData("\"id\":7", "{\"id\": 7\n}", false)]
    [InlineData("-\"id\":7", """{"id":8}""", false)]
    public async Task Pasted_JSON_does_not_select_a_longer_value(string filter, string value, bool isLonger)
    {
        await WriteAsync(value, []);

        ToolResult result = await shared.RunAsync("redrive", _letters, "--to", _source, $"--where={filter}", "--dry-run");

        Assert.Contains(isLonger ? "0 dead letters" : "1 record would go", result.Out);
    }

    [Fact]
    public async Task All_letters_of_a_refused_record_stay()
    {
        string small = Names.Unique("small");
        await shared.Kafka.CreateTopicAsync(small, settings: new Dictionary<string, string> { ["max.message.bytes"] = "500" });
        await WriteAsync(new string('x', 1000), [.. Spring("kafka_original-"), ["kafka_dlt-original-consumer-group", "billing"]]);
        await WriteAsync(new string('x', 1000), [.. Spring("kafka_original-"), ["kafka_dlt-original-consumer-group", "audit"]]);

        AssertLeft(await RedriveAsync($"--headers spring --copies --to {small}"), "larger", "another of its dead letters");

        Assert.Contains("1 record would go", (await RedriveAsync("--headers spring --group audit --dry-run")).Out);
    }

    [Fact]
    public async Task A_share_groups_letter_without_a_copy_is_not_sent_as_an_empty_record()
    {
        var headers = new Dictionary<string, string?>
        {
            ["__dlq.errors.topic"] = _source,
            ["__dlq.errors.partition"] = "1",
            ["__dlq.errors.offset"] = "0",
        };
        await shared.Kafka.Topic(_letters).ProduceAsync(null, null, headers);

        AssertLeft(await RedriveAsync($"--to {_source}"), "no copy");
        (await shared.RunAsync("redrive", _letters)).Succeeded();

        await AssertSentAsync($"1 {Written} original ");
    }

    [Fact]
    public async Task A_run_that_sends_nothing_says_why_and_creates_no_topic()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using var call = new ToolCall
        {
            Files = { ["other.properties"] = $"bootstrap.servers={shared.Address}" },
            Variables = { ["COMPAT_BOOTSTRAP_SERVERS"] = kafka.BootstrapServers },
        };
        await ToolCall.RunAsync("send", "dlt", "-b", kafka.BootstrapServers, "-H", "__connect.errors.topic=t", "a", "b");

        ToolResult result = await call.StartAsync("redrive", "dlt", "--command-config", "other.properties");

        Assert.Equal((0, "sent back 0 dead letters of dlt\n"), (result.ExitCode, result.Out));
        Assert.Matches("bootstrap.servers is ignored.*\n.*Skipped 2 records.*\n.*--headers connect", result.Error);
        Assert.DoesNotContain(RedriveProgress.TopicName, (await ToolCall.RunAsync("topics", "-b", kafka.BootstrapServers, "--list")).Out);
    }

    [Theory]
    [InlineData("--headers quarkus", "headers=quarkus")]
    [InlineData("--copies", "copies")]
    [InlineData("--partitioner consistent_random", "partitioner=consistent_random")]
    [InlineData("--to t --partitioner crc", "to=t&partitioner=crc")]
    [InlineData("--drop-header *a", "dropHeader=*a")]
    [InlineData("--where \"a", "where=%22a")]
    public async Task Tool_and_console_refuse_the_same_options(string options, string query)
    {
        Assert.Equal(1, (await RedriveAsync(options)).ExitCode);
        Assert.Equal(HttpStatusCode.BadRequest, (await _http.AskAsync("POST", $"dead-letters/{_letters}/redrive?{query}")).Status);
    }

    private static void AssertLeft(ToolResult result, params string[] causes)
    {
        Assert.Equal((1, ""), (result.ExitCode, result.Error));
        Assert.All(causes, cause => Assert.Matches($"left 1: .*{cause}", result.Out));
    }

    private static Dictionary<string, byte[]> BigEndian(long number, int size)
    {
        byte[] bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, number);
        return new() { ["base64"] = bytes[^size..] };
    }

    private static object?[][] TextSource(string prefix, string? topic) =>
        [[$"{prefix}topic", topic], [$"{prefix}partition", "1"], [$"{prefix}offset", "0"]];

    private object?[][] Spring(string prefix, long offset = 0, long timestamp = Written) =>
    [
        [$"{prefix}topic", _source],
        [$"{prefix}partition", BigEndian(1, sizeof(int))],
        [$"{prefix}offset", BigEndian(offset, sizeof(long))],
        [$"{prefix}timestamp", BigEndian(timestamp, sizeof(long))],
    ];

    private async Task WriteAsync(string value, object?[][] headers, string key = "k0") =>
        await _http.JsonAsync("POST", $"topics/{_letters}/records", new { key, value, headers, timestamp = Written + 1 });

    private async Task WriteAbortedAsync(string topic, int partition)
    {
        long afterMarker = shared.Kafka.EndOf(topic, partition) + 2;
        await using var setup = new GroupSetup(shared.Kafka);
        await using var producer = new Producer(setup.Client, new ProducerOptions { TransactionalId = topic });
        await producer.ProduceAsync(new ProducerRecord(topic, null, "aborted"u8.ToArray()) { Partition = partition });
        await producer.AbortAsync();
        await Eventually.True(() => shared.Kafka.EndOf(topic, partition) >= afterMarker);
    }

    private Task<ToolResult> RedriveAsync(string options) => shared.RunAsync("redrive", [_letters, .. options.Split(' ')]);

    private async Task AssertSentAsync(params string[] expected)
    {
        ToolResult read = await shared.RunAsync("read", _source, "--format", @"%p %T %s %h\n");
        Assert.Equal(expected.Append($"1 {Written} original ").Order(), read.Out.TrimEnd('\n').Split('\n').Order());
    }
}
