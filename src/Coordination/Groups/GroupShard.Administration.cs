using Compat.Coordination.Groups.Classic;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Offsets;
using Compat.Coordination.Runtime;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>Listing, description, deletion and expiry of groups.</summary>
internal sealed partial class GroupShard
{
    // From this version on, an unknown group is an error with a message. Earlier versions describe it as dead.
    private const short GroupNotFoundErrorVersion = 6;

    public static readonly Query<GroupShard, ListGroupsRequest, ListGroupsResponse> ListDecision = new(
        "list-groups",
        static (shard, request, _) => shard.List(request),
        static (request, error) => request.Refuse(error));

    public static readonly Query<GroupShard, GroupCall<List<string>>, List<DescribeGroupsResponse.DescribedGroup>> DescribeDecision = new(
        "describe-groups",
        static (shard, call, _) => call.Request.ConvertAll(groupId => shard.Describe(groupId, call.Context.ApiVersion)),
        static (call, error) => call.Request.ConvertAll(groupId => new DescribeGroupsResponse.DescribedGroup { GroupId = groupId, ErrorCode = error }));

    public static readonly Decision<GroupShard, List<string>, List<DeleteGroupsResponse.DeletableGroupResult>> DeleteDecision = new(
        "delete-groups",
        static (shard, groupIds, turn) => groupIds.ConvertAll(groupId => shard.Delete(groupId, turn)),
        static (groupIds, error) => groupIds.ConvertAll(groupId => new DeleteGroupsResponse.DeletableGroupResult { GroupId = groupId, ErrorCode = error }));

    public static readonly Decision<GroupShard, IReadOnlyList<CommittedTopic>, object> TopicsDeletedDecision = new(
        "topics-deleted",
        static (shard, topics, turn) =>
        {
            shard._offsets.DeleteTopics(topics, turn);
            return topics;
        },
        static (topics, _) => topics);

    public static readonly Query<GroupShard, object?, GroupCoordinatorSnapshot> SnapshotDecision = new(
        "snapshot",
        static (shard, _, _) => shard.Snapshot(),
        static (_, _) => new GroupCoordinatorSnapshot([], []));

    public static readonly Query<GroupShard, string, RebalanceWait> RebalanceDecision = new(
        "describe-rebalance",
        static (shard, groupId, turn) => (shard.Find(groupId) as ClassicGroup)?.DescribeRebalance(turn) ?? new(),
        static (_, _) => new());

    private ListGroupsResponse List(ListGroupsRequest request) => new()
    {
        Groups = [.. _groups.Values
            .Where(group => Passes(request.StatesFilter, group.StateName) && Passes(request.TypesFilter, group.TypeName))
            .Select(group => new ListGroupsResponse.ListedGroup
            {
                GroupId = group.GroupId,
                ProtocolType = group.ProtocolTypeName,
                GroupState = group.StateName,
                GroupType = group.TypeName,
            })],
    };

    private static bool Passes(List<string> filter, string name) =>
        filter.Count == 0 || filter.Exists(wanted => wanted.AsSpan().Trim().Equals(name, StringComparison.OrdinalIgnoreCase));

    private DescribeGroupsResponse.DescribedGroup Describe(string groupId, short version)
    {
        if (Find(groupId) is ClassicGroup group)
        {
            return group.Describe();
        }

        ApiError error = version >= GroupNotFoundErrorVersion ? NotFound(groupId, ClassicGroup.Type) : ApiError.None;
        return new DescribeGroupsResponse.DescribedGroup { GroupId = groupId, GroupState = "Dead", ErrorCode = error.Code, ErrorMessage = error.Message };
    }

    private DeleteGroupsResponse.DeletableGroupResult Delete(string groupId, Turn turn)
    {
        ErrorCode error = !_groups.TryGetValue(groupId, out Group? group) ? ErrorCode.GroupIdNotFound : group.IsEmpty ? ErrorCode.None : ErrorCode.NonEmptyGroup;
        if (error == ErrorCode.None)
        {
            _offsets.DeleteAll(groupId, turn);
            group!.Delete(turn);
        }

        return new DeleteGroupsResponse.DeletableGroupResult { GroupId = groupId, ErrorCode = error };
    }

    private void RemoveExpired(Turn turn)
    {
        foreach (Group group in _groups.Values.ToArray())
        {
            group.History.RemoveExpired(turn.NowMs);
            if (group.RetentionStartMs is { } startMs && _offsets.Expire(group, startMs, turn) && group.IsEmpty)
            {
                group.Delete(turn);
            }
        }
    }

    private GroupCoordinatorSnapshot Snapshot() => new(
        [.. _groups.Values.Select(group => new GroupSummary(group.GroupId, group.TypeName, group.StateName, group.ProtocolTypeName, group.MemberCount))],
        [.. _offsets.All.Select(entry => new CommittedOffsetSummary(entry.Key.Group, new TopicPartition(entry.Key.Topic, entry.Key.Partition), entry.Offset.Offset))]);
}
