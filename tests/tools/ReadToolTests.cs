using Compat.Client.Producing;

namespace Compat.Tools.Tests;

public sealed class ReadToolTests(SharedKafka shared)
{
    [Theory]
    [InlineData("", "abcde")]
    [InlineData("--last 3", "cde")]
    [InlineData("--last 0", "")]
    [InlineData("--last 99 --max-messages 2", "ab")]
    [InlineData("-p 0 -n 2", "de")]
    [InlineData("--partition 0 --offset 1", "de")]
    [InlineData("--offset 1@1", "c")]
    [InlineData("--where value<d --last 2", "bc")]
    [InlineData("--where value>a --max-messages 2", "bc")]
    [InlineData("--where partition:1", "bc")]
    [InlineData("--offset 99", "")]
    [InlineData("--since 2000 --until 1970-01-01T00:00:04", "bc")]
    [InlineData("--until 4000 --last 1", "c")]
    [InlineData("--since 2000 --before 4000", "bc")]
    [InlineData("--before 1.5h", "abcde")]
    [InlineData("--since 1h", "")]
    public async Task Records_are_selected_and_merged_by_time(string arguments, string expected)
    {
        string topic = await CreateTopicAsync(partitions: 3);
        foreach ((int index, char partition) in "01100".Index())
        {
            await shared.Kafka.Topic(topic).ProduceAsync(null, $"{(char)('a' + index)}", headers: null, DateTimeOffset.FromUnixTimeSeconds(index + 1), partition - '0');
        }

        ToolResult result = await shared.RunAsync("read", [topic, "--format", "%s", .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

        Assert.Equal(expected, result.Succeeded());
    }

    [Theory]
    [InlineData(false, null, "--output=text", "1970-01-01T00:00:01.000Z\t0@0\tk\\xFF\ta\\n\\x1B\th=1, n=null\n")]
    [InlineData(true, "1", "--output=text", "1970-01-01T00:00:01.000Z\t0@0\tk\\xFF\ta\\n\\x1B\th=1, n=null\n")]
    [InlineData(true, null, "--output=text", "\e[2m1970-01-01T00:00:01.000Z\t0@0\e[0m\t\e[36mk\\xFF\e[0m\ta\\n\\x1B\t\e[33mh\e[0m=1, \e[33mn\e[0m=\e[2mnull\e[0m\n")]
    [InlineData(false, null, @"--format=%t %p %o %K %S %T %d %h %%\t%s", "TOPIC 0 0 2 3 1000 1970-01-01T00:00:01.000Z h=1,n=NULL %\ta\n\e")]
    [InlineData(true, null, "--format=%s", "a\n\\x1B")]
    [InlineData(
        false,
        null,
        "--output=json",
        """{"topic":"TOPIC","partition":0,"offset":0,"timestamp":1000,"keyBase64":"a/8=","value":"a\n\u001B","headers":[{"key":"h","value":"1"},{"key":"n","value":null}]}""" + "\n")]
    public async Task A_record_is_printed_in_each_form(bool isTerminal, string? noColor, string option, string expected)
    {
        string topic = await CreateTopicAsync(partitions: 1);
        await shared.Kafka.Topic(topic).ProduceBytesAsync([(byte)'k', 0xFF], "a\n\e"u8.ToArray(), [new("h", "1"), new("n", null)], DateTimeOffset.FromUnixTimeSeconds(1));
        using var call = new ToolCall { IsTerminal = isTerminal, Variables = { ["NO_COLOR"] = noColor ?? "" } };

        Assert.Equal(expected.Replace("TOPIC", topic), (await call.StartAsync("read", topic, "-b", shared.Address, option)).Succeeded());
    }

    [Fact]
    public async Task A_time_range_finds_old_records_after_a_new_one()
    {
        string topic = await CreateTopicAsync(partitions: 1);
        foreach (int second in new[] { 9, 3, 1, 4 })
        {
            await shared.Kafka.Topic(topic).ProduceAsync(null, $"{second}", headers: null, DateTimeOffset.FromUnixTimeSeconds(second));
        }

        Assert.Equal("34", (await shared.RunAsync("read", topic, "--since", "2000", "--until", "5000", "--format", "%s")).Succeeded());
    }

    [Fact]
    public async Task Several_topics_are_searched_merged_and_followed_with_a_topic_column()
    {
        string orders = await CreateTopicAsync(partitions: 1);
        string payments = await CreateTopicAsync(partitions: 1);
        await shared.Kafka.Topic(orders).ProduceAsync("7", "b", headers: null, DateTimeOffset.FromUnixTimeSeconds(2));
        await shared.Kafka.Topic(payments).ProduceAsync("7", "a", headers: null, DateTimeOffset.FromUnixTimeSeconds(1));
        using var call = new ToolCall();
        Task<ToolResult> running = call.StartAsync("read", orders, payments, "-b", shared.Address, "--key", "7", "--follow", "--max-messages", "3");
        await Eventually.True(() => call.Out.Count('\n') == 2);

        await shared.Kafka.Topic(payments).ProduceAsync("8", "other");
        await shared.Kafka.Topic(payments).ProduceAsync("7", "c");

        IEnumerable<string> lines = (await running).Succeeded().TrimEnd().Split('\n').Select(line => line.Split('\t', 2)[1]);
        Assert.Equal([$"{payments}\t0@0\t7\ta", $"{orders}\t0@0\t7\tb", $"{payments}\t0@2\t7\tc"], lines);
    }

    [Fact]
    public async Task A_pattern_selects_whole_names_and_follows_new_topics()
    {
        string name = Names.Unique("topic");
        await shared.Kafka.Topic($"{name}.a").ProduceAsync(null, "1");
        await shared.Kafka.Topic($"other.{name}.a").ProduceAsync(null, "2");
        string[] arguments = ["--topics", $@"{name}\..", "--format", "%t=%s "];
        Assert.Equal($"{name}.a=1 ", (await shared.RunAsync("read", arguments)).Succeeded());

        using var call = new ToolCall();
        string[] follow = ["--follow", "--max-messages", "2", "--command-property", "metadata.max.age.ms=100"];
        Task<ToolResult> running = call.StartAsync("read", [.. arguments, .. follow, "-b", shared.Address]);
        await Eventually.True(() => call.Out.Length > 0);
        await shared.Kafka.Topic($"{name}.b").ProduceAsync(null, "3");

        Assert.Equal($"{name}.a=1 {name}.b=3 ", (await running).Succeeded());
    }

    [Fact]
    public async Task Last_counts_records_and_not_offsets()
    {
        string topic = Names.Unique("topic");
        await shared.Kafka.CreateTopicAsync(topic, settings: new Dictionary<string, string> { ["cleanup.policy"] = "compact" });
        foreach (char key in "abcccccccc")
        {
            await shared.Kafka.Topic(topic).ProduceAsync($"{key}", "v");
        }

        await shared.Kafka.Topic(topic).CompactAsync();

        Assert.Equal("b1 c9 ", (await shared.RunAsync("read", topic, "--last", "2", "--format", "%k%o ")).Succeeded());
    }

    [Fact]
    public async Task Follow_continues_after_the_last_records()
    {
        string topic = await CreateTopicAsync(partitions: 2);
        await shared.Kafka.Topic(topic).ProduceAsync(null, "a", partition: 0);
        await shared.Kafka.Topic(topic).ProduceAsync(null, "b", partition: 0);
        using var call = new ToolCall();
        Task<ToolResult> running = call.StartAsync("read", topic, "-b", shared.Address, "--last", "1", "--follow", "--format", "%s");
        await Eventually.True(() => call.Out == "b");

        await shared.Kafka.Topic(topic).ProduceAsync(null, "c", partition: 1);
        await Eventually.True(() => call.Out == "bc");
        call.Interrupt();

        Assert.Equal(new ToolResult(130, "bc"), await running);
    }

    [Theory]
    [InlineData("--follow", "compat read: Name at least one topic, as in: compat read orders")]
    [InlineData("--topics never-.*", "compat read: no topic fits the pattern never-.*")]
    [InlineData("--topics *", "compat read: --topics must be a regular expression such as 'orders.*'; got \"*\"")]
    [InlineData("never-created", "compat read: topic never-created does not exist")]
    [InlineData("TOPIC -p 1", "compat read: topic TOPIC has no partition 1; its last one is 0")]
    [InlineData("TOPIC -p 0 -o 1@5", "compat read: --offset 1@5 and --partition 0 name different partitions")]
    [InlineData("TOPIC never-created", "compat read: topic never-created does not exist")]
    [InlineData("TOPIC --last -1", "compat read: --last must be a whole number from 0 on; got \"-1\"")]
    [InlineData("TOPIC --since noon", "compat read: --since must be an age such as 15m")]
    [InlineData("TOPIC --format %x", "compat read: The format has the unknown sequence %x.")]
    [InlineData("TOPIC --output xml", "compat read: --output must be text or json; got \"xml\"")]
    public async Task Wrong_use_fails(string arguments, string message)
    {
        string topic = await shared.CreateTopicAsync();

        ToolResult result = await shared.RunAsync("read", arguments.Replace("TOPIC", topic).Split(' '));

        Assert.Equal((1, ""), (result.ExitCode, result.Out));
        Assert.StartsWith(message.Replace("TOPIC", topic), result.Error);
    }

    [Theory]
    [InlineData("", "b", "aborted transactions are left out")]
    [InlineData("--offset 2", "b", "an open transaction begins there")]
    [InlineData("--isolation-level read_committed", "b", "an open transaction begins there")]
    [InlineData("--isolation-level read_uncommitted", "abc", null)]
    public async Task Uncommitted_records_are_left_out_with_a_warning_unless_they_are_asked_for(string arguments, string expected, string? warning)
    {
        string topic = await shared.CreateTopicAsync();
        await using var setup = new GroupSetup(shared.Kafka);
        await using var producer = new Producer(setup.Client, new ProducerOptions { TransactionalId = topic });
        await producer.ProduceAsync(new ProducerRecord(topic, null, "a"u8.ToArray()));
        await producer.AbortAsync();
        await producer.ProduceAsync(new ProducerRecord(topic, null, "b"u8.ToArray()));
        await producer.CommitAsync();
        await producer.ProduceAsync(new ProducerRecord(topic, null, "c"u8.ToArray()));

        ToolResult result = await shared.RunAsync("read", [topic, "--format", "%s", .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
        await producer.AbortAsync();

        Assert.Equal((0, expected), (result.ExitCode, result.Out));
        Assert.Equal(warning is null, result.Error == "");
        Assert.Contains(warning ?? "", result.Error);
    }

    private async Task<string> CreateTopicAsync(int partitions)
    {
        string topic = Names.Unique("topic");
        await shared.Kafka.CreateTopicAsync(topic, partitions, settings: new Dictionary<string, string> { ["retention.ms"] = "-1" });
        return topic;
    }
}
