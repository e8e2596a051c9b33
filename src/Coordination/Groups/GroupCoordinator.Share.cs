using Compat.Coordination.Groups.Common;
using Compat.Coordination.Shares;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Coordination.Groups;

/// <summary>The offset APIs of share groups (KIP-932).</summary>
public sealed partial class GroupCoordinator
{
    /// <summary>Announces resets and deletions of share state.</summary>
    public ShareLeaderNotifier NotifyShareLeaders
    {
        get => _environment.NotifyShareLeaders;
        init => _environment = _environment with { NotifyShareLeaders = value };
    }

    /// <summary>The partitions that a share group has read, with their delivery state.</summary>
    /// <param name="groupId">The group. An unknown group has no partitions.</param>
    /// <param name="partitions">The requested partitions; null for all that the group has read.</param>
    public async Task<(ApiError Error, List<(SharePartitionId Id, ShareStateResult State)> Partitions)> DescribeShareOffsetsAsync(
        string groupId, IEnumerable<(Uuid TopicId, int Partition)>? partitions)
    {
        SharePartitionsResult known = await Runtime.RunAsync(PartitionFor(groupId), GroupShard.SharePartitionsDecision, groupId).ConfigureAwait(false);
        if (known.Error.IsError)
        {
            return (known.Error, []);
        }

        SharePartitionId[] ids = partitions is null ? [.. IdsOf(groupId, known.Partitions)] : [.. partitions.Select(each => new SharePartitionId(groupId, each.TopicId, each.Partition))];
        ShareStateResult[] states = await Task.WhenAll(ids.Select(_environment.ShareStates.SummarizeAsync)).ConfigureAwait(false);

        // Members are assigned a partition before its initialization is confirmed. It is listed as soon as it has a start offset.
        return (ApiError.None, [.. ids.Zip(states).Where(each =>
            partitions is not null || each.Second.StartOffset != ShareState.NoStartOffset || !known.Unconfirmed.Contains(each.First.TopicId, each.First.Partition))]);
    }

    /// <summary>Sets the start offsets of an empty share group. It creates the group if necessary.</summary>
    public async Task<(ApiError Error, List<(SharePartitionId Id, ShareStateResult State)> Partitions)> AlterShareOffsetsAsync(
        string groupId, IReadOnlyCollection<(Uuid TopicId, int Partition, long StartOffset)> offsets)
    {
        var call = new ShareOffsetsCall(groupId, PartitionSet<Uuid>.From(offsets.Select(each => (each.TopicId, each.Partition))), IsDeletion: false);
        SharePartitionsResult altered = await Runtime.RunAsync(PartitionFor(groupId), GroupShard.ShareOffsetsDecision, call).ConfigureAwait(false);
        if (altered.Error.IsError)
        {
            return (altered.Error, []);
        }

        ShareStateStart[] starts = [.. offsets.Select(each => new ShareStateStart(new(groupId, each.TopicId, each.Partition), altered.Epoch, each.StartOffset))];
        ShareStateResult[] states = await Task.WhenAll(starts.Select(ResetAsync)).ConfigureAwait(false);
        SharePartitionId[] ids = [.. starts.Select(start => start.Id)];
        if (!await NotifyShareLeaders(ids).ConfigureAwait(false))
        {
            return (new ApiError(ErrorCode.RequestTimedOut, "A partition's leader has not confirmed the new offsets. Repeat the reset."), []);
        }

        return (ApiError.None, [.. ids.Zip(states)]);
    }

    /// <summary>Deletes an empty share group's delivery state for some topics.</summary>
    public async Task<ApiError> DeleteShareOffsetsAsync(string groupId, IReadOnlyCollection<TopicImage> topics)
    {
        PartitionSet<Uuid> partitions = PartitionSet<Uuid>.From(topics, topic => (topic.Id, Enumerable.Range(0, topic.Partitions.Length)));
        SharePartitionsResult deleted = await Runtime.RunAsync(
            PartitionFor(groupId), GroupShard.ShareOffsetsDecision, new ShareOffsetsCall(groupId, partitions, IsDeletion: true)).ConfigureAwait(false);
        if (!deleted.Error.IsError)
        {
            // The shard also schedules this deletion, and admits no member until it has succeeded. Repeating it here makes the response wait for it.
            SharePartitionId[] ids = [.. IdsOf(groupId, partitions)];
            await Task.WhenAll(ids.Select(_environment.ShareStates.DeleteAsync)).ConfigureAwait(false);
            await NotifyShareLeaders(ids).ConfigureAwait(false);
        }

        return deleted.Error;
    }

    /// <summary>Stores a start offset in a new state epoch, which fences copies of the old state. The group's epoch does not rise between two resets.</summary>
    private async Task<ShareStateResult> ResetAsync(ShareStateStart start)
    {
        ShareStateResult stored = await _environment.ShareStates.SummarizeAsync(start.Id).ConfigureAwait(false);
        if (stored.ErrorCode != ErrorCode.None)
        {
            return stored;
        }

        int epoch = Math.Max(start.StateEpoch, stored.StateEpoch + 1);
        return await _environment.ShareStates.StartAsync(start with { StateEpoch = epoch }).ConfigureAwait(false);
    }

    private static IEnumerable<SharePartitionId> IdsOf(string groupId, PartitionSet<Uuid> partitions) =>
        partitions.Pairs.Select(pair => new SharePartitionId(groupId, pair.Key, pair.Partition));
}
