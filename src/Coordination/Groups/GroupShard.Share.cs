using Compat.Coordination.Groups.Records;
using Compat.Coordination.Groups.Share;
using Compat.Coordination.Runtime;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;
using LoggedProgress = Compat.Coordination.Groups.Records.GroupRecord<Compat.Wire.Messages.ShareGroupStatePartitionMetadataKey, Compat.Wire.Messages.ShareGroupStatePartitionMetadataValue>;

namespace Compat.Coordination.Groups;

/// <summary>Share groups: the shard finds or makes the group, the group decides.</summary>
internal sealed partial class GroupShard
{
    public static readonly Decision<GroupShard, GroupCall<ShareGroupHeartbeatRequest>, ShareGroupHeartbeatResponse> ShareHeartbeatDecision = new(
        "share-group-heartbeat",
        static (shard, call, turn) => shard.Heartbeat(call, turn),

        // A member ends for good when it is told UNKNOWN_SERVER_ERROR. Whatever failed here is loaded again, and then it may go on.
        static (_, error) => ShareGroup.Refuse(new ApiError(error == ErrorCode.UnknownServerError ? ErrorCode.CoordinatorLoadInProgress : error)));

    public static readonly Query<GroupShard, List<string>, List<ShareGroupDescribeResponse.DescribedGroup>> ShareDescribeDecision = new(
        "share-group-describe",
        static (shard, groupIds, _) => groupIds.ConvertAll(shard.DescribeShareGroup),
        static (groupIds, error) => groupIds.ConvertAll(groupId => new ShareGroupDescribeResponse.DescribedGroup { GroupId = groupId, ErrorCode = error }));

    public static readonly Query<GroupShard, string, SharePartitionsAnswer> SharePartitionsDecision = new(
        "share-group-partitions", static (shard, groupId, _) => shard.PartitionsOf(groupId), static (_, error) => new SharePartitionsAnswer(new ApiError(error)));

    public static readonly Decision<GroupShard, ShareOffsetsCall, SharePartitionsAnswer> ShareOffsetsDecision = new(
        "alter-share-group-offsets", static (shard, call, turn) => shard.Alter(call, turn), static (_, error) => new SharePartitionsAnswer(new ApiError(error)));

    private readonly Dictionary<string, ShareProgress> _progress = [];

    private ShareGroupHeartbeatResponse Heartbeat(GroupCall<ShareGroupHeartbeatRequest> call, Turn turn)
    {
        string groupId = call.Request.GroupId;
        if (call.Request.MemberEpoch == 0 && _progress.GetValueOrDefault(groupId) is { IsForgetting: true })
        {
            // Progress that is begun now would be forgotten with the old one. It takes a moment.
            return ShareGroup.Refuse(new ApiError(ErrorCode.CoordinatorLoadInProgress));
        }

        if (_groups.GetValueOrDefault(groupId) is not ShareGroup group)
        {
            ApiError error = call.Request.MemberEpoch == 0 ? MakeShareGroup(groupId, turn) : Rejoin(call.Request.MemberEpoch, NoShareGroup(groupId));
            if (error.IsError)
            {
                return ShareGroup.Refuse(error);
            }

            group = (ShareGroup)_groups[groupId];
        }

        return group.Heartbeat(call, turn);
    }

    private ApiError NoShareGroup(string groupId) => new(
        ErrorCode.GroupIdNotFound, _groups.ContainsKey(groupId) ? $"Group {groupId} is not a share group." : $"Group {groupId} not found.");

    private ApiError MakeShareGroup(string groupId, Turn turn)
    {
        if (_groups.ContainsKey(groupId))
        {
            return NoShareGroup(groupId);
        }

        turn.Append(ShareGroup.NewGroupRecord(groupId));
        return ApiError.None;
    }

    private ShareGroupDescribeResponse.DescribedGroup DescribeShareGroup(string groupId) =>
        _groups.GetValueOrDefault(groupId) is ShareGroup group ? group.DescribeMembers() : new ShareGroupDescribeResponse.DescribedGroup
        {
            GroupId = groupId,
            ErrorCode = ErrorCode.GroupIdNotFound,
            ErrorMessage = NoShareGroup(groupId).Message,
        };

    private SharePartitionsAnswer PartitionsOf(string groupId) => new(ApiError.None)
    {
        Partitions = _groups.ContainsKey(groupId) ? _progress.GetValueOrDefault(groupId)?.Started ?? PartitionSet<Uuid>.Empty : PartitionSet<Uuid>.Empty,
    };

    private SharePartitionsAnswer Alter(in ShareOffsetsCall call, Turn turn)
    {
        if (_progress.GetValueOrDefault(call.GroupId) is { IsForgetting: true })
        {
            return new SharePartitionsAnswer(new ApiError(ErrorCode.CoordinatorLoadInProgress));
        }

        if (_groups.GetValueOrDefault(call.GroupId) is not ShareGroup group)
        {
            ApiError error = call.IsDeletion ? NoShareGroup(call.GroupId) : MakeShareGroup(call.GroupId, turn);
            if (error.IsError)
            {
                return new SharePartitionsAnswer(error);
            }

            group = (ShareGroup)_groups[call.GroupId];
            group.SettleEmpty(turn);
        }

        if (!group.IsEmpty)
        {
            return new SharePartitionsAnswer(new ApiError(ErrorCode.NonEmptyGroup));
        }

        ShareProgress progress = ProgressOf(call.GroupId);
        if (call.IsDeletion)
        {
            List<Uuid> topicIds = [];
            foreach (PartitionSet<Uuid>.Entry topic in call.Partitions)
            {
                topicIds.Add(topic.Key);
            }

            progress.Forget(topicIds, turn);
        }
        else
        {
            progress.NoteStarted(call.Partitions, turn);
        }

        return new SharePartitionsAnswer(ApiError.None) { Partitions = call.Partitions, Epoch = group.Epoch };
    }

    private ShareProgress ProgressOf(string groupId)
    {
        if (!_progress.TryGetValue(groupId, out ShareProgress? progress))
        {
            _progress.Add(groupId, progress = new ShareProgress(groupId, _environment));
        }

        return progress;
    }

    private void Apply(LoggedProgress record)
    {
        ShareProgress progress = ProgressOf(record.GroupId);
        progress.Apply(record);
        if (progress.IsEmpty && !_groups.ContainsKey(record.GroupId))
        {
            _progress.Remove(record.GroupId);
        }
    }

    private void ApplyShare(GroupRecord record)
    {
        if (record is LoggedProgress progress)
        {
            Apply(progress);
            return;
        }

        if (_groups.GetValueOrDefault(record.GroupId) is not ShareGroup group)
        {
            if (record.IsTombstone)
            {
                return;
            }

            Remove(record.GroupId);
            _groups.Add(record.GroupId, group = new ShareGroup(record.GroupId, _environment, ProgressOf(record.GroupId)));
        }

        group.Apply(record);
        if (record is { Kind: GroupRecordKind.ShareGroupMetadata, IsTombstone: true })
        {
            Remove(record.GroupId);
        }
    }

    private void ResumeShareProgress(Turn turn)
    {
        foreach ((string groupId, ShareProgress progress) in _progress.ToArray())
        {
            progress.ResumeAfterLoad((_groups.GetValueOrDefault(groupId) as ShareGroup)?.Epoch ?? 0, turn);
        }
    }
}

/// <summary>Has a share group go on somewhere else in some partitions, or forget them.</summary>
/// <param name="GroupId">The group.</param>
/// <param name="Partitions">The partitions.</param>
/// <param name="IsDeletion">Whether they are forgotten, with all others of their topics.</param>
internal readonly record struct ShareOffsetsCall(string GroupId, PartitionSet<Uuid> Partitions, bool IsDeletion);

/// <summary>Partitions of which a share group has progress.</summary>
/// <param name="Error">What is wrong with the group.</param>
internal sealed record SharePartitionsAnswer(ApiError Error)
{
    /// <summary>The partitions.</summary>
    public PartitionSet<Uuid> Partitions { get; init; } = PartitionSet<Uuid>.Empty;

    /// <summary>The group's epoch.</summary>
    public int Epoch { get; init; }
}
