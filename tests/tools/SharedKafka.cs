using Compat.Testing;
using Compat.Tools.Tests;

[assembly: AssemblyFixture(typeof(SharedKafka))]

namespace Compat.Tools.Tests;

/// <summary>
/// The broker that the tests share. A test starts its own <see cref="TestKafka"/> if it changes the whole cluster, or needs an empty
/// registry or a literal schema id.
/// </summary>
public sealed class SharedKafka : IAsyncLifetime
{
    public TestKafka Kafka { get; private set; } = null!;

    public string Address => Kafka.BootstrapServers;

    /// <summary>Runs a tool with <c>--bootstrap-server</c> before the other arguments.</summary>
    public Task<ToolResult> RunAsync(string tool, params string[] arguments) => ToolCall.RunAsync(tool, ["--bootstrap-server", Address, .. arguments]);

    /// <summary>Creates a topic with a name that no other test uses.</summary>
    public async Task<string> CreateTopicAsync(int partitions = 1)
    {
        string name = Names.Unique("topic");
        await Kafka.CreateTopicAsync(name, partitions);
        return name;
    }

    public async ValueTask InitializeAsync()
    {
        // Many tests write records with timestamps of 1970. The retention check, which first runs after 30 s, would delete them.
        Kafka = await TestKafka.StartAsync(new TestKafkaOptions { Settings = new Dictionary<string, string> { ["log.retention.ms"] = "-1" } });

        // Commands use the broker's registry once it has a schema, so no test may be the one that changes that.
        string[] register = ["register", "first-schema", "first.avsc", "--bootstrap-server", Address];
        using var call = new ToolCall { Files = { ["first.avsc"] = """{"type":"fixed","name":"First","size":977}""" } };
        ToolResult registered = await call.StartAsync("schema", register);
        Assert.True(registered.ExitCode == 0, registered.Error);
    }

    public ValueTask DisposeAsync() => Kafka.DisposeAsync();
}
