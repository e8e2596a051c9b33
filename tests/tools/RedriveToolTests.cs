using Compat.Platform.Network;

namespace Compat.Tools.Tests;

public class RedriveToolTests(SharedKafka shared)
{
    [Theory]
    [InlineData("needs the name of a dead-letter topic")]
    [InlineData("unexpected argument \"b\"", "a", "b")]
    [InlineData("unknown option --config", "--config", "a")]
    [InlineData("--limit needs a value", "a", "--limit")]
    [InlineData("--partition must be a number; got \"2147483648\"", "a", "--partition=2147483648")]
    [InlineData("--offsets must be FIRST-LAST; got \"1-2-3\"", "a", "--offsets=1-2-3")]
    [InlineData("--offsets must be FIRST-LAST; got \"9-3\"", "a", "--offsets=9-3")]
    [InlineData("--before must be a time such as 2026-05-01T12:00Z; got \"01/05/2026\"", "a", "--before=01/05/2026")]
    [InlineData("--since must be a time such as 2026-05-01T12:00Z; got \"soon\"", "a", "--since=soon")]
    [InlineData("--until must be a time such as 2026-05-01T12:00Z; got \"soon\"", "a", "--until=soon")]
    [InlineData("--bootstrap-server must be HOST:PORT; got \"here\"", "a", "--bootstrap-server=here")]
    [InlineData("--reason needs a value", "a", "--reason", "--dry-run")]
    [InlineData("unknown option --dryrun; did you mean --dry-run?", "a", "--dryrun")]
    [InlineData("--dry-run takes no value", "a", "--dry-run=false")]
    [InlineData("--command-config missing.properties", "a", "--command-config", "missing.properties")]
    [InlineData("there is no topic nowhere", "nowhere", "--limit=x", "--limit=1")]
    public async Task A_wrong_argument_is_reported_in_one_line(string expected, params string[] arguments)
    {
        ToolResult result = await shared.RunAsync("redrive", arguments);

        Assert.Equal((1, ""), (result.ExitCode, result.Out));
        Assert.StartsWith($"compat redrive: {expected}", Assert.Single(result.Error.TrimEnd().Split('\n')));
    }

    [Fact]
    public async Task The_last_value_of_a_repeated_client_setting_applies()
    {
        using var call = new ToolCall { Files = { ["client.properties"] = "security.protocol=SSL\nsecurity.protocol=PLAINTEXT\n" } };

        ToolResult result = await call.StartAsync("redrive", "nowhere", "-b", shared.Address, "--command-config", "client.properties");

        Assert.Equal(new ToolResult(1, "", "compat redrive: there is no topic nowhere\n"), result);
    }

    [Fact]
    public async Task The_bootstrap_fallback_warns_on_stderr()
    {
        string topic = await shared.CreateTopicAsync();
        using var call = new ToolCall();

        ToolResult result = await RunThroughAliasAsync(call, topic, "", onRefusal: () => { });

        Assert.Equal((0, $"0 dead letters of {topic} would be sent back\n"), (result.ExitCode, result.Out));
        Assert.Contains("WARN", result.Error);
    }

    [Fact]
    public async Task Without_the_bootstrap_fallback_the_advertised_address_is_retried()
    {
        string topic = await shared.CreateTopicAsync();
        using var call = new ToolCall();
        int refusals = 0;

        ToolResult result = await RunThroughAliasAsync(call, topic, "bootstrap.fallback.enable=false", onRefusal: () =>
        {
            if (Interlocked.Increment(ref refusals) == 5)
            {
                call.Interrupt();
            }
        });

        Assert.Equal(new ToolResult(130, "", "compat redrive: interrupted, so the result is incomplete.\n"), result);
    }

    private Task<ToolResult> RunThroughAliasAsync(ToolCall call, string topic, string settings, Action onRefusal)
    {
        call.Files["client.properties"] = settings;
        string[] arguments = [topic, "--dry-run", "-b", "alias:1", "--command-config", "client.properties"];
        var broker = new Uri($"tcp://{shared.Address}");
        return call.StartAsync(context =>
            ToolList.Find("redrive")!.RunAsync(arguments, context with { Dialer = new AliasDialer(context.Dialer, broker, onRefusal) }));
    }

    /// <summary>Reaches the broker only under a name that it does not advertise, like a forwarded port.</summary>
    private sealed class AliasDialer(IChannelDialer sockets, Uri broker, Action onRefusal) : IChannelDialer
    {
        public ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation)
        {
            if (host == "alias")
            {
                return sockets.DialAsync(broker.Host, broker.Port, cancellation);
            }

            onRefusal();
            return ValueTask.FromResult(new DialResult(null, "Connection refused"));
        }
    }
}
