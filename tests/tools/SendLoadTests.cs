using System.Text.Json;
using Compat.Client.Admin;
using Compat.Wire;

namespace Compat.Tools.Tests;

public sealed class SendLoadTests(SharedKafka shared)
{
    [Theory]
    [InlineData("s.jsonl", """{"key":"k{key}","timestamp":5,"value":{"id":"{id}","n":{number},"u":"{uuid}","t":"é"}}""", "")]
    [InlineData("s.json", """[{"id":"{id}","n":{number},"u":"{uuid}","t":"é"}]""", "--key k{key}")]
    [InlineData("s.csv", "\uFEFFk,id,n,u,t\r\nk{key},{id},{number},{uuid},é\r\n", "--key-field k")]
    public async Task Copies_get_new_ids_and_cycle_through_the_keys(string file, string content, string options)
    {
        string topic = await shared.CreateTopicAsync();
        using var call = new ToolCall { Files = { [file] = content } };

        ToolResult result = await SendAsync(call, topic, $"--file {file} --count 5 --keys 2 -H id={{id}} {options}".TrimEnd());

        Assert.StartsWith("Sent 5 records", result.Succeeded());
        var records = await shared.Kafka.Topic(topic).ReadAsync();
        Assert.Equal(["k1", "k2", "k1", "k2", "k1"], records.Select(record => record.Key));
        Assert.All(["id", "n", "u"], name => Assert.Distinct(Field(name)));
        Assert.All(Field("u"), uuid => Assert.Equal(4, Guid.Parse(uuid).Version));
        Assert.Equal(["é"], Field("t").Distinct());
        Assert.Equal(Field("id"), records.Select(record => record.Headers.Single().Value));

        IEnumerable<string> Field(string name) => records.Select(record => $"{JsonElement.Parse(record.Value!).GetProperty(name)}");
    }

    [Theory]
    [InlineData("{id} {key}")]
    [InlineData("{id} {key} --rate 1000")]
    [InlineData("--rate 1000")]
    public async Task A_single_pass_keeps_its_bytes(string options)
    {
        string topic = await shared.CreateTopicAsync();
        using var call = new ToolCall { Input = "{id}\n{key}\n" };

        (await SendAsync(call, topic, options)).Succeeded();

        Assert.Equal("null={id} null={key}", await ConsoleProducerToolTests.ReadAsync(shared, topic));
    }

    [Theory]
    [InlineData("a --rate 0", "--rate must be")]
    [InlineData("a --rate NaN", "--rate must be")]
    [InlineData("a --count 0", "--count must be")]
    [InlineData("a --duration 0s", "--duration must be")]
    [InlineData("a --count 2 --keys 2", "--keys needs {key}")]
    [InlineData("a --max-catch-up 5s", "needs --wait-for-group")]
    [InlineData("a --wait-for-group g --command-property acks=0", "acks=0 returns none")]
    [InlineData("a --fail-on-growth", "needs --wait-for-group and --rate")]
    [InlineData("a --max-p99 1s", "needs --wait-for-output")]
    [InlineData("a --max-p99 200", "a time with a unit")]
    [InlineData("a --max-missing 1", "needs --wait-for-output")]
    [InlineData("a --max-missing 100", "less than 100")]
    [InlineData("{id} --wait-for-output absent", "needs --count or --duration")]
    [InlineData("{id} --count 2 --wait-for-output absent", "absent does not exist")]
    [InlineData("{id} --count 2 --wait-for-output absent --dry-run", "absent does not exist")]
    [InlineData("{id} --count 2 --wait-for-output INPUT", "would answer itself")]
    [InlineData("{id} {key}-{now:ms} --count 2 --wait-for-output absent", "line 2: The record has no id")]
    [InlineData("--count 2", "cannot repeat a pipe")]
    [InlineData("--count 2 --file -", "cannot repeat a pipe")]
    [InlineData("--count 2 --file empty.jsonl", "no records to repeat")]
    [InlineData("--rate 2 --file empty.jsonl", "there is no load")]
    [InlineData("--count 2 --file large.txt", "at most 1 MiB")]
    public async Task Bad_input_is_refused_before_anything_is_sent(string options, string message)
    {
        string topic = await shared.CreateTopicAsync();
        using var call = new ToolCall { Input = "a\n", Files = { ["empty.jsonl"] = "", ["large.txt"] = new string('x', (1 << 20) + 1) } };

        ToolResult result = await SendAsync(call, topic, options.Replace("INPUT", topic));

        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains(message, result.Error);
        Assert.Equal(0, shared.Kafka.EndOf(topic));
    }

    [Fact]
    public async Task A_terminal_shows_progress_and_an_interrupt_prints_the_result_so_far()
    {
        string topic = await shared.CreateTopicAsync();
        using var call = new ToolCall { IsTerminal = true };
        Task<ToolResult> sending = SendAsync(call, topic, "a --rate 0.001 --count 9");

        await Eventually.True(() => call.Error.Contains("sent 1\r"));
        call.Interrupt();

        ToolResult result = await sending;
        Assert.Equal(130, result.ExitCode);
        Assert.StartsWith("Sent 1 record to", result.Out);
    }

    [Theory]
    [InlineData(3, "10m", "[]")]
    [InlineData(0, "1ms", """["not-caught-up"]""")]
    public async Task The_load_waits_for_the_assignment_and_then_for_the_commits(int committed, string limit, string failures)
    {
        string topic = await shared.CreateTopicAsync();
        using var call = new ToolCall();
        Task<ToolResult> sending = SendAsync(call, topic, $"a --count 3 --wait-for-group {topic} --max-catch-up {limit} --output json");
        await Eventually.True(() => call.Error.Contains("was not found"));
        Assert.Equal(0, shared.Kafka.EndOf(topic));

        await using var groups = new GroupSetup(shared.Kafka);
        string member = await groups.JoinClassicAsync(topic, topic);
        await Eventually.True(() => shared.Kafka.EndOf(topic) == 3);
        await groups.Client.CommitOffsetsAsync(topic, new Dictionary<TopicPartition, long> { [new(topic, 0)] = committed }, member, 1);

        ToolResult result = await sending;
        Assert.Equal(committed == 3 ? 0 : 1, result.ExitCode);
        Assert.Equal(failures, JsonElement.Parse(result.Out)[0].GetProperty("failures").GetRawText());
    }

    [Fact]
    public async Task A_share_group_is_refused()
    {
        string topic = await shared.CreateTopicAsync();
        await using var groups = new GroupSetup(shared.Kafka);
        await groups.JoinShareAsync(topic, topic);

        Assert.Contains("is a share group", (await shared.RunAsync("send", topic, "a", "--wait-for-group", topic)).Error);
        Assert.Equal(0, shared.Kafka.EndOf(topic));
    }

    [Fact]
    public async Task A_load_without_keys_takes_the_partitions_in_turn()
    {
        string topic = await shared.CreateTopicAsync(partitions: 3);

        (await shared.RunAsync("send", topic, "a", "--count", "9")).Succeeded();

        Assert.All([0, 1, 2], partition => Assert.Equal(3, shared.Kafka.EndOf(topic, partition)));
    }

    [Fact]
    public async Task A_value_can_have_the_current_time()
    {
        string topic = await shared.CreateTopicAsync();
        using var call = new ToolCall { Files = { ["s.jsonl"] = """{"value":[{now:ms},"{now:iso}"]}""" } };
        long before = call.Time.GetUtcNow().ToUnixTimeMilliseconds();

        (await SendAsync(call, topic, "--file s.jsonl --count 1")).Succeeded();

        var times = JsonElement.Parse(Assert.Single(await shared.Kafka.Topic(topic).ReadAsync()).Value!);
        Assert.InRange(times[0].GetInt64(), before, call.Time.GetUtcNow().ToUnixTimeMilliseconds());
        Assert.Equal(times[0].GetInt64(), times[1].GetDateTimeOffset().ToUnixTimeMilliseconds());
    }

    private Task<ToolResult> SendAsync(ToolCall call, string topic, string options) =>
        call.StartAsync("send", ["-b", shared.Address, topic, .. options.Split(' ')]);
}
