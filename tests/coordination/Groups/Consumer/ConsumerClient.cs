using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups.Consumer;

/// <summary>A consumer with group.protocol=consumer: it says what Java's says, and remembers what it was told.</summary>
internal sealed class ConsumerClient(ShardDriver shard, string name, string group = "g")
{
    public const int RebalanceTimeoutMs = 10_000;

    public string MemberId { get; set; } = name;

    public int Epoch { get; set; }

    public string? InstanceId { get; init; }

    public string? RackId { get; init; }

    public string? Assignor { get; set; }

    public List<string>? Topics { get; set; } = ["t"];

    public string? Pattern { get; set; }

    /// <summary>Which topics it may see; null for all.</summary>
    public TopicVisibility? Sight { get; set; }

    /// <summary>What it was told to have, as "topic-partition".</summary>
    public string[] Assigned { get; private set; } = [];

    public ConsumerGroupHeartbeatResponse Last { get; private set; } = new();

    /// <summary>Joins, or joins again after it was fenced: with nothing, and saying everything.</summary>
    public ConsumerClient Join()
    {
        Epoch = 0;
        Assigned = [];
        return Full();
    }

    /// <summary>A heartbeat that says everything, as after a lost answer.</summary>
    public ConsumerClient Full(params string[] owned) => Send(new ConsumerGroupHeartbeatRequest
    {
        RackId = RackId,
        RebalanceTimeoutMs = RebalanceTimeoutMs,
        SubscribedTopicNames = Topics,
        SubscribedTopicRegex = Pattern,
        ServerAssignor = Assignor,
        TopicPartitions = Partitions(owned),
    });

    /// <summary>A heartbeat that says nothing new.</summary>
    public ConsumerClient Beat() => Send(new ConsumerGroupHeartbeatRequest { RebalanceTimeoutMs = -1 });

    /// <summary>Says that it has what it was told to have.</summary>
    public ConsumerClient Confirm() => Report(Assigned);

    /// <summary>Says what it has.</summary>
    public ConsumerClient Report(params string[] owned) =>
        Send(new ConsumerGroupHeartbeatRequest { RebalanceTimeoutMs = -1, TopicPartitions = Partitions(owned) });

    public ErrorCode Leave(int epoch = -1)
    {
        ConsumerGroupHeartbeatResponse answer = Ask(new ConsumerGroupHeartbeatRequest { MemberEpoch = epoch, RebalanceTimeoutMs = -1 });
        return answer.ErrorCode;
    }

    public ConsumerClient Expect(ErrorCode error)
    {
        Assert.Equal(error, Last.ErrorCode);
        return this;
    }

    public ErrorCode Commit(int epoch, params int[] partitions) => CommitIn(10, epoch, partitions)[0];

    public ErrorCode[] CommitIn(short version, int epoch, params int[] partitions) => CommitBy(GroupShard.CommitDecision, version, epoch, partitions);

    public ErrorCode CommitInTransaction(short version, int epoch, int partition) =>
        CommitBy(GroupShard.CommitInTransactionDecision, version, epoch, [partition])[0];

    public OffsetFetchResponse.OffsetFetchResponseGroup Fetch(int epoch, string? memberId) => shard.Decide(GroupShard.FetchDecision, new GroupShard.OffsetFetchCall(
        new OffsetFetchRequest.OffsetFetchRequestGroup
        {
            GroupId = group,
            MemberId = memberId,
            MemberEpoch = epoch,
            Topics = [new OffsetFetchRequest.OffsetFetchRequestTopics { Name = "t", PartitionIndexes = [0] }],
        },
        RequireStable: false));

    private static List<ConsumerGroupHeartbeatRequest.TopicPartitionsData> Partitions(IEnumerable<string> owned) =>
    [
        .. owned.Select(ConsumerScenario.Parse).GroupBy(partition => partition.Topic, partition => partition.Partition).Select(topic =>
            new ConsumerGroupHeartbeatRequest.TopicPartitionsData { TopicId = ConsumerScenario.IdOf(topic.Key), Partitions = [.. topic] }),
    ];

    private ErrorCode[] CommitBy(Decision<GroupShard, GroupCall<OffsetCommitRequest>, OffsetCommitResponse> decision, short version, int epoch, int[] partitions) =>
    [
        .. shard.Decide(decision, new GroupCall<OffsetCommitRequest>(
            new OffsetCommitRequest
            {
                GroupId = group,
                MemberId = MemberId,
                GroupInstanceId = InstanceId,
                GenerationIdOrMemberEpoch = epoch,
                Topics =
                [
                    new OffsetCommitRequest.OffsetCommitRequestTopic
                    {
                        Name = "t",
                        TopicId = ConsumerScenario.IdOf("t"),
                        Partitions = [.. partitions.Select(partition => new OffsetCommitRequest.OffsetCommitRequestPartition { PartitionIndex = partition, CommittedOffset = 7 })],
                    },
                ],
            },
            new GroupRequestContext(version, "raw", "/127.0.0.1"))).Topics[0].Partitions.Select(partition => partition.ErrorCode),
    ];

    private ConsumerClient Send(ConsumerGroupHeartbeatRequest request)
    {
        request.MemberEpoch = Epoch;
        Last = Ask(request);
        if (Last.ErrorCode == ErrorCode.None)
        {
            MemberId = Last.MemberId!;
            Epoch = Last.MemberEpoch;
            if (Last.Assignment is { } assignment)
            {
                Assigned =
                [
                    .. assignment.TopicPartitions
                        .SelectMany(topic => topic.Partitions.Select(partition => $"{ConsumerScenario.NameOf(topic.TopicId)}-{partition}"))
                        .Order(StringComparer.Ordinal),
                ];
            }
        }

        return this;
    }

    private ConsumerGroupHeartbeatResponse Ask(ConsumerGroupHeartbeatRequest request)
    {
        request.GroupId = group;
        request.MemberId = MemberId;
        request.InstanceId = InstanceId;
        var context = new GroupRequestContext(1, "raw", "/127.0.0.1") { Sight = Sight, AllowsShortInterval = true };
        return shard.Decide(GroupShard.ConsumerHeartbeatDecision, new GroupCall<ConsumerGroupHeartbeatRequest>(request, context));
    }
}
