using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Groups.Share;
using Compat.Coordination.Runtime;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>The partitions for which share groups have delivery state.</summary>
internal sealed partial class GroupShard
{
    public static readonly Query<GroupShard, string, SharePartitionsResult> SharePartitionsDecision = new(
        "share-group-partitions", static (shard, groupId, _) => shard.PartitionsOf(groupId), static (_, error) => new SharePartitionsResult(new ApiError(error)));

    public static readonly Decision<GroupShard, ShareOffsetsCall, SharePartitionsResult> ShareOffsetsDecision = new(
        "alter-share-group-offsets", static (shard, call, turn) => shard.Alter(call, turn), static (_, error) => new SharePartitionsResult(new ApiError(error)));

    private readonly Dictionary<string, ShareProgress> _progress = [];

    /// <summary>Makes sure that a share group exists and can take new delivery state.</summary>
    private ApiError OpenShareGroup(string groupId, bool mayCreate, Turn turn)
    {
        if (_progress.GetValueOrDefault(groupId) is { IsDeleting: true })
        {
            // The old state is still being deleted, and new state would be deleted with it.
            return new ApiError(ErrorCode.CoordinatorLoadInProgress);
        }

        return Find(groupId) switch
        {
            ShareGroup => ApiError.None,
            null when mayCreate => Create(ShareGroup.NewGroupRecord(groupId), ShareGroup.Type, turn),
            _ => NotFound(groupId, ShareGroup.Type),
        };
    }

    private SharePartitionsResult PartitionsOf(string groupId) => _groups.ContainsKey(groupId) && _progress.TryGetValue(groupId, out ShareProgress? progress)
        ? new SharePartitionsResult(ApiError.None) { Partitions = progress.Started.Union(progress.Starting), Unconfirmed = progress.Starting }
        : new SharePartitionsResult(ApiError.None);

    private SharePartitionsResult Alter(in ShareOffsetsCall call, Turn turn)
    {
        bool isNew = Find(call.GroupId) is null;
        ApiError error = OpenShareGroup(call.GroupId, mayCreate: !call.IsDeletion, turn);
        if (error.IsError)
        {
            return new SharePartitionsResult(error);
        }

        var group = (ShareGroup)_groups[call.GroupId];
        if (isNew)
        {
            group.SettleEmpty(turn);
        }

        if (!group.IsEmpty)
        {
            return new SharePartitionsResult(new ApiError(ErrorCode.NonEmptyGroup));
        }

        ShareProgress progress = ProgressOf(call.GroupId);
        if (call.IsDeletion)
        {
            progress.Delete([.. call.Partitions.Select(topic => topic.Key)], turn);
        }
        else
        {
            progress.NoteStarted(call.Partitions, turn);
        }

        return new SharePartitionsResult(ApiError.None) { Partitions = call.Partitions, Epoch = group.Epoch };
    }

    private ShareProgress ProgressOf(string groupId) => _progress.GetValueOrDefault(groupId) ?? (_progress[groupId] = new ShareProgress(groupId, environment));

    private void ApplyProgress(GroupRecord record)
    {
        ShareProgress progress = ProgressOf(record.GroupId);
        progress.Apply((ShareGroupStatePartitionMetadataValue?)record.Value);
        if (progress.IsEmpty && !_groups.ContainsKey(record.GroupId))
        {
            _progress.Remove(record.GroupId);
        }
    }
}

/// <summary>A request to reset or delete a share group's start offsets.</summary>
/// <param name="GroupId">The group.</param>
/// <param name="Partitions">The partitions.</param>
/// <param name="IsDeletion">Whether to delete the state of the partitions' whole topics.</param>
internal readonly record struct ShareOffsetsCall(string GroupId, PartitionSet<Uuid> Partitions, bool IsDeletion);

/// <summary>The partitions for which a share group has delivery state.</summary>
/// <param name="Error">The group-level error.</param>
internal sealed record SharePartitionsResult(ApiError Error)
{
    /// <summary>The partitions.</summary>
    public PartitionSet<Uuid> Partitions { get; init; } = PartitionSet<Uuid>.Empty;

    /// <summary>Those of the partitions whose state may not exist yet.</summary>
    public PartitionSet<Uuid> Unconfirmed { get; init; } = PartitionSet<Uuid>.Empty;

    /// <summary>The group's epoch.</summary>
    public int Epoch { get; init; }
}
