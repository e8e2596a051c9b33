using System.Net.Sockets;
using Compat.Load.Growth;
using Compat.Wire;
using Compat.Wire.Messages;
using Topic = Compat.Wire.Messages.MetadataResponse.MetadataResponseTopic;

namespace Compat.Load.Ageing;

/// <summary>
/// The work of one broker. Five groups and a queue stay for the whole run. Each cycle uses them, and also has its own connection, topic,
/// transactional id and group of each type.
/// </summary>
internal sealed class AgeingWork(string address, Topic orders, Topic jobs, CancellationToken stop)
{
    private const int Partitions = 12;
    private const int CommitsPerGroup = 20;
    private const int TransactionsPerCycle = 40;
    private const int JobsPerQueue = 50;
    private const int TransactionTimeoutMs = 60_000;
    private const sbyte GroupKeyType = 0;
    private const sbyte TransactionKeyType = 1;
    private const string Workers = "workers";

    // In the newest versions, each transaction would change the producer's epoch.
    private const short TransactionVersion = 2;

    private static readonly string[] Services = ["billing", "mail", "search", "shipping", "stock"];

    private int _cycle;

    public static async Task<AgeingWork> CreateAsync(string address, CancellationToken stop)
    {
        using var client = new RoutingClient(address, stop);
        foreach (var type in new[] { GroupKeyType, TransactionKeyType })
        {
            var find = new FindCoordinatorRequest { Key = Workers, KeyType = type };
            await client.RepeatAsync(find, response => response.ErrorCode, version: 2);
        }

        return new AgeingWork(address, await CreateTopicAsync(client, "orders", Partitions), await CreateTopicAsync(client, "jobs", 1), stop);
    }

    public async Task RunAsync(int cycles)
    {
        for (var done = 0; done < cycles; done++)
        {
            _cycle++;
            using var client = new RoutingClient(address, stop);
            foreach (var group in Services)
            {
                await CommitAsync(client, group, orders, CommitsPerGroup);
            }

            await TransactAsync(client, $"producer-{_cycle:D8}");
            await new QueueWorker(client, Workers, jobs).RunAsync(JobsPerQueue);
            await ChurnAsync(client, $"test-{_cycle:D8}");
        }
    }

    /// <summary>Waits until a starting broker has loaded its state, and checks the offsets.</summary>
    public async Task VerifyAsync()
    {
        using var client = new RoutingClient(address, stop);
        await client.RetryAsync("the restart", async () =>
        {
            try
            {
                return (await client.SendAsync(new ListGroupsRequest())).ErrorCode;
            }
            catch (SocketException)
            {
                return ErrorCode.NetworkException;
            }
        });
        foreach (var group in Services)
        {
            var fetched = await client.RepeatAsync(new OffsetFetchRequest { GroupId = group, Topics = null }, response => response.ErrorCode, version: 5);
            if (fetched.Topics.SelectMany(topic => topic.Partitions).Count(partition => partition.Metadata == $"{_cycle}") != Partitions)
            {
                throw new IOException($"the group {group} lacks its last commit after a restart");
            }
        }

        await client.RepeatAsync(new ListTransactionsRequest(), response => response.ErrorCode);
        await new QueueWorker(client, Workers, jobs).VerifyAsync((long)_cycle * JobsPerQueue);
    }

    private static async Task<Topic> CreateTopicAsync(RoutingClient client, string name, int partitions)
    {
        var request = new CreateTopicsRequest
        {
            TimeoutMs = RoutingClient.TimeoutMs,
            Topics = [new() { Name = name, NumPartitions = partitions, ReplicationFactor = 1 }],
        };
        await client.RepeatAsync(request, response => response.Topics[0].ErrorCode);
        return (await client.WaitForTopicAsync(name)).Topic;
    }

    private static async Task JoinAndLeaveConsumerGroupAsync(RoutingClient client, string group, string topic)
    {
        var member = Guid.NewGuid().ToString();
        var join = new ConsumerGroupHeartbeatRequest
        {
            GroupId = group,
            MemberId = member,
            RebalanceTimeoutMs = RoutingClient.TimeoutMs,
            SubscribedTopicNames = [topic],
            TopicPartitions = [],
        };
        await client.RepeatAsync(join, response => response.ErrorCode);
        await client.RepeatAsync(new ConsumerGroupHeartbeatRequest { GroupId = group, MemberId = member, MemberEpoch = -1 }, response => response.ErrorCode);
    }

    private static async Task JoinAndLeaveStreamsGroupAsync(RoutingClient client, string group, string topic)
    {
        var member = Guid.NewGuid().ToString();
        var join = new StreamsGroupHeartbeatRequest
        {
            GroupId = group,
            MemberId = member,
            ProcessId = member,
            RebalanceTimeoutMs = RoutingClient.TimeoutMs,
            Topology = new() { Subtopologies = [new() { SubtopologyId = "0", SourceTopics = [topic] }] },
            ActiveTasks = [],
            StandbyTasks = [],
            WarmupTasks = [],
        };
        await client.RepeatAsync(join, response => response.ErrorCode);
        await client.RepeatAsync(new StreamsGroupHeartbeatRequest { GroupId = group, MemberId = member, MemberEpoch = -1 }, response => response.ErrorCode);
    }

    private async Task ChurnAsync(RoutingClient client, string name)
    {
        var topic = await CreateTopicAsync(client, name, 1);
        await GrowthOperation.JoinAndLeaveAsync(client, $"{name}-classic", address);
        await JoinAndLeaveConsumerGroupAsync(client, $"{name}-consumer", name);
        await JoinAndLeaveStreamsGroupAsync(client, $"{name}-streams", name);
        await new QueueWorker(client, $"{name}-share", topic).RunAsync(JobsPerQueue);
        string[] committing = [$"{name}-classic", $"{name}-consumer", $"{name}-streams"];
        foreach (var group in committing)
        {
            await CommitAsync(client, group, topic, times: 1);
        }

        foreach (var group in committing.Append($"{name}-share"))
        {
            await client.RepeatAsync(new DeleteGroupsRequest { GroupsNames = [group] }, response => response.Results[0].ErrorCode);
        }

        var deletion = new DeleteTopicsRequest { TimeoutMs = RoutingClient.TimeoutMs, TopicNames = [name] };
        await client.RepeatAsync(deletion, response => response.Responses[0].ErrorCode, version: 4);
    }

    private async Task CommitAsync(RoutingClient client, string group, Topic topic, int times)
    {
        var request = new OffsetCommitRequest { GroupId = group, Topics = [new() { Name = topic.Name!, TopicId = topic.TopicId }] };
        foreach (var partition in topic.Partitions)
        {
            request.Topics[0].Partitions.Add(new() { PartitionIndex = partition.PartitionIndex, CommittedMetadata = $"{_cycle}" });
        }

        for (var done = 0; done < times; done++)
        {
            await client.RepeatAsync(request, response => response.Topics[0].Partitions[0].ErrorCode);
        }
    }

    // Every second transaction aborts, including the last one, so that a restart shows if compaction has kept the wrong offset.
    private async Task TransactAsync(RoutingClient client, string id)
    {
        var start = new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = TransactionTimeoutMs };
        var producer = await client.RepeatAsync(start, response => response.ErrorCode);
        var (producerId, epoch) = (producer.ProducerId, producer.ProducerEpoch);
        for (var done = 0; done < TransactionsPerCycle; done++)
        {
            var commits = done % 2 == 0;
            var add = new AddOffsetsToTxnRequest { TransactionalId = id, ProducerId = producerId, ProducerEpoch = epoch, GroupId = Services[0] };
            var offset = new TxnOffsetCommitRequest
            {
                TransactionalId = id,
                ProducerId = producerId,
                ProducerEpoch = epoch,
                GroupId = Services[0],
                Topics = [new() { Name = orders.Name!, Partitions = [new() { CommittedMetadata = commits ? $"{_cycle}" : "aborted" }] }],
            };
            var end = new EndTxnRequest { TransactionalId = id, ProducerId = producerId, ProducerEpoch = epoch, Committed = commits };
            await client.RepeatAsync(add, response => response.ErrorCode, TransactionVersion);
            await client.RepeatAsync(offset, response => response.Topics[0].Partitions[0].ErrorCode, TransactionVersion);
            await client.RepeatAsync(end, response => response.ErrorCode, TransactionVersion);
        }
    }
}
