using Compat.Testing;

namespace Compat.Tools.Tests;

public sealed class ConnectionTests(SharedKafka shared)
{
    [Fact]
    public async Task Api_versions_are_listed_for_each_broker()
    {
        string text = (await shared.RunAsync("broker-api-versions")).Succeeded();

        Assert.StartsWith($"127.0.0.1:{shared.Address.Split(':')[1]} (id: 1 rack: null isFenced: false) -> (\n\tProduce(0): 0 to 13 [usable: 13],\n", text);
        Assert.Contains("\n\tOffsetDelete(47): 0 [usable: 0],\n", text);
        Assert.EndsWith("]\n)\n", text);
    }

    [Theory]
    [InlineData("topics", "--list")]
    [InlineData("read", "TOPIC")]
    [InlineData("redrive", "TOPIC")]
    public async Task An_address_without_a_host_means_localhost(string tool, string word)
    {
        string topic = await shared.CreateTopicAsync();

        ToolResult result = await ToolCall.RunAsync(tool, word.Replace("TOPIC", topic), "--bootstrap-server", $":{shared.Address.Split(':')[1]}");

        Assert.True(result.ExitCode == 0, result.Error);
    }

    [Fact]
    public async Task Redrive_takes_a_topic_with_a_dash_after_two_dashes()
    {
        await shared.Kafka.CreateTopicAsync("-letters");

        ToolResult result = await ToolCall.RunAsync("redrive", "--bootstrap-server", shared.Address, "--reason=--help", "--", "-letters");

        Assert.True(result.ExitCode == 0, result.Error);
    }

    [Fact]
    public async Task The_health_check_fails_at_once_if_nothing_listens()
    {
        using var ports = new HeldPorts(1);

        ToolResult result = await ToolCall.RunAsync("broker-api-versions", "--bootstrap-server", $"127.0.0.1:{ports[0]}");

        Assert.Equal((1, "", $"Request METADATA failed on brokers [127.0.0.1:{ports[0]} (id: -1 rack: null isFenced: false)]"), (result.ExitCode, result.Out, result.FirstErrorLine));
    }

    [Fact]
    public async Task A_waiting_tool_names_the_cause_and_ends_on_interrupt()
    {
        using var ports = new HeldPorts(1);
        using var call = new ToolCall();

        Task<ToolResult> running = call.StartAsync("topics", "--bootstrap-server", $"127.0.0.1:{ports[0]}", "--list");
        await Eventually.True(() => call.Error.Contains($"Node may not be available. Cause: nothing listens on 127.0.0.1:{ports[0]}"));
        call.Interrupt();

        Assert.Equal((130, ""), ((await running).ExitCode, call.Out));
    }

    [Fact]
    public async Task A_timeout_names_the_call()
    {
        using var ports = new HeldPorts(1);
        using var call = new ToolCall { Files = { ["c"] = "request.timeout.ms=20\ndefault.api.timeout.ms 20" } };

        ToolResult result = await call.StartAsync("topics", "--bootstrap-server", $"127.0.0.1:{ports[0]}", "--list", "--command-config", "c");

        Assert.Equal((1, "Error while executing topic command : Timed out waiting for a node assignment. Call: listTopics\n"), (result.ExitCode, result.Out));
    }

    [Theory]
    [InlineData("127.0.0.1", "", "Invalid url in bootstrap.servers: 127.0.0.1")]
    [InlineData("a.invalid:1 b.invalid:1", "", "Invalid url in bootstrap.servers: a.invalid:1 b.invalid:1")]
    [InlineData("", "", "You must set either bootstrap.servers or bootstrap.controllers")]
    [InlineData("absent.invalid:1", "", "No resolvable bootstrap urls given in bootstrap.servers")]
    [InlineData(null, "default.api.timeout.ms=1000", "must be no smaller than the value of request.timeout.ms.")]
    [InlineData(null, "security.protocol=TLS", "Invalid value TLS for configuration security.protocol")]
    [InlineData(null, "security.protocol=SASL_PLAINTEXT", "Could not find a 'KafkaClient' entry in the JAAS configuration.")]
    public async Task Unusable_settings_fail_before_a_request(string? servers, string settings, string cause)
    {
        using var call = new ToolCall { Files = { ["c"] = settings } };

        ToolResult result = await call.StartAsync("topics", "--bootstrap-server", servers ?? shared.Address, "--list", "--command-config", "c");

        Assert.Equal((1, ""), (result.ExitCode, result.Out));
        Assert.Contains(cause, result.Error);
    }

    [Theory]
    [InlineData("secret", 0, "\n")]
    [InlineData("wrong", 1, "Error while executing topic command : Authentication failed: Invalid username or password\n")]
    public async Task The_login_comes_from_the_JAAS_file_in_KAFKA_OPTS(string password, int exitCode, string output)
    {
        const string Module = "org.apache.kafka.common.security.plain.PlainLoginModule required";
        using var ports = new HeldPorts(2);
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions
        {
            Settings = new Dictionary<string, string>
            {
                ["listeners"] = $"PLAINTEXT://127.0.0.1:{ports[0]},SASL_PLAINTEXT://127.0.0.1:{ports[1]}",
                ["sasl.enabled.mechanisms"] = "PLAIN",
                ["listener.name.sasl_plaintext.plain.sasl.jaas.config"] = $"{Module} user_alice=\"secret\";",
            },
        });
        using var call = new ToolCall
        {
            Files = { ["c"] = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN", ["jaas"] = $"KafkaClient {{ {Module} username=\"alice\" password=\"{password}\"; }};" },
            Variables = { ["KAFKA_OPTS"] = "-Xmx1G -Djava.security.auth.login.config=jaas" },
        };

        ToolResult result = await call.StartAsync("topics", "--bootstrap-server", $"127.0.0.1:{ports[1]}", "--list", "--command-config", "c");

        Assert.Equal((exitCode, output), (result.ExitCode, result.Out));
    }
}
