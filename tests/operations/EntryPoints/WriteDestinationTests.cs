using Compat.Testing;
using Compat.Tools.Tests;
using Compat.Web.Tests.Console;

namespace Compat.Operations.Tests.EntryPoints;

public class WriteDestinationTests(SharedKafka shared)
{
    /// <summary>Of three partitions, librdkafka chooses 0 and Java 2.</summary>
    private const string Key = "k0";

    [Theory]
    [InlineData("compact", "murmur2_random", "0000")]
    [InlineData("compact", "consistent_random", "0000")]
    [InlineData("delete", "murmur2_random", "0222")]
    public async Task A_partitioner_never_splits_a_compacted_key(string policy, string name, string partitions)
    {
        string topic = Names.Unique("prices");
        await shared.Kafka.CreateTopicAsync(topic, 3, settings: new Dictionary<string, string> { ["cleanup.policy"] = policy });
        await shared.Kafka.Topic(topic).ProduceAsync(Key, "old", partition: 0);
        using var http = new ConsoleHttp(shared.Kafka.ConsoleUrl);
        using var pipe = new ToolCall { Input = "piped\n" };

        (await shared.RunAsync("send", topic, "--key", Key, "--partitioner", name, "typed")).Succeeded();
        (await pipe.StartAsync("send", topic, "-b", shared.Address, "--key", Key, "--partitioner", name)).Succeeded();
        await http.JsonAsync("POST", $"topics/{topic}/records?partitioner={name}", new { key = Key, value = "new" });

        Assert.Equal(partitions, string.Concat((await shared.RunAsync("read", topic, "--format", "%p")).Out.Order()));
    }

    [Theory]
    [InlineData("compact", "000")]
    [InlineData("delete", "000")]
    public async Task A_value_follows_its_existing_key(string policy, string partitions)
    {
        string topic = Names.Unique("prices");
        await shared.Kafka.CreateTopicAsync(topic, 3, settings: new Dictionary<string, string> { ["cleanup.policy"] = policy });
        await shared.Kafka.Topic(topic).ProduceAsync(Key, "old", partition: 0);
        using var http = new ConsoleHttp(shared.Kafka.ConsoleUrl);

        Assert.Equal(0, (await shared.RunAsync("send", topic, "--key", Key, "typed")).ExitCode);
        await http.JsonAsync("POST", $"topics/{topic}/records", new { key = Key, value = "posted" });

        Assert.Equal(partitions, string.Concat((await shared.RunAsync("read", topic, "--format", "%p")).Out.Order()));
    }

    /// <summary>FNV-1a gives 0xE40C292C for this key. Of seven partitions, its absolute value selects 6, and masking its sign 3.</summary>
    [Fact]
    public async Task The_command_and_the_test_package_place_a_key_as_sarama_does()
    {
        var settings = new Dictionary<string, string> { ["init.partitioner"] = "fnv1a_random" };
        await using TestKafka kafka = await TestKafka.StartAsync(new() { Settings = settings });
        await kafka.CreateTopicAsync("orders", 7);

        await kafka.Topic("orders").ProduceAsync("a", "1");
        await ToolCall.RunAsync("send", "orders", "-b", kafka.BootstrapServers, "--key", "a", "--partitioner", "fnv1a_random", "2");

        Assert.Equal(2, kafka.EndOf("orders", 6));
    }

    [Fact]
    public async Task The_client_setting_of_librdkafka_is_ignored_with_a_warning()
    {
        string topic = await shared.CreateTopicAsync(partitions: 3);

        ToolResult sent = await shared.RunAsync("send", topic, "--key", Key, "--command-property", "partitioner=consistent_random", "a");

        Assert.Contains("is ignored. Use --partitioner", sent.Error);
        Assert.Equal("2", (await shared.RunAsync("read", topic, "--format", "%p")).Out);
    }

    [Fact]
    public async Task The_Avro_consumer_names_its_assumed_registry_once()
    {
        // The topic is empty, so no registry is contacted.
        string topic = await shared.CreateTopicAsync();

        ToolResult result = await shared.RunAsync(
            "avro-console-consumer", "--topic", topic, "--partition", "0", "--property", "print.key=true", "--timeout-ms", "1");

        Assert.Single(result.Error.Split('\n'), line => line.Contains("registry is assumed"));
    }
}
