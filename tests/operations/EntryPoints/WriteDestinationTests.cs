using System.Text.Json;
using Compat.Tools.Tests;
using Compat.Web.Tests.Console;

namespace Compat.Operations.Tests.EntryPoints;

public class WriteDestinationTests(SharedKafka shared)
{
    /// <summary>Of three partitions, librdkafka chooses 0 and Java 2.</summary>
    private const string Key = "k0";

    [Theory]
    [InlineData("compact", "murmur2_random", "0222", true)]
    [InlineData("compact", "consistent_random", "0000", false)]
    [InlineData("delete", "murmur2_random", "0222", false)]
    public async Task The_partitioner_decides_and_a_split_compacted_key_is_named(string policy, string name, string partitions, bool warns)
    {
        string topic = Names.Unique("prices");
        await shared.Kafka.CreateTopicAsync(topic, 3, settings: new Dictionary<string, string> { ["cleanup.policy"] = policy });
        await shared.Kafka.Topic(topic).ProduceAsync(Key, "old", partition: 0);
        using var http = new ConsoleHttp(shared.Kafka.ConsoleUrl);
        using var pipe = new ToolCall { Input = "piped\n" };

        ToolResult typed = await shared.RunAsync("send", topic, "--key", Key, "--partitioner", name, "typed");
        ToolResult piped = await pipe.StartAsync("send", topic, "-b", shared.Address, "--key", Key, "--partitioner", name);
        JsonElement posted = await http.JsonAsync("POST", $"topics/{topic}/records?partitioner={name}", new { key = Key, value = "new" });

        string[] reports = [typed.Error, piped.Error, posted.ToString()];
        Assert.All(reports, report => Assert.Equal(warns, report.Contains("has a value in partition 0")));
        Assert.Equal(partitions, string.Concat((await shared.RunAsync("read", topic, "--format", "%p")).Out.Order()));
    }

    [Fact]
    public async Task The_client_setting_of_librdkafka_is_ignored_with_a_warning()
    {
        string topic = await shared.CreateTopicAsync(partitions: 3);

        ToolResult sent = await shared.RunAsync("send", topic, "--key", Key, "--command-property", "partitioner=consistent_random", "a");

        Assert.Contains("is ignored. Use --partitioner", sent.Error);
        Assert.Equal("2", (await shared.RunAsync("read", topic, "--format", "%p")).Out);
    }

    [Theory]
    [InlineData("read")]
    [InlineData("redrive")]
    public async Task A_registry_that_is_assumed_beside_another_broker_is_named(string tool)
    {
        // The topic is missing, so no registry is contacted.
        ToolResult assumed = await shared.RunAsync(tool, "--registry", "nowhere", "--where", "a");
        ToolResult named = await shared.RunAsync(tool, "--registry", $"http://{shared.Address}", "nowhere", "--where", "a");

        Assert.Matches("assumed to be http://.*:8081", assumed.Error);
        Assert.StartsWith($"compat {tool}: ", named.Error);
        Assert.Contains("topic", named.Error);
    }
}
