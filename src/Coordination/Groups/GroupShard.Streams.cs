using Compat.Coordination.Groups.Classic;
using Compat.Coordination.Groups.Streams;
using Compat.Coordination.Runtime;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>Streams groups: the shard finds or makes the group, the group decides.</summary>
internal sealed partial class GroupShard
{
    public static readonly Decision<GroupShard, GroupCall<StreamsGroupHeartbeatRequest>, StreamsHeartbeat> StreamsHeartbeatDecision = new(
        "streams-group-heartbeat",
        static (shard, call, turn) => shard.Heartbeat(call, turn),

        // A member ends for good when it is told UNKNOWN_SERVER_ERROR. Whatever failed here is loaded again, and then it may go on.
        static (_, error) => StreamsHeartbeat.Refuse(new ApiError(error == ErrorCode.UnknownServerError ? ErrorCode.CoordinatorLoadInProgress : error)));

    public static readonly Query<GroupShard, List<string>, List<StreamsGroupDescribeResponse.DescribedGroup>> StreamsDescribeDecision = new(
        "streams-group-describe",
        static (shard, groupIds, _) => groupIds.ConvertAll(shard.DescribeStreamsGroup),
        static (groupIds, error) => groupIds.ConvertAll(groupId => new StreamsGroupDescribeResponse.DescribedGroup { GroupId = groupId, ErrorCode = error }));

    private StreamsHeartbeat Heartbeat(GroupCall<StreamsGroupHeartbeatRequest> call, Turn turn)
    {
        string groupId = call.Request.GroupId;
        if (_groups.GetValueOrDefault(groupId) is not StreamsGroup group)
        {
            ApiError error = call.Request.MemberEpoch == 0 ? MakeStreamsGroup(call.Request, turn) : NoStreamsGroup(groupId);
            if (error.IsError)
            {
                return StreamsHeartbeat.Refuse(error);
            }

            group = (StreamsGroup)_groups[groupId];
        }

        return group.Heartbeat(call, turn);
    }

    private ApiError NoStreamsGroup(string groupId) => new(
        ErrorCode.GroupIdNotFound, _groups.ContainsKey(groupId) ? $"Group {groupId} is not a streams group." : $"Streams group {groupId} not found.");

    /// <summary>Makes the group that a member joins: a new one, or of a classic one without members, whose offsets stay.</summary>
    private ApiError MakeStreamsGroup(StreamsGroupHeartbeatRequest request, Turn turn)
    {
        ApiError error = StreamsGroup.CheckNewTopology(request.Topology!, _environment.Metadata.Image.Topics);
        if (error.IsError)
        {
            return error;
        }

        switch (_groups.GetValueOrDefault(request.GroupId))
        {
            case null:
                break;
            case ClassicGroup { IsEmpty: true } empty:
                empty.Delete(turn);
                break;
            default:
                return NoStreamsGroup(request.GroupId);
        }

        turn.Append(StreamsGroup.NewGroupRecord(request.GroupId));
        return ApiError.None;
    }

    private StreamsGroupDescribeResponse.DescribedGroup DescribeStreamsGroup(string groupId) =>
        _groups.GetValueOrDefault(groupId) is StreamsGroup group ? group.DescribeMembers() : new StreamsGroupDescribeResponse.DescribedGroup
        {
            GroupId = groupId,
            ErrorCode = ErrorCode.GroupIdNotFound,
            ErrorMessage = _groups.ContainsKey(groupId) ? $"Group {groupId} is not a streams group." : $"Group {groupId} not found.",
        };
}
