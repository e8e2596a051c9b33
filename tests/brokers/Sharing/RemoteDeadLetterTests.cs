using Compat.Brokers.Hosting;
using Compat.Brokers.Tests.Quorum;
using Compat.Brokers.Tests.Transport;
using Compat.Coordination.Shares;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Sharing;

/// <summary>Dead-letter topics that another broker leads. Each topic belongs to the group of the same name.</summary>
public sealed class RemoteDeadLetterTests
{
    private const int Writer = 1;
    private const int Leader = 2;
    private const int TimeoutMs = 60_000;
    private const string Accepting = "dlq.accepting";
    private const string Refusing = "dlq.refusing";

    [Fact]
    public async Task A_dead_letter_counts_as_written_only_if_its_leader_has_stored_it()
    {
        await using QuorumCluster cluster = new(1, "controlled.shutdown.enable=false", $"broker.session.timeout.ms={TimeoutMs}");
        cluster.Add(Leader, "process.roles=broker", "listeners=PLAINTEXT://localhost:0", "controlled.shutdown.enable=false");
        await cluster.StartAllAsync();
        BrokerParts writer = cluster.Running[Writer].Parts;
        await Eventually.True(() => writer.Image.Cluster.IsActive(Leader));
        await CreateAsync(cluster, Refusing, maxMessageBytes: 100);
        await CreateAsync(cluster, Accepting, maxMessageBytes: 1000);
        await Eventually.True(() => writer.Image.Topics.TryGet(Accepting, out _));

        await Eventually.True(() => TryWriteAsync(writer, Accepting));
        Assert.Contains(cluster.Running[Leader].Parts.Partitions.All, partition => partition.TopicPartition.Topic == Accepting && partition.Log.LogEndOffset > 0);
        Assert.False(await TryWriteAsync(writer, Refusing));

        await cluster.StopAsync(Leader);
        Assert.False(await TryWriteAsync(writer, Accepting));
    }

    // A letter without a copy does not read its source, so any topic will do.
    private static Task<bool> TryWriteAsync(BrokerParts broker, string group)
    {
        var source = new SharePartitionId(group, broker.Image.Topics.ByName.GetValueOrDefault(Refusing)!.Id, 0);
        return broker.Sharing.DeadLetters.TryWriteAsync(source, offset: 0, deliveryCount: 1, isRejected: true, CancellationToken.None);
    }

    // The group is configured first, so a broker that knows the topic also knows the setting.
    private static async Task CreateAsync(QuorumCluster cluster, string name, int maxMessageBytes)
    {
        using SocketClient client = await cluster.ConnectAsync(Writer);
        var configure = new IncrementalAlterConfigsRequest
        {
            Resources = [new() { ResourceType = (sbyte)ConfigResourceType.Group, ResourceName = name, Configs = [new() { Name = "errors.deadletterqueue.topic.name", Value = name }] }],
        };
        IncrementalAlterConfigsResponse configured = await client.AskAsync<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(configure, 1);
        Assert.Equal(ErrorCode.None, configured.Responses[0].ErrorCode);

        var topic = new CreateTopicsRequest.CreatableTopic
        {
            Name = name,
            NumPartitions = -1,
            ReplicationFactor = -1,
            Assignments = [new() { BrokerIds = [Leader] }],
            Configs = [new() { Name = "errors.deadletterqueue.group.enable", Value = "true" }, new() { Name = "max.message.bytes", Value = $"{maxMessageBytes}" }],
        };
        CreateTopicsResponse created = await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(new() { Topics = [topic], TimeoutMs = TimeoutMs }, 7);
        Assert.Equal(ErrorCode.None, created.Topics[0].ErrorCode);
    }
}
