using Compat.Clients.Tests.Broker;
using Compat.Clients.Tests.Drivers;
using Compat.Server.Tests.Hosting;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Clients.Tests.Seeding;

/// <summary>What real clients find after a start with seed data, and after a restart.</summary>
public class StartTests
{
    [Fact]
    public async Task The_first_response_has_the_topics_of_KAFKA_CREATE_TOPICS()
    {
        using var ports = new HeldPorts(1);
        string bootstrap = $"127.0.0.1:{ports[0]}";
        (string file, string[] arguments) = BrokerBinary.Command(null);
        using IAdminClient early = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = bootstrap, ReconnectBackoffMs = 10, ReconnectBackoffMaxMs = 10 })
            .SetLogHandler((_, _) => { }).SetErrorHandler((_, _) => { }).Build();
        using ServerProcess broker = ServerProcess.StartCommand(
            [file, .. arguments, "--ephemeral", "--override", $"listeners=PLAINTEXT://{bootstrap}"],
            environment: new Dictionary<string, string> { ["KAFKA_CREATE_TOPICS"] = "orders:3:1,prices:1:1:compact" });

        Metadata first = early.GetMetadata(Wait.Limit);

        Assert.Equal(["orders 3", "prices 1"], first.Topics.Select(topic => $"{topic.Topic} {topic.Partitions.Count}").Order(StringComparer.Ordinal));
        Assert.Equal("delete", await Reference.TopicConfigAsync(bootstrap, "orders", "cleanup.policy"));
        Assert.Equal("compact", await Reference.TopicConfigAsync(bootstrap, "prices", "cleanup.policy"));
        broker.Child.Terminate();
        Assert.True(await broker.Child.ExitsWithinAsync(Wait.Limit));
    }

    [Fact]
    public async Task Three_brokers_on_the_default_directory_of_one_start_with_a_warning()
    {
        using var home = new TemporaryDirectory();

        Assert.DoesNotContain("empty cluster", await OutputOfAsync("--override", "create.topics=orders"), StringComparison.Ordinal);
        Assert.Matches("a single broker.*empty cluster.*compat save FILE", await OutputOfAsync("--brokers", "3"));

        async Task<string> OutputOfAsync(params string[] options)
        {
            (string file, string[] arguments) = BrokerBinary.Command(null);
            using ServerProcess broker = ServerProcess.StartCommand(
                [file, .. arguments, "--override", "listeners=PLAINTEXT://127.0.0.1:0", .. options],
                new Dictionary<string, string> { ["COMPAT_DATA_HOME"] = home.Path });
            await broker.ReadyAsync();
            broker.Child.Terminate();
            Assert.True(await broker.Child.ExitsWithinAsync(Wait.Limit));
            return string.Join('\n', broker.Output);
        }
    }

    [Fact]
    public async Task A_restart_fills_only_a_topic_that_is_missing()
    {
        using var folder = new TemporaryDirectory();
        await File.WriteAllLinesAsync(
            Path.Combine(folder.Path, "orders.jsonl"), Enumerable.Range(0, 1000).Select(index => $$"""{"value":"{{index}}"}"""), TestContext.Current.CancellationToken);
        await using BrokerProcess broker = await BrokerProcess.StartAsync(new Dictionary<string, string> { ["init.from"] = folder.Path });
        Assert.Equal("999", (await Reference.ReadAsync(broker.Bootstrap, "orders", 1000))[^1].Text);

        broker.Kill();
        await broker.StartAsync();
        Assert.Equal((0, 1000), await RestartAsync());

        using (IAdminClient admin = Reference.Admin(broker.Bootstrap))
        {
            await admin.DeleteTopicsAsync(["orders"]);
        }

        Assert.Equal((0, 1000), await RestartAsync());

        using (IAdminClient admin = Reference.Admin(broker.Bootstrap))
        {
            await admin.DeleteRecordsAsync([new TopicPartitionOffset("orders", 0, Offset.End)]);
        }

        Assert.Equal((1000, 1000), await RestartAsync());

        async Task<(long Start, long End)> RestartAsync()
        {
            Assert.Equal(0, await broker.StopAsync());
            await broker.StartAsync();
            return (
                (await Reference.OffsetsAsync(broker.Bootstrap, "orders", 1, OffsetSpec.Earliest()))[0],
                (await Reference.OffsetsAsync(broker.Bootstrap, "orders", 1, OffsetSpec.Latest()))[0]);
        }
    }
}
