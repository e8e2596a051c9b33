using Compat.Testing;

namespace Compat.Tools.Tests;

public sealed class ConsoleConsumerToolTests(SharedKafka shared)
{
    private const string Tool = "console-consumer";
    private const string Serialization = "org.apache.kafka.common.serialization.";

    [Theory]
    [InlineData("", "one\nnull\n")]
    [InlineData("print.key=TRUE", "a\tone\nnull\tnull\n")]
    [InlineData("print.key=yes print.value=false", "")]
    [InlineData("print.value=false print.offset=true", "Offset:0\nOffset:1\n")]
    [InlineData("print.headers=true print.key=true key.separator=| headers.separator=& null.literal=- line.separator=;", "trace:t&empty:-|a|one;NO_HEADERS|-|-;")]
    [InlineData(
        "print.timestamp=true print.partition=true print.delivery=true print.epoch=true key.separator=,",
        "CreateTime:1000,Partition:0,Delivery:NOT_PRESENT,Epoch:NOT_PRESENT,one\nCreateTime:2000,Partition:0,Delivery:NOT_PRESENT,Epoch:NOT_PRESENT,null\n")]
    public async Task Formatter_properties_select_the_columns(string properties, string expected)
    {
        string topic = Names.Unique("topic");
        await shared.Kafka.CreateTopicAsync(topic, settings: new Dictionary<string, string> { ["retention.ms"] = "-1" });
        await shared.Kafka.Topic(topic).ProduceAsync("a", "one", [new("trace", "t"), new("empty", null)], DateTimeOffset.FromUnixTimeSeconds(1));
        await shared.Kafka.Topic(topic).ProduceAsync(null, null, headers: null, DateTimeOffset.FromUnixTimeSeconds(2));

        ToolResult result = await ReadAsync(topic, 2, [.. properties.Split(' ').Select(property => $"--formatter-property={property}")]);

        Assert.Equal(new ToolResult(0, expected, "Processed a total of 2 messages\n"), result);
    }

    [Theory]
    [InlineData("Short", "FFFE", "-2")]
    [InlineData("Integer", null, "1853189228")]
    [InlineData("Long", "0000000000000100", "256")]
    [InlineData("Float", "00000001", "1.4E-45")]
    [InlineData("Double", "4202A05F20000000", "1.0E10")]
    [InlineData("Boolean", "01", "true")]
    [InlineData("Bytes", "00415CFF", @"\x00A\x5C\xFF")]
    [InlineData("String", "41FF", "A\uFFFD")]
    public async Task Deserializers_print_what_Java_prints(string type, string? hex, string expected)
    {
        string topic = await shared.CreateTopicAsync();
        await shared.Kafka.Topic(topic).ProduceBytesAsync([], hex is null ? null : Convert.FromHexString(hex));

        Assert.Equal($"{expected}\n", (await ReadAsync(topic, 1, "--value-deserializer", $"{Serialization}{type}Deserializer")).Out);
    }

    [Theory]
    [InlineData("--enable-systest-events", 1, "1633837924\nshutdown_complete\n", 1)]
    [InlineData("--skip-message-on-error", 0, "1633837924\n1633837924\n", 3)]
    public async Task A_record_that_cannot_be_formatted_is_committed_only_if_it_is_skipped(string option, int exitCode, string output, long committed)
    {
        (string topic, string group) = (await TopicWithAsync("abcd", "short", "abcd"), Names.Unique("group"));

        ToolResult result = await ReadAsync(topic, 3, "--group", group, "--value-deserializer", $"{Serialization}IntegerDeserializer", option);

        Assert.Equal((exitCode, output, committed), (result.ExitCode, result.Out, await shared.Kafka.Group(group).CommittedAsync(topic)));
        Assert.Contains("SerializationException: Size of data received by IntegerDeserializer is not 4", result.Error);
    }

    [Theory]
    [InlineData("classic")]
    [InlineData("consumer")]
    public async Task A_group_continues_after_what_was_printed(string protocol)
    {
        (string topic, string group) = (await TopicWithAsync("a", "b", "c"), Names.Unique("group"));
        string[] options = ["--group", group, "--command-property", $"group.protocol={protocol}"];

        Assert.Equal(new ToolResult(0, "a\nb\n", "Processed a total of 2 messages\n"), await ReadAsync(topic, 2, options));
        await shared.Kafka.Group(group).ShouldHaveMembersAsync(0);
        Assert.Equal("c\n", (await ReadAsync(topic, 1, options)).Out);
    }

    [Theory]
    [InlineData("partition.assignment.strategy=org.apache.kafka.clients.consumer.RangeAssignor")]
    [InlineData("partition.assignment.strategy=org.apache.kafka.clients.consumer.CooperativeStickyAssignor")]
    [InlineData("group.protocol=consumer")]
    public async Task Two_members_print_each_record_once(string setting)
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions
        {
            Settings = new Dictionary<string, string> { ["group.consumer.min.heartbeat.interval.ms"] = "20", ["group.consumer.heartbeat.interval.ms"] = "20" },
        });
        await kafka.CreateTopicAsync("orders", partitions: 2);
        string[] arguments =
        [
            "--bootstrap-server", kafka.BootstrapServers, "--topic", "orders", "--group", "g", "--from-beginning", "--command-property", setting,
            "--command-property", "heartbeat.interval.ms=20",
        ];
        using ToolCall first = new(), second = new();
        await ProduceAsync("old");
        Task<ToolResult> one = first.StartAsync(Tool, arguments);
        await Eventually.True(() => first.Out == "old\nold\n");

        Task<ToolResult> other = second.StartAsync(Tool, arguments);
        await kafka.Group("g").ShouldBeBalancedAsync(2);
        await ProduceAsync("new");
        await Eventually.True(() => first.Out.Length + second.Out.Length >= 16);
        first.Interrupt();
        second.Interrupt();

        Assert.Equal(new ToolResult(130, "old\nold\nnew\n", "Processed a total of 3 messages\n"), await one);
        Assert.Equal((130, "new\n"), ((await other).ExitCode, second.Out));

        Task ProduceAsync(string value) => Task.WhenAll(kafka.Topic("orders").ProduceAsync(null, value, partition: 0), kafka.Topic("orders").ProduceAsync(null, value, partition: 1));
    }

    [Theory]
    [InlineData("classic", KafkaRelease.V2_8)]
    [InlineData("consumer", KafkaRelease.V4_0)]
    public async Task A_member_outlasts_its_coordinator_and_its_leader(string protocol, KafkaRelease release)
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Brokers = 3, Release = release });
        await kafka.CreateTopicAsync("orders", replicas: 3);
        KafkaBroker coordinator = await kafka.FindCoordinatorAsync("g");
        await kafka.MoveLeaderAsync("orders", 0, coordinator);
        await kafka.Topic("orders").ProduceAsync(null, "a");
        using var call = new ToolCall();
        Task<ToolResult> running = call.StartAsync(
            Tool, "--bootstrap-server", kafka.BootstrapServers, "--topic", "orders", "--group", "g", "--from-beginning", "--max-messages", "2",
            "--command-property", $"group.protocol={protocol}");
        await Eventually.True(() => call.Out == "a\n");

        await coordinator.StopAsync();
        await kafka.Topic("orders").ProduceAsync(null, "b");

        Assert.Equal((0, "a\nb\n"), ((await running).ExitCode, call.Out));
        Assert.Equal(2, await kafka.Group("g").CommittedAsync("orders"));
    }

    [Theory]
    [InlineData("admin", "secret", "Processed a total of 1 messages")]
    [InlineData("alice", "secret", "TopicAuthorizationException: Not authorized to access topics: [orders]")]
    [InlineData("admin", "wrong", "SaslAuthenticationException: Authentication failed")]
    public async Task A_refused_user_ends_the_tool_with_0(string user, string password, string message)
    {
        const string Module = "org.apache.kafka.common.security.plain.PlainLoginModule required";
        using var ports = new HeldPorts(2);
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions
        {
            Settings = new Dictionary<string, string>
            {
                ["listeners"] = $"PLAINTEXT://127.0.0.1:{ports[0]},SASL_PLAINTEXT://127.0.0.1:{ports[1]}",
                ["sasl.enabled.mechanisms"] = "PLAIN",
                ["listener.name.sasl_plaintext.plain.sasl.jaas.config"] = $"{Module} user_admin=\"secret\" user_alice=\"secret\";",
                ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                ["super.users"] = "User:ANONYMOUS;User:admin",
            },
        });
        await kafka.Topic("orders").ProduceAsync(null, "a");
        using var call = new ToolCall
        {
            Files = { ["c"] = $"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config={Module} username=\"{user}\" password=\"{password}\";\ngroup.id=g" },
        };

        ToolResult result = await call.StartAsync(Tool, "--bootstrap-server", $"127.0.0.1:{ports[1]}", "--topic", "orders", "--from-beginning", "--max-messages", "1", "--consumer.config", "c");

        Assert.Equal(0, result.ExitCode);
        Assert.Contains(message, result.Error);
    }

    [Fact]
    public async Task A_pattern_picks_up_a_topic_that_is_created_later()
    {
        string topic = await TopicWithAsync("early");
        await shared.Kafka.Topic($"other-{topic}").ProduceAsync(null, "unwanted");
        using var call = new ToolCall();
        Task<ToolResult> running = call.StartAsync(
            Tool, "--bootstrap-server", shared.Address, "--include", $"{topic}.*", "--from-beginning", "--max-messages", "2", "--command-property", "metadata.max.age.ms=10");
        await Eventually.True(() => call.Out == "early\n");

        await shared.Kafka.Topic($"{topic}-2").ProduceAsync(null, "late");

        Assert.Equal("early\nlate\n", (await running).Out);
    }

    [Fact]
    public async Task A_partition_is_read_from_an_offset() => Assert.Equal(
        "b\n", (await shared.RunAsync(Tool, "--topic", await TopicWithAsync("a", "b", "c"), "--partition", "0", "--offset", "1", "--max-messages", "1")).Out);

    [Theory]
    [InlineData("--topic|T|--timeout-ms|20", "org.apache.kafka.common.errors.TimeoutException")]
    [InlineData("--topic|a b", "org.apache.kafka.common.errors.InvalidTopicException: Invalid topics: [a b]")]
    [InlineData(
        "--topic|T|--command-property|auto.offset.reset=none",
        "org.apache.kafka.clients.consumer.NoOffsetForPartitionException: Undefined offset with no reset policy for partitions: [T-0]")]
    public async Task An_error_while_reading_fails_only_in_strict_mode(string arguments, string exception)
    {
        string topic = await TopicWithAsync("before the start");
        string[] words = [.. arguments.Replace("|T|", $"|{topic}|").Split('|'), "--max-messages", "1"];

        ToolResult result = await shared.RunAsync(Tool, words);

        Assert.Equal((0, ""), (result.ExitCode, result.Out));
        Assert.EndsWith($"terminating consumer process: \n{exception.Replace("[T-", $"[{topic}-")}\nProcessed a total of 0 messages\n", result.Error);
        Assert.Equal(1, (await shared.RunAsync(Tool, [.. words, "--strict"])).ExitCode);
    }

    [Fact]
    public async Task Records_that_a_closed_pipe_refused_are_not_committed()
    {
        (string topic, string group) = (await TopicWithAsync("a"), Names.Unique("group"));
        using var call = new ToolCall();
        call.BreakPipe();

        ToolResult result = await call.StartAsync(Tool, "--bootstrap-server", shared.Address, "--topic", topic, "--group", group, "--from-beginning");

        Assert.Equal((0, "Unable to write to standard out, closing consumer."), (result.ExitCode, result.FirstErrorLine));
        Assert.Equal(0, await shared.Kafka.Group(group).CommittedAsync(topic));
    }

    [Theory]
    [InlineData(false, "\e[2J\n")]
    [InlineData(true, "\\x1B[2J\n")]
    public async Task Control_characters_are_escaped_only_on_a_terminal(bool isTerminal, string expected)
    {
        using var call = new ToolCall { IsTerminal = isTerminal };

        ToolResult result = await call.StartAsync(Tool, "--bootstrap-server", shared.Address, "--topic", await TopicWithAsync("\e[2J"), "--from-beginning", "--max-messages", "1");

        Assert.Equal(expected, result.Out);
    }

    [Fact]
    public async Task Committed_offsets_are_decoded()
    {
        (string topic, string group) = (await TopicWithAsync("a"), Names.Unique("group"));
        await ReadAsync(topic, 1, "--group", group);
        string expected = $$$"""{"key":{"type":1,"data":{"group":"{{{group}}}","topic":"{{{topic}}}","partition":0}},"value":{"version":4,"data":{"offset":1,"leaderEpoch":-1,""";
        using var call = new ToolCall();

        _ = call.StartAsync(
            Tool, "--bootstrap-server", shared.Address, "--topic", "__consumer_offsets", "--from-beginning", "--formatter", "org.apache.kafka.tools.consumer.OffsetsMessageFormatter");

        await Eventually.True(() => call.Out.Contains(expected), () => call.Out + call.Error);
        Assert.DoesNotContain("\"type\":2", call.Out);
    }

    [Theory]
    [InlineData("", "Exactly one of the following arguments is required: [topic], [include]")]
    [InlineData("--whitelist t", "use --include with the same pattern")]
    [InlineData("--topic t --offset 3", "The partition is required when offset is specified.")]
    [InlineData("--topic t --partition 0 --offset -5", "The provided offset value '-5' is incorrect.")]
    [InlineData("--topic t --partition 0 --offset 3 --from-beginning", "Options from-beginning and offset cannot be specified together.")]
    [InlineData("--topic t --partition 0 --group g", "Options group and partition cannot be specified together.")]
    [InlineData("--include t --partition 0", "The topic is required when partition is specified.")]
    [InlineData("--topic t --group one --command-property group.id=two", "Detected group ids: 'one', 'two'")]
    [InlineData("--topic t --from-beginning --command-property auto.offset.reset=none", "Can't simultaneously specify --from-beginning and 'auto.offset.reset=none'")]
    [InlineData("--topic t --isolation-level committed", "ConfigException: Invalid value committed for configuration isolation.level: String must be one of")]
    [InlineData("--topic t --max-messages all", "Cannot parse argument 'all' of option max-messages")]
    [InlineData("--topic t --command-config absent", "NoSuchFileException: absent")]
    [InlineData("--include *", "PatternSyntaxException: Dangling meta character '*' near index 0")]
    [InlineData("--topic t --formatter kafka.Old$OffsetsMessageFormatter", "Use --formatter org.apache.kafka.tools.consumer.OffsetsMessageFormatter instead.")]
    public async Task Wrong_use_fails(string arguments, string message)
    {
        ToolResult result = await shared.RunAsync(Tool, arguments.Split(' '));

        Assert.Equal((1, ""), (result.ExitCode, result.Out));
        Assert.Contains(message, result.Error, StringComparison.OrdinalIgnoreCase);
    }

    private Task<ToolResult> ReadAsync(string topic, int count, params string[] options) =>
        shared.RunAsync(Tool, ["--topic", topic, "--from-beginning", "--max-messages", $"{count}", .. options]);

    private async Task<string> TopicWithAsync(params string[] values)
    {
        string topic = await shared.CreateTopicAsync();
        foreach (string value in values)
        {
            await shared.Kafka.Topic(topic).ProduceAsync(null, value);
        }

        return topic;
    }
}
