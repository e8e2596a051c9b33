using Compat.Brokers.Tests.Transport;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Quorum;

public class OnDemandReplicasTests
{
    [Theory]
    [InlineData(3)]
    [InlineData(1, "default.replication.factor=1")]
    public async Task Three_nodes_replicate_new_topics_unless_the_factor_is_set(int replicas, params string[] settings)
    {
        await using var cluster = new QuorumCluster(voters: 3, settings);
        await cluster.StartAllAsync();
        await Eventually.True(() => cluster.Running[1].Parts.Image.Cluster.Brokers.Count == 3);
        using SocketClient client = await cluster.ConnectAsync(1);

        await client.AskAsync<MetadataRequest, MetadataResponse>(new() { Topics = [new() { Name = "orders" }], AllowAutoTopicCreation = true }, 12);
        await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(
            new() { TimeoutMs = 30_000, Topics = [new() { Name = "payments", NumPartitions = -1, ReplicationFactor = -1 }] }, 7);

        foreach (string topic in (string[])["orders", "payments"])
        {
            await Eventually.True(() => cluster.Running[1].Parts.Image.Topics.TryGet(topic, out _));
            Assert.Equal(replicas, cluster.Running[1].Parts.Image.Topics.Partition(new TopicPartition(topic, 0))!.Replicas.Length);
        }

        Assert.Equal(replicas, cluster.Running[1].Config.Topics.DefaultReplicationFactor);
    }
}
