using Compat.Images.LegacyTools;
using Compat.Platform.Network;

namespace Compat.Images.Tests.ZooKeeper;

/// <summary>Calls with removed options, against whole brokers and a real ZooKeeper.</summary>
[Collection(ControllerPortCollection.Name)]
public sealed class LegacyToolTests(ZooKeeperServer server) : IAsyncLifetime
{
    private const string Module = "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required";

    private readonly ComposeProject _project = server.CreateProject();

    public async ValueTask InitializeAsync() => await server.RequireAsync();

    public ValueTask DisposeAsync() => _project.DisposeAsync();

    [Theory]
    [InlineData("--broker-list k:1 --topic t", "--bootstrap-server k:1 --topic t")]
    [InlineData("--new-consumer --broker-list=k:1,k:2 --whitelist=a=b", "--bootstrap-server k:1,k:2 --include a=b")]
    [InlineData("--zookeeper=z --bootstrap-server k:1 --broker-list 1,2", "--bootstrap-server k:1 --broker-list 1,2")]
    public async Task Removed_options_are_replaced_only_in_the_image(string arguments, string expected)
    {
        Assert.Equal($"0 ran {expected}", await CallAsync("any", arguments));
        Assert.True(LegacyTool.Applies(arguments.Split(' '), _ => "1"));
        Assert.False(LegacyTool.Applies(arguments.Split(' '), _ => null));
        Assert.False(LegacyTool.Applies(expected.Split(' '), _ => "1"));
    }

    [Theory]
    [InlineData("--add-config ")]
    [InlineData("--add-config=")]
    public async Task Passwords_for_both_SCRAM_mechanisms_are_set_in_two_calls(string option)
    {
        const string First = "SCRAM-SHA-256=[iterations=8192,password=a]";
        const string Second = "SCRAM-SHA-512=[password=b]";

        Assert.Equal($"0 ran {option}{First} --user annran {option}{Second} --user ann", await CallAsync("configs", $"{option}{First},{Second} --user ann"));
        Assert.True(LegacyTool.Applies($"{option}{First},{Second}".Split(' '), _ => "1"));
        Assert.All([First, $"{First},{First}", "a=[b],SCRAM-SHA-512=c"], config => Assert.False(LegacyTool.Applies($"{option}{config}".Split(' '), _ => "1")));
    }

    [Fact]
    public async Task A_call_waits_for_a_broker_and_gets_its_address()
    {
        Assert.StartsWith("1 kafka-topics: no broker is registered", await CallAsync("topics", "--zookeeper ZK --list", TimeSpan.Zero), StringComparison.Ordinal);
        Task<string> waiting = CallAsync("topics", "--zookeeper ZK --list");

        await _project.StartAsync(1);

        string broker = $"--bootstrap-server 127.0.0.1:{_project.PortOf(1)}";
        Assert.Equal($"0 ran --list {broker}", await waiting);
        Assert.Equal($"0 ran --list {broker}", await CallAsync("acls", "--authorizer-properties zookeeper.connect=ZK --list"));
        Assert.EndsWith(broker, await AddAsync("SCRAM-SHA-256=[password=late]"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_user_from_before_the_first_start_logs_in_and_a_later_one_is_refused()
    {
        const string Done = "0 Completed updating config for entity: user-principal 'ann/1'.";
        Assert.Equal(Done, await AddAsync("SCRAM-SHA-256=[password=old],SCRAM-SHA-512=[iterations=8192,password=a,b=c]"));
        Assert.Equal(Done, await AddAsync("SCRAM-SHA-256=[password=new]"));
        _project.ClientSettings.AddRange(["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=SCRAM-SHA-512", $"{Module} username=\"ann/1\" password=\"a,b=c\";"]);

        await _project.StartAsync(
            1, $"listeners=SASL_PLAINTEXT://127.0.0.1:{_project.PortOf(1)}", "security.inter.broker.protocol=SASL_PLAINTEXT", "sasl.enabled.mechanisms=SCRAM-SHA-512",
            "sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512", $"listener.name.sasl_plaintext.scram-sha-512.{Module} username=\"node\" password=\"other\";");

        await _project.WriteAsync(1, "admitted", replicas: 1);
        Assert.StartsWith("1 kafka-configs: --zookeeper needs a broker with a PLAINTEXT", await AddAsync("SCRAM-SHA-256=[password=old]"), StringComparison.Ordinal);
        await _project.StopAsync(1);
        Assert.Equal(Done, await AddAsync("SCRAM-SHA-256=[password=new]"));
        Assert.StartsWith("1 kafka-configs: the cluster exists already", await AddAsync("SCRAM-SHA-256=[password=old]"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("SCRAM-SHA-256=[hidden]")]
    [InlineData("SCRAM-SHA-256=[password=]")]
    [InlineData("SCRAM-SHA-256=[iterations=1,password=hidden]")]
    [InlineData("SCRAM-SHA-256=[iterations=99999999999,password=hidden]")]
    public async Task A_malformed_credential_is_refused_without_its_password(string config)
    {
        string result = await AddAsync(config);

        Assert.StartsWith("1 kafka-configs: write SCRAM-SHA-256=", result, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", result, StringComparison.Ordinal);
    }

    private Task<string> AddAsync(string config) => CallAsync("configs", $"--zookeeper ZK --alter --add-config {config} --entity-type users --entity-name ann/1");

    /// <summary>The exit code and the output.</summary>
    private async Task<string> CallAsync(string tool, string arguments, TimeSpan? timeout = null)
    {
        using var dialer = new SocketChannelDialer(new SocketOptions(-1, -1, 0));
        using var output = new StringWriter();
        int exitCode = await new LegacyTool(dialer, TimeProvider.System, output, output) { Timeout = timeout ?? Wait.Limit }.RunAsync(
            tool, arguments.Replace("ZK", _project.ZooKeeperConnect, StringComparison.Ordinal).Split(' '),
            async current =>
            {
                await output.WriteAsync($"ran {string.Join(' ', current)}");
                return 0;
            },
            TestContext.Current.CancellationToken);
        return $"{exitCode} {output}".Trim();
    }
}
