using Compat.Brokers.Hosting;
using Compat.Platform.Files;
using Compat.Platform.Processes;
using Compat.Replication.Metadata;
using Compat.Seeding.Start;

namespace Compat.Images.Tests.Dialects;

/// <summary>Whole brokers with the settings of a dialect.</summary>
public class ClusterTests
{
    [Fact]
    public async Task Declared_topics_are_created_once_and_get_their_replicas_when_a_seeded_cluster_has_enough_brokers()
    {
        using var ports = new HeldPorts(4);
        using var stopping = new CancellationTokenSource();
        var logger = new ListLogger();
        await using Broker first = await StartAsync("one:2:1,two:3:2,bad:1:1:none", $"--kafka-addr 127.0.0.1:{ports[0]} --rpc-addr 127.0.0.1:{ports[1]}");
        Assert.Equal(2, PartitionsOf(first, "one"));
        Assert.Single(logger.Lines, line => line.Contains("two gets 1 replica instead of 2", StringComparison.Ordinal));
        Assert.Equal((3, 0), (PartitionsOf(first, "two"), PartitionsOf(first, "bad")));

        await using Broker second = await StartAsync("one:9:1", $"--kafka-addr 127.0.0.1:{ports[2]} --rpc-addr 127.0.0.1:{ports[3]} --seeds 127.0.0.1:{ports[1]}");
        await Eventually.True(() => second.Parts.Image.Topics.ByName.GetValueOrDefault("two")!.Partitions.All(partition => partition.Isr.Length == 2));
        Assert.Equal(2, PartitionsOf(second, "one"));
        await stopping.CancelAsync();
        await Task.WhenAll(first.EndAsync(isWholeCluster: true).AsTask(), second.EndAsync(isWholeCluster: true).AsTask());

        async Task<Broker> StartAsync(string topics, string flags)
        {
            var service = new Service($"KAFKA_CREATE_TOPICS={topics}") { Command = ["redpanda start", flags] };
            var broker = new Broker(OptionsOf(service, new MemoryStorage(TimeProvider.System), logger));
            await broker.StartAsync(stopping.Token).WaitAsync(Eventually.Patience, stopping.Token);
            var plan = new SeedPlan([broker.Config], [], service.Image.Topics);
            plan.Check(SteadyClock.Shared, logger, stopping.Token);
            await plan.ApplyAsync([broker], stopping.Token);
            return broker;
        }
    }

    [Fact]
    public async Task The_cluster_id_of_a_variable_is_for_new_data_only()
    {
        var storage = new MemoryStorage(TimeProvider.System);
        foreach (string id in (string[])["first", "second"])
        {
            await using var broker = new Broker(OptionsOf(new Service($"KAFKA_KRAFT_CLUSTER_ID={id}", "KAFKA_CFG_LISTENERS=PLAINTEXT://127.0.0.1:0"), storage, new ListLogger()));
            await broker.StartAsync(TestContext.Current.CancellationToken);
            Assert.Equal("first", broker.ClusterId);
        }
    }

    private static BrokerOptions OptionsOf(Service service, MemoryStorage storage, ListLogger logger) => new()
    {
        Config = service.Config,
        NewClusterId = service.Image.NewClusterId,
        Storage = storage,
        Time = SteadyClock.Shared,
        CreateRandom = HostMachine.CreateRandom,
        Loggers = logger,
    };

    private static int PartitionsOf(Broker broker, string name) => broker.Parts.Image.Topics.TryGet(name, out TopicImage? topic) ? topic.Partitions.Length : 0;
}
