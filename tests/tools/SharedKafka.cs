using Compat.Testing;
using Compat.Tools.Tests;

[assembly: AssemblyFixture(typeof(SharedKafka))]

namespace Compat.Tools.Tests;

/// <summary>The broker that the tests share. A test that changes the whole cluster starts its own <see cref="TestKafka"/>.</summary>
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

    /// <summary>Many tests write records with timestamps of 1970. The retention check, which first runs after 30 s, would delete them.</summary>
    public async ValueTask InitializeAsync() =>
        Kafka = await TestKafka.StartAsync(new TestKafkaOptions { Settings = new Dictionary<string, string> { ["log.retention.ms"] = "-1" } });

    public ValueTask DisposeAsync() => Kafka.DisposeAsync();
}
