using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Invariants.Outages;

/// <summary>The requests to coordinators that are sent around an outage: one group of each protocol, and one transactional id.</summary>
/// <param name="client">Sends them.</param>
/// <param name="topics">Has the topic that the groups read.</param>
/// <param name="others">The brokers that stay up.</param>
/// <param name="name">The transactional id, and the prefix of the groups.</param>
internal sealed class CoordinatorRequests(OutageClient client, TopicRequests topics, int[] others, string name)
{
    private const string Topic = TopicRequests.Writable;
    private const string Member = "AAAAAAAAAAAAAAAAAAAAAQ";
    private const int TimeoutMs = 10_000;
    private const int Leaving = -1;
    private const sbyte Transaction = 1;
    private const sbyte GroupResource = 32;

    // The last version in which the client names the partitions of its transaction, and in which a member joins with one request.
    private const short ExplicitVersion = 3;

    private readonly string _classic = $"{name}-classic";
    private readonly string _consumer = $"{name}-consumer";
    private readonly string _streams = $"{name}-streams";
    private readonly string _share = $"{name}-share";
    private long _committed;

    /// <summary>Uses each group and a transaction. The groups are empty afterwards.</summary>
    public async Task WriteAsync()
    {
        await client.SendAsync(client.AnyBroker, 4, new FindCoordinatorRequest { CoordinatorKeys = [_classic] });
        await UseClassicGroupAsync();
        await UseConsumerGroupAsync();
        await UseStreamsGroupAsync();
        await UseShareGroupAsync();
        await UseTransactionAsync();
        await CommitAsync();
    }

    public async Task CommitAsync() => await client.SendAsync(client.CoordinatorOf(_classic), Commit(++_committed));

    /// <summary>Has two commits refused for lack of replicas. The second makes the coordinator wait before it loads its shard again.</summary>
    public async Task CommitInVainAsync()
    {
        for (int attempt = 0; attempt < 2; attempt++)
        {
            await client.ExpectAsync(
                client.CoordinatorOf(_classic), Commit(_committed + 1), response => response.HasError(ErrorCode.CoordinatorNotAvailable), ErrorCode.CoordinatorNotAvailable);
        }
    }

    public async Task ReadAsync()
    {
        await client.ExpectAsync(
            client.CoordinatorOf(_classic),
            new OffsetFetchRequest { RequireStable = true, Groups = [new() { GroupId = _classic, Topics = null }] },
            response => response.Groups[0].Topics is [{ Partitions: [{ } partition] }] && partition.CommittedOffset == _committed);
        await client.SendAsync(client.CoordinatorOf(_classic), new DescribeGroupsRequest { Groups = [_classic] });
        await client.SendAsync(client.CoordinatorOf(_consumer), new ConsumerGroupDescribeRequest { GroupIds = [_consumer] });
        await client.SendAsync(client.CoordinatorOf(_streams), new StreamsGroupDescribeRequest { GroupIds = [_streams] });
        await client.SendAsync(client.CoordinatorOf(_share), new ShareGroupDescribeRequest { GroupIds = [_share] });
        await client.SendAsync(client.CoordinatorOf(_share), new DescribeShareGroupOffsetsRequest { Groups = [new() { GroupId = _share, Topics = null }] });
        await client.SendAsync(client.CoordinatorOf(name, Transaction), new DescribeTransactionsRequest { TransactionalIds = [name] });
        await client.ExpectAsync(client.CoordinatorOf(_classic), new ListGroupsRequest(), response => response.Groups.Exists(group => group.GroupId == _classic));
        await client.ExpectAsync(client.CoordinatorOf(name, Transaction), new ListTransactionsRequest(), response => response.TransactionStates.Count == 1);
        foreach (int broker in others)
        {
            await client.SendAsync(OutageClient.Broker(broker), new ListGroupsRequest());
            await client.SendAsync(OutageClient.Broker(broker), new ListTransactionsRequest());
        }
    }

    public async Task DeleteAsync()
    {
        await client.SendAsync(
            client.CoordinatorOf(_classic), new OffsetDeleteRequest { GroupId = _classic, Topics = [new() { Name = Topic, Partitions = [new() { PartitionIndex = 0 }] }] });
        await client.SendAsync(client.CoordinatorOf(_share), new DeleteShareGroupOffsetsRequest { GroupId = _share, Topics = [new() { TopicName = Topic }] });
        foreach (string group in new[] { _classic, _consumer, _streams, _share })
        {
            await client.SendAsync(client.CoordinatorOf(group), new DeleteGroupsRequest { GroupsNames = [group] }, ErrorCode.GroupIdNotFound);
        }
    }

    private OffsetCommitRequest Commit(long offset) => new()
    {
        GroupId = _classic,
        Topics = [new() { Name = Topic, TopicId = topics.WritableId, Partitions = [new() { PartitionIndex = 0, CommittedOffset = offset, CommittedMetadata = "" }] }],
    };

    private async Task UseClassicGroupAsync()
    {
        Func<Task<int?>> coordinator = client.CoordinatorOf(_classic);
        JoinGroupResponse joined = await client.SendAsync(coordinator, ExplicitVersion, new JoinGroupRequest
        {
            GroupId = _classic,
            SessionTimeoutMs = TimeoutMs,
            RebalanceTimeoutMs = 2_000,
            ProtocolType = "outage",
            Protocols = [new() { Name = "outage" }],
        });
        (string member, int generation) = (joined.MemberId, joined.GenerationId);
        await client.SendAsync(
            coordinator, ExplicitVersion, new SyncGroupRequest { GroupId = _classic, GenerationId = generation, MemberId = member, Assignments = [new() { MemberId = member }] });
        await client.SendAsync(coordinator, new HeartbeatRequest { GroupId = _classic, GenerationId = generation, MemberId = member });
        await client.SendAsync(coordinator, ExplicitVersion, new LeaveGroupRequest { GroupId = _classic, Members = [new() { MemberId = member }] });
    }

    private async Task UseConsumerGroupAsync()
    {
        Func<Task<int?>> coordinator = client.CoordinatorOf(_consumer);
        await client.SendAsync(coordinator, new ConsumerGroupHeartbeatRequest
        {
            GroupId = _consumer,
            MemberId = Member,
            RebalanceTimeoutMs = TimeoutMs,
            SubscribedTopicNames = [Topic],
            TopicPartitions = [],
        });
        await client.SendAsync(coordinator, new ConsumerGroupHeartbeatRequest { GroupId = _consumer, MemberId = Member, MemberEpoch = Leaving });
    }

    private async Task UseStreamsGroupAsync()
    {
        Func<Task<int?>> coordinator = client.CoordinatorOf(_streams);
        await client.SendAsync(coordinator, new StreamsGroupHeartbeatRequest
        {
            GroupId = _streams,
            MemberId = Member,
            RebalanceTimeoutMs = TimeoutMs,
            ActiveTasks = [],
            StandbyTasks = [],
            WarmupTasks = [],
            ProcessId = Member,
            ClientTags = [],
            Topology = new() { Subtopologies = [new() { SubtopologyId = "0", SourceTopics = [Topic] }] },
        });
        await client.SendAsync(coordinator, new StreamsGroupHeartbeatRequest { GroupId = _streams, MemberId = Member, MemberEpoch = Leaving });
    }

    private async Task UseShareGroupAsync()
    {
        const sbyte accept = 1;
        Func<Task<int?>> coordinator = client.CoordinatorOf(_share);
        Func<Task<int?>> leader = client.LeaderOf(Topic, 0);
        var join = new ShareGroupHeartbeatRequest { GroupId = _share, MemberId = Member, SubscribedTopicNames = [Topic] };
        await client.SendAsync(client.AnyBroker, new IncrementalAlterConfigsRequest
        {
            Resources = [new() { ResourceType = GroupResource, ResourceName = _share, Configs = [new() { Name = "share.auto.offset.reset", Value = "earliest" }] }],
        });
        await client.SendAsync(coordinator, new AlterShareGroupOffsetsRequest
        {
            GroupId = _share,
            Topics = [new() { TopicName = Topic, Partitions = [new() { PartitionIndex = 0, StartOffset = 0 }] }],
        });
        await client.SendAsync(coordinator, join);
        ShareFetchResponse fetched = await client.ExpectAsync(
            leader,
            new ShareFetchRequest
            {
                GroupId = _share,
                MemberId = Member,
                MaxWaitMs = 100,
                MinBytes = 1,
                MaxRecords = 1,
                BatchSize = 1,
                Topics = [new() { TopicId = topics.WritableId, Partitions = [new() { PartitionIndex = 0 }] }],
            },
            response => response.Responses is [{ Partitions: [{ AcquiredRecords.Count: > 0 }] }]);
        long offset = fetched.Responses[0].Partitions[0].AcquiredRecords[0].FirstOffset;
        var acknowledged = new ShareAcknowledgeRequest.AcknowledgePartition
        {
            AcknowledgementBatches = [new() { FirstOffset = offset, LastOffset = offset, AcknowledgeTypes = [accept] }],
        };
        await client.SendAsync(leader, new ShareAcknowledgeRequest
        {
            GroupId = _share,
            MemberId = Member,
            ShareSessionEpoch = Leaving,
            Topics = [new() { TopicId = topics.WritableId, Partitions = [acknowledged] }],
        });
        await client.SendAsync(coordinator, new ShareGroupHeartbeatRequest { GroupId = _share, MemberId = Member, MemberEpoch = Leaving });
    }

    private async Task UseTransactionAsync()
    {
        Func<Task<int?>> coordinator = client.CoordinatorOf(name, Transaction);
        InitProducerIdResponse producer = await client.SendAsync(coordinator, new InitProducerIdRequest { TransactionalId = name, TransactionTimeoutMs = TimeoutMs });
        (long id, short epoch) = (producer.ProducerId, producer.ProducerEpoch);
        await client.SendAsync(coordinator, ExplicitVersion, new AddPartitionsToTxnRequest
        {
            V3AndBelowTransactionalId = name,
            V3AndBelowProducerId = id,
            V3AndBelowProducerEpoch = epoch,
            V3AndBelowTopics = [new() { Name = Topic, Partitions = [1] }],
        });
        await client.SendAsync(coordinator, ExplicitVersion, new AddOffsetsToTxnRequest { TransactionalId = name, ProducerId = id, ProducerEpoch = epoch, GroupId = _classic });
        await client.SendAsync(client.CoordinatorOf(_classic), ExplicitVersion, new TxnOffsetCommitRequest
        {
            TransactionalId = name,
            GroupId = _classic,
            ProducerId = id,
            ProducerEpoch = epoch,
            Topics = [new() { Name = Topic, Partitions = [new() { PartitionIndex = 0, CommittedOffset = ++_committed, CommittedMetadata = "" }] }],
        });
        await client.SendAsync(coordinator, ExplicitVersion, new EndTxnRequest { TransactionalId = name, ProducerId = id, ProducerEpoch = epoch, Committed = true });
        await client.ExpectAsync(
            coordinator, new DescribeTransactionsRequest { TransactionalIds = [name] }, response => response.TransactionStates[0].TransactionState == "CompleteCommit");
    }
}
