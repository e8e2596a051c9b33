using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>The admin APIs. They query the shards concurrently and return the results in request order.</summary>
public sealed partial class GroupCoordinator
{
    /// <summary>ListGroups: the groups of all locally led partitions that pass the filters.</summary>
    public async ValueTask<ListGroupsResponse> ListGroupsAsync(ListGroupsRequest request)
    {
        var response = new ListGroupsResponse();
        foreach (ListGroupsResponse shard in await Runtime.RunOnAllAsync(GroupShard.ListDecision, request).ConfigureAwait(false))
        {
            if (shard.ErrorCode is ErrorCode.None or ErrorCode.NotCoordinator)
            {
                response.Groups.AddRange(shard.Groups);
            }
            else
            {
                return request.Refuse(shard.ErrorCode);
            }
        }

        return response;
    }

    /// <summary>DescribeGroups: one description per group id, in request order.</summary>
    public ValueTask<List<DescribeGroupsResponse.DescribedGroup>> DescribeGroupsAsync(List<string> groupIds, GroupRequestContext context) =>
        AskByPartitionAsync(groupIds, (partition, ids) =>
            Runtime.RunAsync(partition, GroupShard.DescribeDecision, new GroupCall<List<string>>(ids, context)));

    /// <summary>Describes why the members of a classic group are waiting.</summary>
    public Task<RebalanceWait> DescribeRebalanceAsync(string groupId) => Runtime.RunAsync(PartitionFor(groupId), GroupShard.RebalanceDecision, groupId).AsTask();

    /// <summary>DeleteGroups: one result per distinct group id, in request order.</summary>
    public ValueTask<List<DeleteGroupsResponse.DeletableGroupResult>> DeleteGroupsAsync(List<string> groupIds) =>
        AskByPartitionAsync([.. groupIds.Distinct()], (partition, ids) => Runtime.RunAsync(partition, GroupShard.DeleteDecision, ids));

    /// <summary>Queries the shards of some groups. An API that rejects the empty group id supplies the result for that id.</summary>
    private async ValueTask<List<T>> AskByPartitionAsync<T>(List<string> groupIds, Func<int, List<string>, ValueTask<List<T>>> ask, Func<T>? refuseEmptyId = null)
        where T : class
    {
        T?[] results = [.. groupIds.Select(groupId => groupId.Length == 0 ? refuseEmptyId?.Invoke() : null)];
        var asked = new List<(int[] Places, ValueTask<List<T>> Answer)>();
        foreach (IGrouping<int, int> places in Enumerable.Range(0, groupIds.Count).Where(place => results[place] is null).GroupBy(place => PartitionFor(groupIds[place])))
        {
            asked.Add(([.. places], ask(places.Key, [.. places.Select(place => groupIds[place])])));
        }

        foreach ((int[] places, ValueTask<List<T>> answer) in asked)
        {
            List<T> part = await answer.ConfigureAwait(false);
            for (int index = 0; index < places.Length; index++)
            {
                results[places[index]] = part[index];
            }
        }

        return [.. results.Select(result => result!)];
    }
}
