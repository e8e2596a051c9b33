using Compat.Brokers.Hosting;
using Compat.Brokers.Tests.Quorum;
using Compat.Brokers.Tests.Transport;
using Compat.Replication.Partitions;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Replicas;

/// <summary>The default of min.insync.replicas for a topic of three replicas, as brokers apply and show it.</summary>
public sealed class TwoCopiesTests : IAsyncDisposable
{
    private const string Topic = "orders";
    private const string Name = "min.insync.replicas";
    private const sbyte StaticBrokerSource = 4;
    private const sbyte DefaultSource = 5;

    private readonly QuorumCluster _cluster = new(voters: 3);

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Replicas_obey_it_and_nobody_sees_it_as_the_topics_own()
    {
        CreateTopicsResponse.CreatableTopicConfigs created = await CreateAsync();
        using SocketClient client = await _cluster.ConnectAsync(1);
        var request = new DescribeConfigsRequest { Resources = [new() { ResourceType = 2, ResourceName = Topic, ConfigurationKeys = [Name] }] };

        var described = (await client.AskAsync<DescribeConfigsRequest, DescribeConfigsResponse>(request, 4)).Results[0].Configs[0];

        ConsoleHost console = _cluster.Running[1].Parts.Console;
        DescribedSetting shown = console.DescribeTopicSettings(Topic).Single(setting => setting.Entry.Name == Name);
        Assert.Equal(("2", StaticBrokerSource), (created.Value, created.ConfigSource));
        Assert.Equal(("2", StaticBrokerSource), (described.Value, described.ConfigSource));
        Assert.Equal(("2", DefaultSource, "2"), (shown.Entry.Value, shown.Entry.ConfigSource, shown.Inherited));
        Assert.Equal(2, console.LogConfigOf(Topic).MinInsyncReplicas);
    }

    [Fact]
    public async Task A_startup_value_of_a_broker_that_is_no_controller_ends_it_until_that_value_is_removed()
    {
        string[] broker = ["process.roles=broker", "listeners=PLAINTEXT://localhost:0", "controller.listener.names=CONTROLLER"];
        await CreateAsync();

        _cluster.Add(4, [.. broker, $"{Name}=1"]);
        await _cluster.StartAsync(4);
        await AllReplicasNeedAsync(1);

        await _cluster.StopAsync(4);
        _cluster.Add(4, broker);
        await _cluster.StartAsync(4);
        await AllReplicasNeedAsync(2);
    }

    private async Task<CreateTopicsResponse.CreatableTopicConfigs> CreateAsync()
    {
        await _cluster.StartAllAsync();
        using SocketClient client = await _cluster.ConnectAsync(1);
        var request = new CreateTopicsRequest { Topics = [new() { Name = Topic, NumPartitions = 1, ReplicationFactor = 3 }] };
        CreateTopicsResponse response = await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(request, 7);
        await AllReplicasNeedAsync(2);
        return response.Topics[0].Configs!.Single(config => config.Name == Name);
    }

    private Task AllReplicasNeedAsync(int minimum) => Eventually.True(() => Enumerable.Range(1, 3).All(id =>
        _cluster.Running[id].Parts.Partitions.TryGet(Topic, 0, out Partition? replica) && replica.Log.Config.MinInsyncReplicas == minimum));
}
