using Compat.Coordination.Groups.Classic;
using Compat.Coordination.Groups.Consumer;
using Compat.Coordination.Runtime;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>Consumer groups: the shard finds or makes the group, the group decides.</summary>
internal sealed partial class GroupShard
{
    public static readonly Decision<GroupShard, GroupCall<ConsumerGroupHeartbeatRequest>, ConsumerGroupHeartbeatResponse> ConsumerHeartbeatDecision = new(
        "consumer-group-heartbeat",
        static (shard, call, turn) => shard.Heartbeat(call, turn),

        // A member ends for good when it is told UNKNOWN_SERVER_ERROR. Whatever failed here is loaded again, and then it may go on.
        static (_, error) => ConsumerGroup.Refuse(new ApiError(error == ErrorCode.UnknownServerError ? ErrorCode.CoordinatorLoadInProgress : error)));

    public static readonly Query<GroupShard, List<string>, List<ConsumerGroupDescribeResponse.DescribedGroup>> ConsumerDescribeDecision = new(
        "consumer-group-describe",
        static (shard, groupIds, _) => groupIds.ConvertAll(shard.DescribeConsumerGroup),
        static (groupIds, error) => groupIds.ConvertAll(groupId => new ConsumerGroupDescribeResponse.DescribedGroup { GroupId = groupId, ErrorCode = error }));

    private ConsumerGroupHeartbeatResponse Heartbeat(GroupCall<ConsumerGroupHeartbeatRequest> call, Turn turn)
    {
        string groupId = call.Request.GroupId;
        int epoch = call.Request.MemberEpoch;
        if (call.Request.MemberId.Length == 0)
        {
            // Clients of version 0 are given their id.
            call.Request.MemberId = turn.NewId();
        }

        if (_groups.GetValueOrDefault(groupId) is not ConsumerGroup group)
        {
            ApiError error = epoch == 0 ? MakeConsumerGroup(groupId, turn) : Rejoin(epoch, NoConsumerGroup(groupId));
            if (error.IsError)
            {
                return ConsumerGroup.Refuse(error);
            }

            group = (ConsumerGroup)_groups[groupId];
        }

        return group.Heartbeat(call, turn);
    }

    /// <summary>
    /// A member whose group went while it was away, with a laptop that slept for example, has to join again. Apache Kafka answers GROUP_ID_NOT_FOUND,
    /// which ends its consumer for good.
    /// </summary>
    private static ApiError Rejoin(int memberEpoch, ApiError noGroup) => memberEpoch > 0 ? new ApiError(ErrorCode.UnknownMemberId, noGroup.Message) : noGroup;

    private ApiError NoConsumerGroup(string groupId) => new(
        ErrorCode.GroupIdNotFound, _groups.ContainsKey(groupId) ? $"Group {groupId} is not a consumer group." : $"Group {groupId} not found.");

    /// <summary>Makes the group that a member joins: a new one, or of a classic one whose offsets, and members if it has any, stay.</summary>
    private ApiError MakeConsumerGroup(string groupId, Turn turn)
    {
        IReadOnlyList<AdoptedMember> members = [];
        int epoch = 1;
        switch (_groups.GetValueOrDefault(groupId))
        {
            case null:
                break;
            case ClassicGroup { IsEmpty: true } empty:
                empty.Delete(turn);
                break;
            case ClassicGroup classic:
                ApiError error = classic.TryLeaveTo(_environment.Config.Consumer, out members);
                if (error.IsError)
                {
                    return error;
                }

                epoch = Math.Max(epoch, classic.Generation);
                classic.AbandonWaiting(turn);
                classic.Delete(turn);
                break;
            default:
                return NoConsumerGroup(groupId);
        }

        turn.Append(ConsumerGroup.NewGroupRecord(groupId, epoch));
        if (members.Count > 0)
        {
            ((ConsumerGroup)_groups[groupId]).Adopt(members, epoch, turn);
        }

        return ApiError.None;
    }

    private ConsumerGroupDescribeResponse.DescribedGroup DescribeConsumerGroup(string groupId) =>
        _groups.GetValueOrDefault(groupId) is ConsumerGroup group ? group.DescribeMembers() : new ConsumerGroupDescribeResponse.DescribedGroup
        {
            GroupId = groupId,
            ErrorCode = ErrorCode.GroupIdNotFound,
            ErrorMessage = NoConsumerGroup(groupId).Message,
        };
}
