using Compat.Coordination.Groups.Share;
using Compat.Coordination.Shares;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>Reports of groups, which ReportGroups carries between brokers.</summary>
public sealed partial class GroupCoordinator
{
    /// <summary>The reported offset of a share group whose share coordinator did not answer.</summary>
    public const long UnavailableOffset = -2;

    private const int ShareStateTimeoutMs = 1000;

    /// <summary>Reports some groups, or all for no ids. The response carries the error of a shard that failed.</summary>
    public async Task<ReportGroupsResponse> ReportAsync(List<string> ids)
    {
        ids = [.. new HashSet<string>(ids)];
        ReportGroupsResponse response = new();
        if (ids is [string only])
        {
            response = await Runtime.RunAsync(PartitionFor(only), GroupShard.ReportDecision, ids).ConfigureAwait(false);
        }
        else
        {
            foreach (ReportGroupsResponse shard in await Runtime.RunOnAllAsync(GroupShard.ReportDecision, ids).ConfigureAwait(false))
            {
                response.Reports.AddRange(shard.Reports);
                response.ErrorCode = shard.ErrorCode is ErrorCode.None or ErrorCode.NotCoordinator ? response.ErrorCode : shard.ErrorCode;
            }
        }

        List<ReportGroupsResponse.OffsetReport> offsets = [];
        List<Task<ShareStateResult>> states = [];
        foreach (ReportGroupsResponse.GroupReport group in response.Reports.FindAll(group => group.Type == ShareGroup.Type))
        {
            foreach (ReportGroupsResponse.OffsetReport offset in group.Offsets)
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
