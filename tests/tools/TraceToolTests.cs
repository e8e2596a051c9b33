using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using Compat.Client.Admin;
using Compat.Client.Producing;
using Compat.Testing;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Tools.Tests;

/// <summary>Each test has topics with its own prefix, and traces only those.</summary>
public sealed class TraceToolTests(SharedKafka shared) : IAsyncDisposable
{
    private const string TraceId = "4bf92f3577b34da6a3ce929d0e0e4736";
    private const string Parent = $"00-{TraceId}-00f067aa0ba902b7-01";
    private const string OtherParent = "00-0af7651916cd43dd8448eb211c80319c-00f067aa0ba902b7-01";

    private readonly GroupSetup _setup = new(shared.Kafka);
    private readonly string _prefix = Names.Unique("way") + ".";

    [Fact]
    public async Task Three_services_with_a_retry_and_a_dead_letter_are_traced_by_key()
    {
        await RunShopAsync();

        ToolResult result = await TraceAsync("--key order-7");

        string[] expected =
        [
            "1970-01-01T00:00:01.000Z  orders 0@1",
            """    key order-7, value {"order":7}""",
            "    It matches the search.",
            "    Group billing has passed it.",
            "1970-01-01T00:00:01.040Z  payments 0@1  +40 ms",
            "    key pay-1, value paid",
            $"    Its header traceparent has the id {TraceId} of orders 0@1.",
            "    Writer: transactional id billing-1",
            "    Group audit has not passed it, and is at offset 0. It has no members.",
            "    Group shipping has passed it.",
            "1970-01-01T00:00:02.540Z  payments-retry 0@0  +1.5 s",
            "    key pay-1, value paid",
            "    It names payments 0@1 as its source.",
            "    Failure of payments 0@1 in group shipping: timeout",
            "1970-01-01T00:03:02.540Z  payments-dlt 0@0  +3 min",
            "    no key, value paid",
            "    It names payments-retry 0@0 as its source.",
            @"    Failure of payments-retry 0@0 in group shipping: no address\n\x1B[2J",
            "1970-01-01T00:03:02.545Z  mails 0@0  +5 ms",
            "    key ann, value sorry",
            "    Its header X-Correlation-ID has the id c-1 of payments-dlt 0@0.",
        ];
        Assert.Equal(expected, result.Out.TrimEnd().Split('\n'));
        Assert.Equal((0, "compat trace: 5 hop(s) among 7 record(s) of 5 topic(s).\n"), (result.ExitCode, result.Error));
    }

    [Theory]
    [InlineData($"--header traceparent={Parent}", "search id dead-letter dead-letter id")]
    [InlineData($"--header traceparent=00-{TraceId}-1111111111111111-01", "id id dead-letter dead-letter id")]
    [InlineData($"--id {TraceId}", "id id dead-letter dead-letter id")]
    [InlineData($"--id {Parent}", "id id dead-letter dead-letter id")]
    [InlineData("--where order=7", "search id dead-letter dead-letter id")]
    [InlineData("--key ann", "id source source id search")]
    [InlineData("PREFIXpayments-dlt 0@0", "id source source start id")]
    public async Task Every_start_gives_the_same_way(string start, string links)
    {
        await RunShopAsync();

        List<JsonElement> hops = await HopsAsync(start);

        Assert.Equal("orders@1 payments@1 payments-retry@0 payments-dlt@0 mails@0", PlacesOf(hops));
        Assert.Equal(links, string.Join(' ', hops.Select(hop => hop.GetProperty("link").GetProperty("kind"))));
        Assert.Equal(1500, hops[2].GetProperty("delayMs").GetInt64());
        Assert.Equal("timeout", hops[2].GetProperty("deadLetter").GetProperty("reason").GetString());
    }

    [Theory]
    [InlineData("b3", $"{TraceId}-00f067aa0ba902b7-1", true)]
    [InlineData("X-B3-TraceId", TraceId, true)]
    [InlineData("uber-trace-id", $"{TraceId}:00f067aa0ba902b7:0:1", true)]
    [InlineData("kafka_correlationId", $"\"{TraceId}\"", true)]
    [InlineData("Diagnostic-Id", Parent, true)]
    [InlineData("pull-request-id", TraceId, false)]
    [InlineData("traceparent", $"00-{TraceId}", false)]
    [InlineData("traceparent", $"00-{TraceId}0-00f067aa0ba902b7-01", false)]
    [InlineData("traceparent", OtherParent, false)]
    public async Task An_id_links_only_in_a_known_header(string name, string value, bool isLinked)
    {
        await WriteAsync("a", "1", "v", 1, Header("traceparent", Parent));
        await WriteAsync("b", "2", "v", 2, Header(name, value));

        Assert.Equal(isLinked ? "a@0 b@0" : "a@0", PlacesOf(await HopsAsync("--key 1")));
    }

    [Fact]
    public async Task Malformed_headers_and_placeholders_link_nothing()
    {
        RecordHeader[] headers =
        [
            Header("traceparent", "00-00000000000000000000000000000000-0000000000000000-00"),
            Header("traceparent", "00-"),
            new("traceparent", null),
            RecordHeader.Of([0xFF, 0xFE], new byte[] { 0xFF }),
            Header("b3", "0"),
            Header("correlation-id", ""),
            Header("correlation-id", "null"),
            Header("correlation-id", new string('x', 201)),
            Header("kafka_dlt-original-topic", _prefix + "a"),
            Header("kafka_dlt-original-offset", "x"),
        ];
        await WriteAsync("a", "1", "v", 1, headers);
        await WriteAsync("b", "2", "v", 2, headers);
        await WriteAsync("c", "1", "v", 3, SpringHeaders("gone", long.MaxValue, "lost"));

        Assert.Equal("a@0 c@0", PlacesOf(await HopsAsync("--key 1")));
    }

    [Theory]
    [InlineData("__dlq.errors.")]
    [InlineData("__connect.errors.")]
    [InlineData("__streams.errors.")]
    [InlineData("original-")]
    public async Task The_dead_letter_of_each_framework_follows_its_source(string family)
    {
        await WriteAsync("z", "1", "v", 1);
        RecordHeader topic = family == "original-" ? Header("original-destination", $"kafka://topic/{_prefix}z") : Header($"{family}topic", $"{_prefix}z");
        await WriteAsync("dead", null, "v", 1, topic, Header($"{family}partition", "0"), Header($"{family}offset", "0"));

        Assert.Equal("z@0 dead@0", PlacesOf(await HopsAsync("--key 1")));
    }

    [Fact]
    public async Task The_key_of_a_position_links_other_topics_unless_ids_differ()
    {
        await WriteAsync("a", "k", "start", 1, Header("traceparent", Parent));
        await WriteAsync("a", "k", "another event", 2);
        await WriteAsync("b", "k", "without an id", 3);
        await WriteAsync("b", "k", "of another trace", 4, Header("traceparent", OtherParent));

        List<JsonElement> hops = await HopsAsync("PREFIXa 0@0");

        Assert.Equal("a@0 b@0", PlacesOf(hops));
        Assert.Equal("It has the key of a 0@0.", hops[1].GetProperty("link").GetProperty("message").GetString());
    }

    [Fact]
    public async Task A_crash_loop_makes_a_group_stuck_only_in_its_partition()
    {
        string topic = _prefix + "a";
        await shared.Kafka.CreateTopicAsync(topic, partitions: 2);
        await _setup.Client.CommitOffsetsAsync(_prefix + "billing", new Dictionary<TopicPartition, long> { [new(topic, 0)] = 0, [new(topic, 1)] = 0 });
        await shared.Kafka.Topic(topic).ProduceAsync("1", "v", partition: 0);
        await shared.Kafka.Topic(topic).ProduceAsync("poison", "v", partition: 1);
        await shared.Kafka.Topic(topic).ProduceAsync("1", "v", partition: 1);

        // Each new member gets partition 1.
        for (int start = 0; start < 4; start++)
        {
            await _setup.JoinClassicAsync(_prefix + "billing", topic);
        }

        List<JsonElement> groups = [];
        await shared.Kafka.WaitUntilAsync(async () =>
        {
            groups = [.. (await HopsAsync("--key 1")).Select(hop => hop.GetProperty("groups")[0])];
            return groups[1].GetProperty("state").GetString() == "stuck";
        });

        Assert.StartsWith("Group billing is stuck at offset 0. The broker reports: billing: ", groups[1].GetProperty("message").GetString());
        Assert.Equal("before", groups[0].GetProperty("state").GetString());
    }

    [Theory]
    [InlineData("--key 1 --max-offsets 600", 0, "it read only the last 600 offsets of each partition of a.")]
    [InlineData("--key 1 --max-bytes 1kB", 1, "it stopped after 0.001 MB, before the end of a.")]
    [InlineData("--key 2", 500, "it stopped after 500 hops.")]
    public async Task A_limit_makes_the_trace_partial(string arguments, int hops, string gap)
    {
        await WriteAsync("a", "1", "v", 1);
        await using (var producer = new Producer(_setup.Client, new ProducerOptions()))
        {
            var record = new ProducerRecord(_prefix + "a", "2"u8.ToArray(), "v"u8.ToArray());
            await Task.WhenAll(Enumerable.Range(0, 600).Select(_ => producer.ProduceAsync(record)));
        }

        ToolResult result = await TraceAsync($"{arguments} --output json");

        Assert.Equal((3, hops), (result.ExitCode, result.Out.Count('\n')));
        Assert.Equal($"compat trace: the trace is incomplete: {gap}", result.FirstErrorLine);
        Assert.Equal(0, (await TraceAsync($"{arguments} --allow partial")).ExitCode);
    }

    [Fact]
    public async Task A_broker_that_does_not_answer_ends_the_trace_at_its_timeout()
    {
        await WriteAsync("a", "1", "v", 1);
        using KafkaFault held = shared.Kafka.Faults.On(Api.Fetch, client: _prefix).Hold();

        ToolResult result = await TraceAsync($"--key 1 --timeout 300ms --command-property client.id={_prefix}");

        Assert.Equal(3, result.ExitCode);
        Assert.StartsWith("compat trace: the trace is incomplete: it stopped after 0.3 s", result.FirstErrorLine);
    }

    [Fact]
    public async Task A_start_time_skips_older_records()
    {
        await WriteAsync("a", "1", "v", 1_700_000_000_000);
        await WriteAsync("a", "1", "v", 1_700_000_002_000);
        await WriteAsync("b", "1", "v", 1_700_000_000_000);

        Assert.Equal("a@1", PlacesOf(await HopsAsync("--key 1 --since 1700000001000")));
    }

    [Fact]
    public async Task An_open_transaction_makes_the_trace_partial_and_an_aborted_one_is_no_hop()
    {
        await WriteAsync("a", "1", "v", 1);
        await using var producer = new Producer(_setup.Client, new ProducerOptions { TransactionalId = _prefix });
        await producer.ProduceAsync(new ProducerRecord(_prefix + "a", "1"u8.ToArray(), "open"u8.ToArray()));

        ToolResult open = await TraceAsync("--key 1 --output json");
        await producer.AbortAsync();

        Assert.Equal((3, 1), (open.ExitCode, open.Out.Count('\n')));
        Assert.Equal("compat trace: the trace is incomplete: an open transaction hides records of a.", open.FirstErrorLine);
        Assert.Equal("a@0", PlacesOf(await HopsAsync("--key 1")));
        ToolResult aborted = await TraceAsync("PREFIXa 0@1");
        Assert.Equal((1, "compat trace: no committed record was found at a 0@1"), (aborted.ExitCode, aborted.FirstErrorLine));
    }

    [Fact]
    public async Task A_record_that_the_search_cannot_decode_makes_the_trace_partial()
    {
        await shared.Kafka.Topic(_prefix + "a").ProduceBytesAsync(null, [0, 0, 0, 0x7F, 0x7F, 2, 14]);

        ToolResult result = await TraceAsync("--where order=7");

        Assert.Equal((3, "compat trace: the trace is incomplete: records of a cannot be decoded, such as 0@0."), (result.ExitCode, result.FirstErrorLine));
    }

    [Fact]
    public async Task Follow_prints_each_hop_once_also_from_new_topics_and_earlier_records()
    {
        await WriteAsync("a", "1", "v", 1, Header("traceparent", Parent));
        await WriteAsync("a", "2", "v", 2, Header("correlation-id", "c-1"));
        using var call = new ToolCall();
        Task<ToolResult> running = call.StartAsync("trace", ArgumentsOf("--key 1 --follow --output json"));
        await Eventually.True(() => call.Out.Count('\n') == 1);

        await WriteAsync("b", "3", "v", 3, Header("traceparent", Parent), Header("correlation-id", "c-1"));
        await Eventually.True(() => call.Out.Count('\n') >= 3);
        call.Interrupt();

        Assert.Equal(130, (await running).ExitCode);
        Assert.Equal("a@0 a@1 b@0", PlacesOf(Parse(call.Out.Replace(_prefix, "", StringComparison.Ordinal))));
    }

    [Fact]
    public async Task A_user_sees_only_permitted_topics_and_groups_and_learns_what_was_refused()
    {
        const string Module = "org.apache.kafka.common.security.plain.PlainLoginModule required";
        using var ports = new HeldPorts(2);
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions
        {
            Settings = new Dictionary<string, string>
            {
                ["listeners"] = $"PLAINTEXT://127.0.0.1:{ports[0]},SASL_PLAINTEXT://127.0.0.1:{ports[1]}",
                ["sasl.enabled.mechanisms"] = "PLAIN",
                ["listener.name.sasl_plaintext.plain.sasl.jaas.config"] = $"{Module} user_alice=\"pw\";",
                ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                ["super.users"] = "User:ANONYMOUS",
            },
        });
        await using var setup = new GroupSetup(kafka);
        foreach (string topic in (string[])["open", "listed", "secret"])
        {
            await kafka.Topic(topic).ProduceAsync("1", $"{topic}-value");
        }

        await setup.Client.CommitOffsetsAsync("mine", new Dictionary<TopicPartition, long> { [new("open", 0)] = 1 });
        await setup.Client.CommitOffsetsAsync("secret-group", new Dictionary<TopicPartition, long> { [new("open", 0)] = 1 });
        foreach (string right in (string[])["Read --topic open", "Describe --topic listed --group mine"])
        {
            (await ToolCall.RunAsync("acls", $"--bootstrap-server {kafka.BootstrapServers} --add --allow-principal User:alice --operation {right}".Split(' '))).Succeeded();
        }

        ToolResult result = await ToolCall.RunAsync(
            "trace",
            [
                "--key", "1", "-b", $"127.0.0.1:{ports[1]}",
                "--command-property", "security.protocol=SASL_PLAINTEXT", "--command-property", "sasl.mechanism=PLAIN",
                "--command-property", $"sasl.jaas.config={Module} username=\"alice\" password=\"pw\";",
            ]);

        Assert.Equal(3, result.ExitCode);
        Assert.Equal("compat trace: the trace is incomplete: listed cannot be read: the user lacks the right Read on it.", result.FirstErrorLine);
        Assert.Matches("(?s)open-value.*Group mine has passed it", result.Out);
        Assert.DoesNotMatch("secret|listed-value", result.Out + result.Error);
    }

    [Theory]
    [InlineData("--follow", "Name one start: ")]
    [InlineData("--key 1 --id 2", "Name one start: ")]
    [InlineData("order-7", "A position is TOPIC PARTITION@OFFSET")]
    [InlineData("--where=", "A filter or an id is empty.")]
    [InlineData("never-created 0@0", "topic never-created does not exist")]
    public async Task A_wrong_start_is_refused(string arguments, string message)
    {
        ToolResult result = await TraceAsync(arguments);

        Assert.Equal(1, result.ExitCode);
        Assert.StartsWith($"compat trace: {message}", result.Error);
    }

    public ValueTask DisposeAsync() => _setup.DisposeAsync();

    private static RecordHeader Header(string name, string value) => new(name, Encoding.UTF8.GetBytes(value));

    private static List<JsonElement> Parse(string lines) =>
        [.. lines.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonElement.Parse(line))];

    private static string PlacesOf(List<JsonElement> hops) => string.Join(' ', hops.Select(hop => $"{hop.GetProperty("topic")}@{hop.GetProperty("offset")}"));

    /// <summary>Billing turns an order into a payment. Shipping fails on that twice, and the mailer reads its dead letter.</summary>
    private async Task RunShopAsync()
    {
        await WriteAsync("orders", "order-6", """{"order":6}""", 900, Header("traceparent", OtherParent));
        await WriteAsync("orders", "order-7", """{"order":7}""", 1000, Header("traceparent", Parent));
        await WriteAsync("payments", "pay-0", "paid", 950, Header("traceparent", OtherParent));
        await using (var billing = new Producer(_setup.Client, new ProducerOptions { TransactionalId = _prefix + "billing-1" }))
        {
            await billing.ProduceAsync(RecordOf("payments", "pay-1", "paid", 1040, [Header("traceparent", $"00-{TraceId}-b7ad6b7169203331-01")]));
            await billing.CommitAsync();
        }

        await WriteAsync("payments-retry", "pay-1", "paid", 2540, SpringHeaders("payments", 1, "timeout"));
        await WriteAsync("payments-dlt", null, "paid", 182_540, [.. SpringHeaders("payments-retry", 0, "no address\n\e[2J"), Header("correlationId", "c-1")]);
        await WriteAsync("mails", "ann", "sorry", 182_545, Header("X-Correlation-ID", "c-1"));
        await CommitAsync("billing", "orders", 2);
        await CommitAsync("shipping", "payments", 2);
        await CommitAsync("audit", "payments", 0);
    }

    private RecordHeader[] SpringHeaders(string source, long offset, string reason)
    {
        byte[] offsetBytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(offsetBytes, offset);
        return
        [
            Header("kafka_dlt-original-topic", _prefix + source),
            new("kafka_dlt-original-partition", new byte[sizeof(int)]),
            new("kafka_dlt-original-offset", offsetBytes),
            Header("kafka_dlt-original-consumer-group", "shipping"),
            Header("kafka_dlt-exception-message", reason),
        ];
    }

    private ProducerRecord RecordOf(string topic, string? key, string value, long timestamp, RecordHeader[] headers) =>
        new(_prefix + topic, ProducerRecord.BytesOf(key is null ? null : Encoding.UTF8.GetBytes(key)), Encoding.UTF8.GetBytes(value))
        {
            Timestamp = timestamp,
            Headers = headers,
        };

    private async Task WriteAsync(string topic, string? key, string value, long timestamp, params RecordHeader[] headers)
    {
        await using var producer = new Producer(_setup.Client, new ProducerOptions { IsIdempotent = false });
        await producer.ProduceAsync(RecordOf(topic, key, value, timestamp, headers));
    }

    private Task CommitAsync(string group, string topic, long offset) =>
        _setup.Client.CommitOffsetsAsync(_prefix + group, new Dictionary<TopicPartition, long> { [new(_prefix + topic, 0)] = offset });

    private string[] ArgumentsOf(string arguments) =>
        [.. arguments.Replace("PREFIX", _prefix, StringComparison.Ordinal).Split(' '), "--topics", _prefix + ".*", "-b", shared.Address];

    /// <summary>The result has the names without their prefix.</summary>
    private async Task<ToolResult> TraceAsync(string arguments)
    {
        ToolResult result = await ToolCall.RunAsync("trace", ArgumentsOf(arguments));
        return new(result.ExitCode, result.Out.Replace(_prefix, "", StringComparison.Ordinal), result.Error.Replace(_prefix, "", StringComparison.Ordinal));
    }

    private async Task<List<JsonElement>> HopsAsync(string arguments)
    {
        ToolResult result = await TraceAsync($"{arguments} --output json");
        Assert.True(result.ExitCode == 0, result.Error);
        return Parse(result.Out);
    }
}
