using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Offsets;
using Compat.Coordination.Logs;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Groups;

/// <summary>Moves groups back whose logs have lost records. They would otherwise skip the new records at the same offsets.</summary>
public sealed partial class GroupCoordinator
{
    private UncheckedPartitions? _unchecked;

    /// <summary>The logs that offsets are compared with; null for no comparison.</summary>
    public ClusterLogs? Logs { get; init; }

    /// <summary>Repairs the offsets of all local groups. False if another pass is needed.</summary>
    public async Task<bool> RepairOffsetsAsync()
    {
        if (Logs is null || !StateTopic.Exists)
        {
            return true;
        }

        List<GroupShard.ReachedOffsets> shards = await Runtime.RunOnAllAsync(GroupShard.Repair.FindDecision, null).ConfigureAwait(false);
        HashSet<PartitionEpoch> epochs = [.. shards.SelectMany(shard => shard.ByEpoch.Keys).Where(HasSuccessor)];
        Dictionary<PartitionEpoch, long> ends = await Logs.FindEpochEndsAsync(epochs).ConfigureAwait(false);
        _unchecked ??= new UncheckedPartitions(Logger);
        _unchecked.NotePass(epochs.Where(epoch => !ends.ContainsKey(epoch)).Select(epoch => epoch.Partition));
        if (!shards.Exists(shard => shard.HasLoss(ends)))
        {
            return ends.Count == epochs.Count && shards.TrueForAll(shard => shard.Error is ErrorCode.None or ErrorCode.NotCoordinator);
        }

        var call = new GroupShard.RepairCall(GroupId: null, ends);
        (await Runtime.RunOnAllAsync(GroupShard.Repair.MoveDecision, call).ConfigureAwait(false)).ForEach(Report);
        return false;
    }

    private bool HasSuccessor(PartitionEpoch epoch) =>
        Metadata.Image.Topics.Partition(epoch.Partition) is { Leader: >= 0 } current && current.LeaderEpoch > epoch.Epoch;

    private async ValueTask<GroupCall<OffsetCommitRequest>> PrepareCommitAsync(OffsetCommitRequest request, GroupRequestContext context) =>
        new(request, context) { LogEnds = Logs is null ? null : await CommitEvidence.FindEndsAsync(request, Logs).ConfigureAwait(false) };

    /// <summary>Repairs the requested offsets and then reads them, because a consumer may ask before the background pass.</summary>
    private async ValueTask<OffsetFetchResponse.OffsetFetchResponseGroup> RepairAndFetchAsync(GroupShard.OffsetFetchCall call)
    {
        string groupId = call.Request.GroupId;
        int partition = PartitionFor(groupId);
        GroupShard.ReachedOffsets reached = await Runtime.RunIfSureAsync(partition, GroupShard.Repair.FindForFetchDecision, (call, Logs)).ConfigureAwait(false);
        if (reached.Error != ErrorCode.None)
        {
            return GroupShard.FetchDecision.Fail(call, reached.Error);
        }

        if (Logs is not null && reached.ByEpoch.Count > 0)
        {
            Dictionary<PartitionEpoch, long> ends = await Logs.FindEpochEndsAsync(reached.ByEpoch.Keys).ConfigureAwait(false);
            call = call with { EpochEnds = ends };
            if (reached.HasLoss(ends))
            {
                Report(await Runtime.RunAsync(partition, GroupShard.Repair.MoveDecision, new GroupShard.RepairCall(groupId, ends)).ConfigureAwait(false));
            }
        }

        return await Runtime.RunIfSureAsync(partition, GroupShard.FetchDecision, call).ConfigureAwait(false);
    }

    private void Report(List<RepairedOffset> repairs)
    {
        foreach ((OffsetKey key, long from, long to) in repairs)
        {
            LogRepaired(Logger, key.Group, key.Topic, key.Partition, from, to);
        }
    }

    [LoggerMessage(LogLevel.Warning, "Repaired group {GroupId}: moved its offset in {Topic}-{Partition} back from {From} to {To}, because the log has lost the records in between.")]
    private static partial void LogRepaired(ILogger logger, string groupId, string topic, int partition, long from, long to);
}
