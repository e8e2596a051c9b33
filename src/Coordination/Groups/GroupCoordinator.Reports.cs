using Compat.Coordination.Groups.Share;
using Compat.Coordination.Shares;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>Reports of groups, which ListGroups carries between brokers.</summary>
public sealed partial class GroupCoordinator
{
    /// <summary>The reported offset of a share group whose share coordinator did not answer.</summary>
    public const long UnavailableOffset = -2;

    private const int ShareStateTimeoutMs = 1000;

    /// <summary>The reports of all available shards. The response carries the error of a shard that failed.</summary>
    private async Task<ListGroupsResponse> ReportAsync(ListGroupsRequest request)
    {
        request.ReportIds = [.. new HashSet<string>(request.ReportIds)];
        ListGroupsResponse response = new();
        if (request.ReportIds is [string only])
        {
            response = await Runtime.RunAsync(PartitionFor(only), GroupShard.ListDecision, request).ConfigureAwait(false);
        }
        else
        {
            foreach (ListGroupsResponse shard in await Runtime.RunOnAllAsync(GroupShard.ListDecision, request).ConfigureAwait(false))
            {
                response.Reports.AddRange(shard.Reports);
                response.ErrorCode = shard.ErrorCode is ErrorCode.None or ErrorCode.NotCoordinator ? response.ErrorCode : shard.ErrorCode;
            }
        }

        List<ListGroupsResponse.OffsetReport> offsets = [];
        List<Task<ShareStateResult>> states = [];
        foreach (ListGroupsResponse.GroupReport group in response.Reports.FindAll(group => group.Type == ShareGroup.Type))
        {
            foreach (ListGroupsResponse.OffsetReport offset in group.Offsets)
            {
                if (Metadata.Image.Topics.TryGet(offset.Topic, out TopicImage? topic))
                {
                    offsets.Add(offset);
                    states.Add(_environment.ShareStates.SummarizeAsync(new SharePartitionId(group.Id, topic.Id, offset.Partition)));
                }
            }
        }

        await ((Task)Task.WhenAll(states)).WaitAsync(TimeSpan.FromMilliseconds(ShareStateTimeoutMs), _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        for (int index = 0; index < states.Count; index++)
        {
            if (states[index].IsCompletedSuccessfully && await states[index].ConfigureAwait(false) is { ErrorCode: ErrorCode.None } state)
            {
                (offsets[index].Offset, offsets[index].Finished) = (state.StartOffset, Math.Max(0, state.DeliveryCompleteCount));
            }
        }

        return response;
    }
}
