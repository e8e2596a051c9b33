using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Classic;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups.Consumer;

/// <summary>An eager consumer of the classic protocol, with real assignments.</summary>
internal sealed class ClassicConsumer(ShardDriver shard, string name, string group = "g")
{
    private Reply<JoinGroupResponse>? _joining;

    public string MemberId { get; private set; } = "";

    public string? InstanceId { get; init; }

    public byte[] Subscription { get; init; } = Member.Subscription("t");

    public int Generation { get; private set; } = -1;

    public string[] Assigned { get; private set; } = [];

    public ErrorCode Error => _joining!.Response!.ErrorCode;

    public string AnsweredMemberId => _joining!.Response!.MemberId;

    /// <summary>One JoinGroup.</summary>
    public ClassicConsumer AskToJoin()
    {
        Assigned = [];
        var request = new JoinGroupRequest
        {
            GroupId = group,
            MemberId = MemberId,
            GroupInstanceId = InstanceId,
            ProtocolType = "consumer",
            SessionTimeoutMs = 10_000,
            RebalanceTimeoutMs = 60_000,
            Protocols = [new JoinGroupRequest.JoinGroupRequestProtocol { Name = "range", Metadata = Subscription }],
        };
        _joining = shard.Ask(GroupShard.JoinDecision, new GroupCall<JoinGroupRequest>(request, new GroupRequestContext(9, name, "/127.0.0.1")));
        return this;
    }

    public ClassicConsumer TakeId()
    {
        Assert.Equal(ErrorCode.MemberIdRequired, Error);
        MemberId = _joining!.Response!.MemberId;
        return this;
    }

    public ClassicConsumer Join()
    {
        AskToJoin();
        return (Error == ErrorCode.MemberIdRequired ? TakeId().AskToJoin() : this).Accept();
    }

    public ClassicConsumer Accept()
    {
        Assert.Equal(ErrorCode.None, Error);
        MemberId = _joining!.Response!.MemberId;
        Generation = _joining.Response.GenerationId;
        return this;
    }

    public ClassicConsumer Sync() => Sync([]);

    /// <summary>Divides the partitions among the members, as their leader.</summary>
    public void Lead(params (ClassicConsumer Member, string[] Partitions)[] plan) => Sync(
    [
        .. plan.Select(part => new SyncGroupRequest.SyncGroupRequestAssignment
        {
            MemberId = part.Member.MemberId,
            Assignment = ConsumerProtocol.WriteAssignment(
                1,
                [.. part.Partitions.Select(partition => partition.Split('-')).GroupBy(parts => parts[0], parts => int.Parse(parts[1]))
                    .Select(topic => new ConsumerProtocolAssignment.TopicPartition { Topic = topic.Key, Partitions = [.. topic] })]),
        }),
    ]);

    public void SyncAlone() => Lead((this, ["t-0", "t-1", "t-2", "t-3"]));

    public ErrorCode Heartbeat() => shard.Decide(
        GroupShard.HeartbeatDecision, new HeartbeatRequest { GroupId = group, MemberId = MemberId, GenerationId = Generation }).ErrorCode;

    public ErrorCode Leave() => shard.Decide(GroupShard.LeaveDecision, new LeaveGroupRequest { GroupId = group, Members = [new() { MemberId = MemberId }] }).Members[0].ErrorCode;

    public ErrorCode Commit(int partition) => shard.CommitAlone(group, "t", partition, 5, memberId: MemberId, generation: Generation, topicId: ConsumerScenario.IdOf("t"), version: 8);

    private ClassicConsumer Sync(List<SyncGroupRequest.SyncGroupRequestAssignment> assignments)
    {
        SyncGroupResponse synced = shard.Ask(GroupShard.SyncDecision, new SyncGroupRequest
        {
            GroupId = group,
            MemberId = MemberId,
            GenerationId = Generation,
            ProtocolType = "consumer",
            ProtocolName = "range",
            Assignments = assignments,
        }).Response!;
        Assert.Equal(ErrorCode.None, synced.ErrorCode);
        ConsumerProtocolAssignment? partitions = ConsumerProtocol.ReadAssignment(synced.Assignment);
        Assert.NotNull(partitions);
        Assigned = [.. partitions.AssignedPartitions.SelectMany(topic => topic.Partitions.Select(partition => $"{topic.Topic}-{partition}"))];
        return this;
    }
}
