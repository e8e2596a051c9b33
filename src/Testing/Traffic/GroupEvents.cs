using Compat.Client.Admin;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Testing.Traffic.ClientEvent;

namespace Compat.Testing.Traffic;

/// <summary>Translates the membership requests of all four group protocols into events.</summary>
internal sealed class GroupEvents(TopicNames names, StreamsSources streams)
{
    private const int JoinEpoch = 0;
    private const int LeaveEpoch = -1;

    public static IEnumerable<ClientEvent> OfRequest(IRequest request)
    {
        if (SenderOf(request) is not { } sender)
        {
            yield break;
        }

        yield return new Heartbeat(sender.Member) { WaitsForGroup = request is JoinGroupRequest or SyncGroupRequest };
        if (sender.Epoch == JoinEpoch)
        {
            HashSet<TopicPartition> kept = request is JoinGroupRequest { ProtocolType: GroupView.Consumer, Protocols: [var protocol, ..] }
                ? ConsumerProtocolBytes.Owned(protocol.Metadata)
                : [];
            yield return new Joining(sender.Member, sender.GroupType, kept);
        }
    }

    public IEnumerable<ClientEvent> OfResponse(IRequest request, IResponse? response, long receivedAt)
    {
        if (request is LeaveGroupRequest leave && response is LeaveGroupResponse { ErrorCode: ErrorCode.None })
        {
            IEnumerable<string> ids = leave.Members.Select(member => member.MemberId).DefaultIfEmpty(leave.MemberId);
            return ids.Select(id => new Left(new MemberKey(leave.GroupId, id)));
        }

        return SenderOf(request) is { } sender ? OfHeartbeat(sender, request, response, receivedAt) : [];
    }

    private static Sender? SenderOf(IRequest request) => request switch
    {
        JoinGroupRequest join => new(new(join.GroupId, join.MemberId), GroupView.Classic, JoinEpoch),
        SyncGroupRequest sync => new(new(sync.GroupId, sync.MemberId), GroupView.Classic, null),
        HeartbeatRequest beat => new(new(beat.GroupId, beat.MemberId), GroupView.Classic, null),
        ConsumerGroupHeartbeatRequest beat => new(new(beat.GroupId, beat.MemberId), GroupView.Consumer, beat.MemberEpoch),
        ShareGroupHeartbeatRequest beat => new(new(beat.GroupId, beat.MemberId), GroupView.Share, beat.MemberEpoch),
        StreamsGroupHeartbeatRequest beat => new(new(beat.GroupId, beat.MemberId), GroupView.Streams, beat.MemberEpoch),
        _ => null,
    };

    private static (string? Id, int? Epoch) IdentityIn(IResponse? response) => response switch
    {
        JoinGroupResponse joined => (joined.MemberId, null),
        ConsumerGroupHeartbeatResponse beat => (beat.MemberId, beat.MemberEpoch),
        ShareGroupHeartbeatResponse beat => (beat.MemberId, beat.MemberEpoch),
        StreamsGroupHeartbeatResponse beat => (beat.MemberId, beat.MemberEpoch),
        _ => (null, null),
    };

    private IEnumerable<ClientEvent> OfHeartbeat(Sender sender, IRequest request, IResponse? response, long receivedAt)
    {
        (string? id, int? epoch) = IdentityIn(response);
        MemberKey member = string.IsNullOrEmpty(id) ? sender.Member : sender.Member with { Id = id };
        ErrorCode? error = response is null ? null : response.FindErrors()?[0].Code ?? ErrorCode.None;
        yield return new HeartbeatEnded(member, error, receivedAt);
        if (error == ErrorCode.UnknownMemberId || (error == ErrorCode.None && sender.Epoch == LeaveEpoch))
        {
            yield return new Left(member);
            yield break;
        }

        if (error != ErrorCode.None)
        {
            yield break;
        }

        if (request is SyncGroupRequest || epoch > sender.Epoch)
        {
            yield return new Rebalanced(member.Group);
        }

        // A static member that leaves temporarily stays in its group, but reads nothing.
        HashSet<TopicPartition>? partitions = sender.Epoch < JoinEpoch ? [] : AssignmentIn(request, response);
        if (partitions is not null)
        {
            yield return new Assigned(member, partitions);
        }
    }

    private HashSet<TopicPartition>? AssignmentIn(IRequest request, IResponse? response)
    {
        switch (response)
        {
            case SyncGroupResponse synced:
                return [.. ConsumerProtocolBytes.Assigned(synced.Assignment)];
            case ConsumerGroupHeartbeatResponse { Assignment.TopicPartitions: { } topics }:
                return [.. topics.SelectMany(topic => topic.Partitions, (topic, index) => names.PartitionOf(null, topic.TopicId, index))];
            case StreamsGroupHeartbeatResponse beat:
                HashSet<TopicPartition> partitions = streams.Observe((StreamsGroupHeartbeatRequest)request, beat);
                return beat.ActiveTasks is null ? null : partitions;
            default:
                return null;
        }
    }

    private sealed record Sender(MemberKey Member, string GroupType, int? Epoch);
}
