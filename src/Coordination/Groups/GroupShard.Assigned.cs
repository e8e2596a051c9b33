using Compat.Coordination.Groups.Classic;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Consumer;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Groups.Share;
using Compat.Coordination.Groups.Streams;
using Compat.Coordination.Runtime;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>Heartbeats and descriptions of consumer, share and streams groups. The shard finds or creates the group, and the group decides.</summary>
internal sealed partial class GroupShard
{
    public static readonly Decision<GroupShard, GroupCall<ConsumerGroupHeartbeatRequest>, ConsumerGroupHeartbeatResponse> ConsumerHeartbeatDecision = new(
        "consumer-group-heartbeat", static (shard, call, turn) => shard.Heartbeat(call, turn), static (call, error) => call.Request.Refuse(Retriable(error)));

    public static readonly Decision<GroupShard, GroupCall<ShareGroupHeartbeatRequest>, ShareGroupHeartbeatResponse> ShareHeartbeatDecision = new(
        "share-group-heartbeat", static (shard, call, turn) => shard.Heartbeat(call, turn), static (call, error) => call.Request.Refuse(Retriable(error)));

    public static readonly Decision<GroupShard, GroupCall<StreamsGroupHeartbeatRequest>, StreamsHeartbeat> StreamsHeartbeatDecision = new(
        "streams-group-heartbeat", static (shard, call, turn) => shard.Heartbeat(call, turn), static (call, error) => StreamsHeartbeat.Refuse(call.Request, Retriable(error)));

    public static readonly Query<GroupShard, List<string>, List<ConsumerGroupDescribeResponse.DescribedGroup>> ConsumerDescribeDecision = DescribeQuery(
        ConsumerGroup.Type, (ConsumerGroup group) => group.Describe(), (groupId, error) => new() { GroupId = groupId, ErrorCode = error.Code, ErrorMessage = error.Message });

    public static readonly Query<GroupShard, List<string>, List<ShareGroupDescribeResponse.DescribedGroup>> ShareDescribeDecision = DescribeQuery(
        ShareGroup.Type, (ShareGroup group) => group.Describe(), (groupId, error) => new() { GroupId = groupId, ErrorCode = error.Code, ErrorMessage = error.Message });

    public static readonly Query<GroupShard, List<string>, List<StreamsGroupDescribeResponse.DescribedGroup>> StreamsDescribeDecision = DescribeQuery(
        StreamsGroup.Type, (StreamsGroup group) => group.Describe(), (groupId, error) => new() { GroupId = groupId, ErrorCode = error.Code, ErrorMessage = error.Message });

    // UNKNOWN_SERVER_ERROR is fatal to a member. The shard is reloaded after such a failure, and the member can then continue.
    private static ApiError Retriable(ErrorCode error) => new(error == ErrorCode.UnknownServerError ? ErrorCode.CoordinatorLoadInProgress : error);

    private static Query<GroupShard, List<string>, List<T>> DescribeQuery<TGroup, T>(string type, Func<TGroup, T> describe, Func<string, ApiError, T> refuse)
        where TGroup : Group => new(
            $"{type}-group-describe",
            (shard, groupIds, _) => groupIds.ConvertAll(groupId => shard.Find(groupId) is TGroup group ? describe(group) : refuse(groupId, shard.NotFound(groupId, type))),
            (groupIds, error) => groupIds.ConvertAll(groupId => refuse(groupId, new ApiError(error, null))));

    private ConsumerGroupHeartbeatResponse Heartbeat(GroupCall<ConsumerGroupHeartbeatRequest> call, Turn turn)
    {
        ConsumerGroupHeartbeatRequest request = call.Request;
        if (request.MemberId.Length == 0)
        {
            // In version 0 the coordinator creates the member id.
            request.MemberId = turn.NewId();
        }

        ApiError error = Find(request.GroupId) is ConsumerGroup ? ApiError.None
            : request.MemberEpoch == 0 ? CreateConsumerGroup(request.GroupId, turn)
            : MissingGroupError(request.GroupId, ConsumerGroup.Type, request.MemberEpoch);
        if (error.IsError)
        {
            return request.Refuse(error);
        }

        ConsumerGroupHeartbeatResponse response = ((ConsumerGroup)_groups[request.GroupId]).Heartbeat(call, turn);
        NoteHeartbeat(request.GroupId, request.MemberId, request.MemberEpoch, response.HeartbeatIntervalMs, call.Context, turn);
        if (IsIdleSuccessor(request.GroupId, call.Context))
        {
            response.HeartbeatIntervalMs = Math.Min(response.HeartbeatIntervalMs, SuccessorIntervalMs);
        }

        return response;
    }

    private ShareGroupHeartbeatResponse Heartbeat(GroupCall<ShareGroupHeartbeatRequest> call, Turn turn)
    {
        ShareGroupHeartbeatRequest request = call.Request;
        ApiError error = request.MemberEpoch == 0 ? OpenShareGroup(request.GroupId, mayCreate: true, turn)
            : Find(request.GroupId) is ShareGroup ? ApiError.None
            : MissingGroupError(request.GroupId, ShareGroup.Type, request.MemberEpoch);
        if (error.IsError)
        {
            return request.Refuse(error);
        }

        ShareGroupHeartbeatResponse response = ((ShareGroup)_groups[request.GroupId]).Heartbeat(call, turn);
        NoteHeartbeat(request.GroupId, request.MemberId, request.MemberEpoch, response.HeartbeatIntervalMs, call.Context, turn);
        return response;
    }

    private StreamsHeartbeat Heartbeat(GroupCall<StreamsGroupHeartbeatRequest> call, Turn turn)
    {
        StreamsGroupHeartbeatRequest request = call.Request;
        ApiError error = Find(request.GroupId) switch
        {
            StreamsGroup => ApiError.None,
            _ when request.MemberEpoch == 0 => CreateStreamsGroup(request, turn),
            _ when request.MemberEpoch > 0 => MissingGroupError(request.GroupId, StreamsGroup.Type, request.MemberEpoch),
            null => new ApiError(ErrorCode.GroupIdNotFound, $"Streams group {request.GroupId} not found."),
            _ => NotFound(request.GroupId, StreamsGroup.Type),
        };
        if (error.IsError)
        {
            return StreamsHeartbeat.Refuse(request, error);
        }

        StreamsHeartbeat heartbeat = ((StreamsGroup)_groups[request.GroupId]).Heartbeat(call, turn);
        NoteHeartbeat(request.GroupId, request.MemberId, request.MemberEpoch, heartbeat.Response.HeartbeatIntervalMs, call.Context, turn);
        return heartbeat;
    }

    /// <summary>
    /// A member whose group was deleted while it was away, for example on a laptop that slept, must rejoin. Apache Kafka answers GROUP_ID_NOT_FOUND, which is
    /// fatal to its consumer.
    /// </summary>
    private ApiError MissingGroupError(string groupId, string type, int memberEpoch) =>
        NotFound(groupId, type) with { Code = memberEpoch > 0 ? ErrorCode.UnknownMemberId : ErrorCode.GroupIdNotFound };

    /// <summary>Creates a consumer group. It replaces a classic group, whose offsets and members stay.</summary>
    private ApiError CreateConsumerGroup(string groupId, Turn turn)
    {
        if (Find(groupId) is not ClassicGroup { IsEmpty: false } classic)
        {
            return Create(ConsumerGroup.NewGroupRecord(groupId, epoch: 1), ConsumerGroup.Type, turn);
        }

        List<AdoptedMember> members = [];
        ApiError error = GroupConversion.TryUpgrade(classic, config.Consumer, members);
        if (error.IsError)
        {
            return error;
        }

        classic.Abandon(turn);
        classic.Delete(turn);
        turn.Append(ConsumerGroup.NewGroupRecord(groupId, Math.Max(1, classic.Generation)));
        if (members.Count > 0)
        {
            ((ConsumerGroup)_groups[groupId]).Adopt(members, turn);
        }

        return ApiError.None;
    }

    private ApiError CreateStreamsGroup(StreamsGroupHeartbeatRequest request, Turn turn)
    {
        ApiError error = StreamsGroup.CheckNewTopology(request.Topology!, environment.Metadata.Image.Topics);
        return error.IsError ? error : Create(StreamsGroup.NewGroupRecord(request.GroupId), StreamsGroup.Type, turn);
    }

    /// <summary>Creates a group unless its id is taken. It replaces an empty classic group, whose offsets stay.</summary>
    private ApiError Create(GroupRecord record, string type, Turn turn)
    {
        Group? existing = Find(record.GroupId);
        if (existing is not (null or ClassicGroup { IsEmpty: true }))
        {
            return NotFound(record.GroupId, type);
        }

        existing?.Delete(turn);
        turn.Append(record);
        return ApiError.None;
    }
}
