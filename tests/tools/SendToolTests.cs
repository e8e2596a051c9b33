namespace Compat.Tools.Tests;

public sealed class SendToolTests(SharedKafka shared)
{
    [Theory]
    [InlineData("a b", "unread", "null=a null=b")]
    [InlineData("-k id -H x=1=2 -H y= -- -5", "", "id=-5[x:1=2][y:]")]
    [InlineData("-K : -H x=1", "a:1\nb:2:3\n", "a=1[x:1] b=2:3[x:1]")]
    [InlineData("--tombstone --key a", "unread", "a=null")]
    [InlineData("--tombstone", "a\nb\n", "a=null b=null")]
    public async Task Values_come_from_arguments_or_input(string arguments, string input, string expected)
    {
        string topic = await shared.CreateTopicAsync();
        using var call = new ToolCall { Input = input };

        Assert.Equal("", (await call.StartAsync("send", ["-b", shared.Address, topic, .. arguments.Split(' ')])).Succeeded());
        Assert.Equal(expected, await ConsoleProducerToolTests.ReadAsync(shared, topic));
    }

    [Fact]
    public async Task A_terminal_and_json_show_where_each_record_went()
    {
        string topic = await shared.CreateTopicAsync(partitions: 3);
        using var call = new ToolCall { IsTerminal = true };

        Assert.Equal(
            $"Sent to {topic}, partition 2, offset 0\nSent to {topic}, partition 2, offset 1\n",
            (await call.StartAsync("send", "-b", shared.Address, topic, "a", "b", "-p", "2")).Succeeded());
        Assert.Equal($"[\n{{\"topic\":\"{topic}\",\"partition\":2,\"offset\":2}}\n]\n", (await shared.RunAsync("send", topic, "c", "-p", "2", "--output", "json")).Succeeded());
    }

    [Fact]
    public async Task The_first_failure_ends_it_and_says_how_much_was_sent()
    {
        string topic = await shared.CreateTopicAsync();
        using var call = new ToolCall { Input = $"a\n{new string('x', 300)}\nb\n" };

        ToolResult result = await call.StartAsync("send", "-b", shared.Address, topic, "--command-property", "max.request.size=200");

        Assert.Equal(1, result.ExitCode);
        Assert.Matches(@"^compat send: The message is 386 bytes.*\nSent 1 of 3 record\(s\).\n$", result.Error);
        Assert.Equal("null=a", await ConsoleProducerToolTests.ReadAsync(shared, topic));
        Assert.Equal(new ToolResult(1, "", $"compat send: topic {topic} has no partition 7\nSent 0 of 1 record(s).\n"), await shared.RunAsync("send", topic, "a", "-p", "7"));
    }

    [Fact]
    public async Task Without_a_broker_it_fails_at_once()
    {
        using var ports = new HeldPorts(1);

        ToolResult result = await ToolCall.RunAsync("send", "-b", $"127.0.0.1:{ports[0]}", "orders", "a");

        Assert.Equal(1, result.ExitCode);
        Assert.Matches($"^compat send: .*127.0.0.1:{ports[0]}", result.Error);
    }

    [Theory]
    [InlineData("-k a", "compat send: Name a topic, as in: compat send orders hello")]
    [InlineData("t v -H x", "compat send: --header must be NAME=VALUE; got \"x\"")]
    [InlineData("t v -p -1", "compat send: --partition must be 0 or more; got \"-1\"")]
    [InlineData("t v -k a --tombstone", "compat send: A tombstone has no value. Leave out --key to use the words after the topic as keys.")]
    [InlineData("t a:1 b -K :", "compat send: No key separator found on line number 2: 'b'")]
    public async Task Wrong_use_is_refused(string arguments, string message)
    {
        ToolResult result = await shared.RunAsync("send", arguments.Split(' '));

        Assert.Equal((1, message), (result.ExitCode, result.FirstErrorLine));
    }
}
