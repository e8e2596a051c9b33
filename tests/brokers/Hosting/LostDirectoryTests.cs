using Compat.Brokers.Health;
using Compat.Brokers.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Platform.Files;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Hosting;

/// <summary>Brokers whose data directories are not what they left.</summary>
public class LostDirectoryTests
{
    private readonly MemoryStorage _storage = new(TimeProvider.System);

    [Theory]
    [InlineData("/data/meta.properties", "log.dirs=/data")]
    [InlineData("/data/meta.properties", "log.dirs=/data,/more")]
    [InlineData("/more/meta.properties", "log.dirs=/data,/more")]
    [InlineData("/metadata/meta.properties", "metadata.log.dir=/metadata")]
    public async Task A_broker_whose_meta_properties_were_deleted_starts_with_all_its_partitions(string file, string directories)
    {
        await using (BrokerFixture before = await StartAsync(directories))
        {
            await CreateTopicAsync(before, "t", 4);
        }

        Assert.True(_storage.DeleteFile(file));
        await using BrokerFixture fixture = await StartAsync(directories);

        int[] found = await UntilLeadersAsync(fixture, "t", leaders => leaders.All(leader => leader == 1));
        Assert.Equal(4, found.Length);
        Assert.Contains(fixture.Loggers.Lines, line => Paths.AsUnix(line.Text).StartsWith($"{file} was missing beside existing logs", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Partitions_of_a_disk_that_is_not_mounted_have_no_leader_until_it_is_back()
    {
        await using (BrokerFixture before = await StartAsync("log.dirs=/data,/more"))
        {
            await CreateTopicAsync(before, "t", 4);
        }

        _storage.Rename("/more", "/unmounted");
        await using (BrokerFixture without = await StartAsync("log.dirs=/data,/more"))
        {
            int[] left = await UntilLeadersAsync(without, "t", leaders => leaders.Contains(1));
            Assert.Equal([-1, -1, 1, 1], left.Order());
            Assert.DoesNotContain(_storage.List("/more"), entry => entry.IsDirectory);
            Assert.Contains(without.Loggers.Lines, line => Paths.AsUnix(line.Text).Contains("/more is empty", StringComparison.Ordinal));
            using var status = new StringWriter();
            Assert.False(await HealthCommand.RunAsync(without.Broker.Listeners, status, SteadyClock.Shared));
            Assert.Contains("is offline", status.ToString(), StringComparison.Ordinal);
        }

        _storage.DeleteDirectory("/more");
        _storage.Rename("/unmounted", "/more");
        await using BrokerFixture again = await StartAsync("log.dirs=/data,/more");
        int[] back = await UntilLeadersAsync(again, "t", leaders => leaders.All(leader => leader == 1));
        Assert.Equal(4, back.Length);
    }

    [Fact]
    public async Task A_node_alone_does_not_begin_a_new_cluster_among_the_logs_of_the_old_one()
    {
        await using (BrokerFixture before = await StartAsync("log.dirs=/data"))
        {
            await CreateTopicAsync(before, "t", 1);
        }

        _storage.DeleteDirectory("/data/__cluster_metadata-0");
        BrokerStartException refusal = await Assert.ThrowsAsync<BrokerStartException>(() => StartAsync("log.dirs=/data"));
        Assert.StartsWith("There is no metadata log (__cluster_metadata-0) in /data", Paths.AsUnix(refusal.Message), StringComparison.Ordinal);

        _storage.DeleteDirectory("/data");
        await using BrokerFixture anew = await StartAsync("log.dirs=/data");
        await CreateTopicAsync(anew, "t", 1);
    }

    [Theory]
    [InlineData("log.dirs=/data")]
    [InlineData("metadata.log.dir=/metadata")]
    public async Task A_broker_whose_metadata_directory_is_removed_ends_and_names_it(string directories)
    {
        await using BrokerFixture fixture = await StartAsync(directories);
        string removed = directories.Split('=')[1];

        _storage.DeleteDirectory(removed);

        Exception reason = await fixture.Broker.Fatal.WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);
        Assert.Contains($"{removed}", Paths.AsUnix(reason.Message), StringComparison.Ordinal);
    }

    private Task<BrokerFixture> StartAsync(string directories) => BrokerFixture.StartAsync(
        BrokerFixture.Options(_storage, new LevelLoggers(), directories) with { CreateRandom = () => new Random() });

    private static async Task CreateTopicAsync(BrokerFixture fixture, string name, int partitions)
    {
        using SocketClient client = await fixture.ConnectClientAsync();
        CreateTopicsResponse response = await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(
            new() { Topics = [new() { Name = name, NumPartitions = partitions, ReplicationFactor = 1 }], TimeoutMs = 10_000 }, 7);
        Assert.Equal(ErrorCode.None, response.Topics[0].ErrorCode);

        // The broker reports each replica's directory in the background, and a stop cancels that report.
        BrokerParts parts = fixture.Broker.Parts;
        for (int index = 0; index < partitions; index++)
        {
            var partition = new TopicPartition(name, index);
            await Eventually.True(() => parts.Image.Topics.Partition(partition) is { } registration
                && parts.Logs.DirectoryOf(partition) is { } directory
                && registration.DirectoryOf(parts.NodeId) == directory.DirectoryId);
        }
    }

    private static async Task<int[]> UntilLeadersAsync(BrokerFixture fixture, string topic, Func<int[], bool> condition)
    {
        using SocketClient client = await fixture.ConnectClientAsync();
        int[] leaders = [];
        await Eventually.True(async () =>
        {
            MetadataResponse response = await client.AskAsync<MetadataRequest, MetadataResponse>(new() { Topics = [new() { Name = topic }] }, 12);
            leaders = [.. response.Topics[0].Partitions.Select(partition => partition.LeaderId)];
            return condition(leaders);
        });
        return leaders;
    }
}
