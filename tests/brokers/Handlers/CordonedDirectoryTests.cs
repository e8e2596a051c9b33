using Compat.Brokers.Tests.Configuration;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Text.Settings;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Handlers;

/// <summary>cordoned.log.dirs (KIP-1066).</summary>
public sealed class CordonedDirectoryTests
{
    private const string Setting = "cordoned.log.dirs";
    private const sbyte BrokerResource = 4;

    [Fact]
    public async Task A_cordoned_directory_gets_no_replicas()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync("log.dirs=/one,/two", $"{Setting}=/one/");
        using TestClient client = await broker.ConnectAsync();

        DescribeLogDirsResponse described = await client.AskAsync<DescribeLogDirsRequest, DescribeLogDirsResponse>(new() { Topics = null }, 5);
        AlterReplicaLogDirsResponse moved = await client.AskAsync<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse>(
            new() { Dirs = [new() { Path = Path.GetFullPath("/one"), Topics = [new() { Name = MemoryBroker.Topic, Partitions = [0] }] }] }, 2);

        Assert.Equal([(true, 0), (false, 2)], described.Results.Select(each => (each.IsCordoned, each.Topics.Sum(topic => topic.Partitions.Count))));
        Assert.Equal(ErrorCode.InvalidReplicaAssignment, moved.Results[0].Partitions[0].ErrorCode);
    }

    [Theory]
    [InlineData(false, "*")]
    [InlineData(true, "/one,/two")]
    public async Task A_broker_with_only_cordoned_directories_gets_no_topics_until_one_is_opened(bool isUpgraded, string all)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync("log.dirs=/one,/two");
        if (isUpgraded)
        {
            await broker.UpgradeAsync();
        }

        using TestClient client = await broker.ConnectAsync();

        Assert.Equal(ErrorCode.None, await SetAsync(client, broker, all));
        await Eventually.True(async () => await TryCreateAsync(client) == ErrorCode.InvalidReplicationFactor);

        Assert.Equal(ErrorCode.None, await SetAsync(client, broker, "/two"));
        await Eventually.True(async () => await TryCreateAsync(client) == ErrorCode.None);
    }

    [Theory]
    [InlineData("/three")]
    [InlineData("/one,*")]
    public async Task An_entry_that_is_no_log_directory_is_refused(string value)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync("log.dirs=/one,/two");
        using TestClient client = await broker.ConnectAsync();

        AlterConfigsResponse replaced = await client.AskAsync<AlterConfigsRequest, AlterConfigsResponse>(
            new() { Resources = [new() { ResourceType = BrokerResource, ResourceName = $"{broker.Parts.NodeId}", Configs = [new() { Name = Setting, Value = value }] }] }, 2);

        Assert.Equal(ErrorCode.InvalidRequest, replaced.Responses[0].ErrorCode);
        Assert.Equal(ErrorCode.InvalidRequest, await SetAsync(client, broker, value));
        Assert.Contains(Setting, Assert.Throws<ConfigException>(() => TestConfig.Load("log.dirs=/one,/two", $"{Setting}={value}")).Message, StringComparison.Ordinal);
    }

    private static async Task<ErrorCode> SetAsync(TestClient client, MemoryBroker broker, string value) =>
        (await client.AskAsync<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(
            new() { Resources = [new() { ResourceType = BrokerResource, ResourceName = $"{broker.Parts.NodeId}", Configs = [new() { Name = Setting, Value = value }] }] }, 1))
        .Responses[0].ErrorCode;

    private static async Task<ErrorCode> TryCreateAsync(TestClient client) =>
        (await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(
            new() { ValidateOnly = true, Topics = [new() { Name = "new", NumPartitions = 1, ReplicationFactor = 1 }] }, 7)).Topics[0].ErrorCode;
}
