using Compat.Client.Cluster;
using Compat.Security.Configuration;
using Compat.Testing;
using Compat.Tools.Framework;

namespace Compat.Tools.Tests;

/// <summary>The settings and addresses that a tool's client gets from its machine.</summary>
public sealed class ClientEnvironmentTests(SharedKafka shared)
{
    [Theory]
    [InlineData(@"C:\secrets\db")]
    [InlineData("c:/secrets/db")]
    public void A_provider_reads_a_path_with_a_Windows_drive(string path)
    {
        using var directory = new TemporaryDirectory();
        var files = new ToolFiles(directory.Path);
        files.WriteText("db", "password=1");
        var providers = new ConfigProviders(given => files.FullPath(given == path ? "db" : "missing"), _ => null);
        Dictionary<string, string> settings = new()
        {
            ["config.providers"] = "p",
            ["config.providers.p.class"] = "FileConfigProvider",
            ["x"] = "${p:" + path + ":password}",
        };

        Assert.Equal("1", providers.Resolve(settings)["x"]);
    }

    [Fact]
    public void Apply_keeps_a_resolved_allow_list_that_KAFKA_OPTS_also_sets()
    {
        using var directory = new TemporaryDirectory();
        Dictionary<string, string> variables = new() { ["URLS"] = "resolved", ["KAFKA_OPTS"] = $"-D{OAuthConfig.AllowedUrls}=other" };
        Dictionary<string, string> settings = new()
        {
            ["config.providers"] = "p",
            ["config.providers.p.class"] = "EnvVarConfigProvider",
            [OAuthConfig.AllowedUrls] = "${p:URLS}",
        };

        Dictionary<string, string> applied = ClientEnvironment.Apply(settings, new ToolFiles(directory.Path), name => variables[name]);

        Assert.Equal("resolved", applied[OAuthConfig.AllowedUrls]);
    }

    [Theory]
    [InlineData("File", "", "a${p:secrets/db:password}${p:secrets/db:password}", "a$1$1")]
    [InlineData("File", "", "${p:secrets/db:missing}", null)]
    [InlineData("File", "secrets", "${p:secrets/db:password}", "$1")]
    [InlineData("File", "secret", "${p:secrets/db:password}", null)]
    [InlineData("Directory", "", "${p:secrets:db}", "password=$1")]
    [InlineData("Directory", "", "${p:secrets:../secrets/db}", null)]
    [InlineData("EnvVar", "", "${p:APP_KEY}", "app_key")]
    [InlineData("EnvVar", "", "${p:OTHER_APP_KEY}", null)]
    public void Apply_replaces_only_the_variables_that_a_provider_has_and_allows(string kind, string paths, string value, string? replaced)
    {
        using var directory = new TemporaryDirectory();
        var files = new ToolFiles(directory.Path);
        files.WriteText("secrets/db", "password=$1");
        Dictionary<string, string> settings = new()
        {
            ["config.providers"] = "p",
            ["config.providers.p.class"] = $"org.apache.kafka.common.config.provider.{kind}ConfigProvider",
            ["config.providers.p.param.allowed.paths"] = paths,
            ["config.providers.p.param.allowlist.pattern"] = "APP_.*",
            ["x"] = value,
        };

        Assert.Equal(replaced ?? value, ClientEnvironment.Apply(settings, files, name => name.ToLowerInvariant())["x"]);
    }

    [Theory]
    [InlineData("security.protocol=SSL", "ignore javax.net.ssl.trustStorePassword")]
    [InlineData("security.protocol=SSL\nssl.ca.location=hidden", "ignore ssl.ca.location: use ssl.truststore.location")]
    [InlineData("security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\nsasl.login.class=hidden", "ignore sasl.login.class")]
    [InlineData("sasl.jaas.config=hidden", "security.protocol is not set")]
    [InlineData("x=hidden${env:X}", "config.providers does not list env")]
    public async Task A_tool_names_an_ignored_setting_without_its_value(string settings, string warning)
    {
        using var call = new ToolCall { Files = { ["c"] = settings } };
        call.Variables["KAFKA_OPTS"] = "-Djavax.net.ssl.trustStorePassword=hidden";

        ToolResult result = await call.StartAsync("topics", "--list", "-b", shared.Address, "--command-config", "c");

        Assert.Contains(warning, result.Error);
        Assert.DoesNotContain("hidden", result.Error);
    }

    [Fact]
    public async Task Send_and_read_reach_a_single_broker_by_a_bare_port_if_its_advertised_port_is_closed()
    {
        using var closed = new HeldPorts(1);
        var settings = new Dictionary<string, string> { ["advertised.listeners"] = $"PLAINTEXT://127.0.0.1:{closed[0]}" };
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Settings = settings });
        string port = kafka.BootstrapServers.Split(':')[1];

        ToolResult sent = await ToolCall.RunAsync("send", "t", "hello", "-b", port);

        Assert.Contains($"This command uses localhost:{port} instead", sent.Error);
        Assert.Equal("hello", (await ToolCall.RunAsync("read", "t", "--format", "%s", "-b", port)).Out);
    }

    [Fact]
    public async Task Look_says_that_a_port_speaks_HTTP()
    {
        using var ports = new HeldPorts(1);
        var settings = new Dictionary<string, string> { ["metrics.port"] = $"{ports[0]}" };
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Settings = settings });

        Assert.Contains("speaks HTTP, not the Kafka protocol; use", (await ToolCall.RunAsync("look", "-b", $"127.0.0.1:{ports[0]}")).Error);
    }
}
