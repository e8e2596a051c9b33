using System.Text;
using Compat.Testing;

namespace Compat.Tools.Tests;

public sealed class ConsoleProducerToolTests(SharedKafka shared)
{
    [Theory]
    [InlineData("one\n\ntwo", "", "null=one null= null=two")]
    [InlineData("k\tv\t2\n\tx\n", "parse.key=TRUE", "k=v\t2 =x")]
    [InlineData("a\tb\n", "parse.key", "null=a\tb")]
    [InlineData("a==b\n", "parse.key=true key.separator==", "a==b")]
    [InlineData("plain\nb,2\n", "parse.key=true key.separator=, ignore.error=true", "null=plain b=2")]
    [InlineData("a,-\n-,b\n", "parse.key=true key.separator=, null.marker=-", "a=null null=b")]
    [InlineData("a:1,b:2,\tkey\tvalue\n", "parse.headers=true parse.key=true", "key=value[a:1][b:2]")]
    [InlineData("a:ü;; b:N#v\nN#w\n", @"parse.headers=true headers.delimiter=# headers.separator=;+\s* null.marker=N", "null=v[a:ü][b:null] null=w")]
    public async Task Lines_become_records(string input, string properties, string expected)
    {
        string topic = await shared.CreateTopicAsync();

        ToolResult result = await Run(topic, input, [.. properties.Split(' ', StringSplitOptions.RemoveEmptyEntries).SelectMany(each => new[] { "--reader-property", each })]);

        Assert.Equal("", result.Succeeded());
        Assert.Equal(expected, await ReadAsync(shared, topic));
    }

    [Theory]
    [InlineData("a\t1\noops\nb\t2\n", "parse.key=true", "No key separator found on line number 2: 'oops'", "a=1")]
    [InlineData("oops\n", "parse.headers=true", "No headers delimiter found on line number 1: 'oops'", "")]
    [InlineData("a:1,b\tv\n", "parse.headers=true", "No header key separator found in pair 'b' on line number 1", "")]
    [InlineData("x\n", "headers.key.separator=,", "headers.separator and headers.key.separator may not be equal", "")]
    public async Task A_wrong_line_ends_the_tool_after_the_lines_before_it(string input, string property, string message, string sent)
    {
        string topic = await shared.CreateTopicAsync();

        Assert.Equal(new ToolResult(1, "", $"org.apache.kafka.common.KafkaException: {message}\n"), await Run(topic, input, "--reader-property", property));
        Assert.Equal(sent, await ReadAsync(shared, topic));
    }

    [Theory]
    [InlineData("--compression-codec GZIP", "Invalid value GZIP for configuration compression.type: String must be one of: none, gzip, snappy, lz4, zstd")]
    [InlineData("--request-required-acks 2", "Invalid value 2 for configuration acks: String must be one of: all, -1, 0, 1")]
    [InlineData("--command-property acks=1 --command-property enable.idempotence=true", "Must set acks to all in order to use the idempotent producer.")]
    [InlineData("--command-property transactional.id=t", "before completing a call to initTransactions")]
    [InlineData("--command-property partitioner.class=my.Own", "Class my.Own could not be found")]
    [InlineData("--compression-codec gzip --command-property compression.gzip.level=99", "Invalid value 99 for configuration compression.gzip.level")]
    [InlineData("--line-reader no.such.Reader", "java.lang.ClassNotFoundException: no.such.Reader")]
    [InlineData("--batch-size big", "Cannot parse argument 'big' of option batch-size")]
    [InlineData("--producer-property a=b --command-property a=b", "Options --command-property and --producer-property cannot be specified together.")]
    public async Task Wrong_settings_are_refused(string arguments, string message)
    {
        ToolResult result = await Run("unused", "x\n", arguments.Split(' '));

        Assert.Equal((1, ""), (result.ExitCode, result.Out));
        Assert.Contains(message, result.FirstErrorLine);
    }

    [Fact]
    public async Task Each_refused_line_is_reported_and_fails_only_a_strict_or_synchronous_run()
    {
        string topic = await shared.CreateTopicAsync();
        string input = $"{new string('x', 300)}\n{new string('y', 150)}\nshort\n";
        string[] limit = ["--command-property", "max.request.size=200"];

        ToolResult synchronous = await Run(topic, input, [.. limit, "--sync"]);
        Assert.Equal((1, ""), (synchronous.ExitCode, await ReadAsync(shared, topic)));
        Assert.EndsWith(
            "RecordTooLargeException: The message is 386 bytes when serialized which is larger than 200, which is the value of the max.request.size configuration.",
            synchronous.FirstErrorLine);

        ToolResult lenient = await Run(topic, input, limit);
        Assert.Equal((0, "null=short"), (lenient.ExitCode, await ReadAsync(shared, topic)));
        Assert.Matches($"(?s)ERROR Error when sending message to topic {topic} with key: null, value: 300 bytes with error:\n.*value: 150 bytes", lenient.Error);
        Assert.Equal(1, (await Run(topic, input, [.. limit, "--strict"])).ExitCode);
    }

    [Theory]
    [InlineData("a b", "Invalid topics: [a b]")]
    [InlineData("__consumer_offsets", "InvalidTopicException")]
    public async Task An_error_of_the_broker_is_reported(string topic, string message)
    {
        ToolResult result = await Run(topic, "x\n");

        Assert.Equal(0, result.ExitCode);
        Assert.Contains(message, result.Error);
    }

    [Fact]
    public async Task Without_a_broker_each_line_times_out()
    {
        using var ports = new HeldPorts(1);
        using var call = new ToolCall { Input = "x\nyy\n" };

        ToolResult result = await call.StartAsync("console-producer", "--bootstrap-server", $"127.0.0.1:{ports[0]}", "--topic", "t", "--max-block-ms", "20");

        Assert.Equal(0, result.ExitCode);
        Assert.Contains("value: 1 bytes", result.Error);
        Assert.Contains("value: 2 bytes with error:\norg.apache.kafka.common.errors.TimeoutException: Topic t not present in metadata after 20 ms.", result.Error);
    }

    [Fact]
    public async Task Ctrl_C_sends_what_is_buffered()
    {
        string topic = await shared.CreateTopicAsync();
        using var input = new OpenInput("buffered\n");
        using var call = new ToolCall { InputStream = input, IsTerminal = true };
        Task<ToolResult> running = call.StartAsync("console-producer", "--bootstrap-server", shared.Address, "--topic", topic, "--timeout", "600000");
        await Eventually.True(() => call.Out == ">>");
        Assert.Equal(0, shared.Kafka.EndOf(topic));

        call.Interrupt();

        Assert.Equal(new ToolResult(130, ">>"), await running);
        Assert.Equal("null=buffered", await ReadAsync(shared, topic));
    }

    [Fact]
    public async Task Ctrl_C_without_a_broker_counts_the_lines_that_were_read()
    {
        using var ports = new HeldPorts(1);
        using var call = new ToolCall { Input = "a\nb\nc\n" };
        Task<ToolResult> running = call.StartAsync("console-producer", "--bootstrap-server", $"127.0.0.1:{ports[0]}", "--topic", "t");
        await Eventually.True(() => call.Error.Contains("could not be established", StringComparison.Ordinal));

        call.Interrupt();

        Assert.Equal(130, (await running).ExitCode);
        Assert.EndsWith("ERROR Interrupted: 3 record(s) that were read may not have reached the topic t.\n", call.Error);
    }

    [Fact]
    public async Task Many_lines_keep_their_order_in_a_small_buffer_and_rotate_over_partitions()
    {
        string topic = await shared.CreateTopicAsync(partitions: 2);
        const string Partitioner = "partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner";

        (await Run(topic, string.Join('\n', Enumerable.Range(0, 2000)), "--max-memory-bytes", "4000", "--compression-codec", "--command-property", Partitioner)).Succeeded();

        IReadOnlyList<KafkaRecord> records = await shared.Kafka.Topic(topic).ReadAsync();
        Assert.Equal(2000, records.Count);
        Assert.All(records, record => Assert.Equal($"{(2 * record.Offset) + record.Partition}", record.Value));
    }

    /// <summary>The records of a topic as <c>KEY=VALUE[HEADER:VALUE]</c>, separated by blanks.</summary>
    internal static async Task<string> ReadAsync(SharedKafka shared, string topic) => string.Join(' ', (await shared.Kafka.Topic(topic).ReadAsync()).Select(
        record => $"{record.Key ?? "null"}={record.Value ?? "null"}{string.Concat(record.Headers.Select(header => $"[{header.Key}:{header.Value ?? "null"}]"))}"));

    private async Task<ToolResult> Run(string topic, string input, params string[] arguments)
    {
        using var call = new ToolCall { Input = input };
        return await call.StartAsync("console-producer", ["--bootstrap-server", shared.Address, "--topic", topic, .. arguments]);
    }

    /// <summary>Blocks after its text, like a terminal.</summary>
    private sealed class OpenInput(string text) : MemoryStream(Encoding.UTF8.GetBytes(text))
    {
        private readonly TaskCompletionSource<int> _closed = new();

        public override int Read(byte[] buffer, int offset, int count) => base.Read(buffer, offset, count) is > 0 and var read ? read : _closed.Task.Result;

        protected override void Dispose(bool disposing)
        {
            _closed.TrySetResult(0);
            base.Dispose(disposing);
        }
    }
}
