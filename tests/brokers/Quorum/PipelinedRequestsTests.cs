using Compat.Brokers.Tests.Transport;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Quorum;

/// <summary>With one broker.</summary>
public sealed class PipelinedRequestsOfOneBrokerTests() : PipelinedRequests(nodes: 1);

/// <summary>With three, and what only several have.</summary>
[Trait("Needs", "Time")]
public sealed class PipelinedRequestsTests() : PipelinedRequests(nodes: 3)
{
    [Fact]
    public Task Leaders_and_replicas() => OnEachAsync(async (node, client) =>
    {
        string topic = NewTopic();
        await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(Create(topic, node), 7);

        // A replica on a broker that does not exist would never end; one that is taken away ends the move at once.
        int kept = (node % 3) + 1;
        var move = new AlterPartitionReassignmentsRequest
        {
            Topics = [new() { Name = topic, Partitions = [new() { Replicas = [kept, node] }] }],
            TimeoutMs = TimeoutMs,
        };
        MetadataResponse moved = await AskTogetherAsync(client, move, 0, Describe(topic), 12);
        Assert.Equal([kept, node], moved.Topics[0].Partitions[0].ReplicaNodes);

        var election = new ElectLeadersRequest { TopicPartitions = [new() { Topic = topic, Partitions = [0] }], TimeoutMs = TimeoutMs };
        MetadataResponse elected = await AskTogetherAsync(client, election, 2, Describe(topic), 12);
        Assert.Equal(kept, elected.Topics[0].Partitions[0].LeaderId);
    });

    [Fact]
    public async Task Reassignments()
    {
        int controller = await Cluster.LeaderAsync();
        int other = (controller % 3) + 1;
        int away = (other % 3) + 1;
        await Cluster.StopAsync(away);
        await OnEachAsync(async (node, client) =>
        {
            // A replica that is away stays on its way.
            string topic = NewTopic();
            var create = new CreateTopicsRequest
            {
                Topics = [new() { Name = topic, NumPartitions = -1, ReplicationFactor = -1, Assignments = [new() { BrokerIds = [node] }] }],
                TimeoutMs = TimeoutMs,
            };
            await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(create, 7);
            Assert.Equal([away], (await MoveAsync(client, topic, [node, away])).Single().AddingReplicas);
            Assert.Empty(await MoveAsync(client, topic, null));
        });
    }

    /// <summary>What is on its way of a topic, asked together with the change.</summary>
    private static async Task<IEnumerable<ListPartitionReassignmentsResponse.OngoingPartitionReassignment>> MoveAsync(
        SocketClient client, string topic, IReadOnlyList<int>? replicas)
    {
        var move = new AlterPartitionReassignmentsRequest
        {
            Topics = [new() { Name = topic, Partitions = [new() { Replicas = replicas is null ? null : [.. replicas] }] }],
            TimeoutMs = TimeoutMs,
        };
        var list = new ListPartitionReassignmentsRequest { Topics = [new() { Name = topic, PartitionIndexes = [0] }], TimeoutMs = TimeoutMs };
        return (await AskTogetherAsync(client, move, 0, list, 0)).Topics.SelectMany(listed => listed.Partitions);
    }
}
