using Compat.Coordination.Groups.Classic;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Consumer;
using Compat.Coordination.Groups.Offsets;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Groups.Share;
using Compat.Coordination.Groups.Streams;
using Compat.Coordination.Runtime;
using Compat.Replication.Controller;
using Compat.Wire;

namespace Compat.Coordination.Groups;

/// <summary>The groups and offsets of one partition of <c>__consumer_offsets</c>. A group exists if the log has a group record or a committed offset for it.</summary>
/// <param name="config">The broker's settings.</param>
/// <param name="environment">The services that all groups share.</param>
/// <param name="configOf">A group's current settings; null if groups have none. Every heartbeat calls it, so it returns the same object until a setting changes.</param>
internal sealed partial class GroupShard(GroupCoordinatorConfig config, GroupEnvironment environment, Func<string, GroupCoordinatorConfig>? configOf = null) : ICoordinatorShard
{
    private readonly Dictionary<string, Group> _groups = [];
    private readonly CommittedOffsets _offsets = new(config.OffsetMetadataMaxBytes, config.OffsetsRetentionMs, environment.Metrics);
    private readonly ClassicGroupLimits _classicLimits = new(config.MaxSize, config.InitialRebalanceDelayMs, GroupCoordinatorConfig.NewMemberJoinTimeoutMs);

    /// <summary>The groups by id.</summary>
    public IReadOnlyDictionary<string, Group> Groups => _groups;

    /// <inheritdoc/>
    public CoordinatorRecord? Read(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte>? value) => GroupRecords.Read(key, value);

    /// <inheritdoc/>
    public void Apply(CoordinatorRecord record, RecordPosition position)
    {
        switch (record)
        {
            case OffsetCommitRecord commit:
                if (commit.Value is not null && !_groups.ContainsKey(commit.Key.Group))
                {
                    Replace(new ClassicGroup(commit.Key.Group, commit.Value.CommitTimestamp, _classicLimits, environment));
                }

                _offsets.Apply(commit, position);
                break;
            case GroupMetadataRecord { Key.Group: var groupId, Value: { } value }:
                (Find(groupId) as ClassicGroup ?? Replace(new ClassicGroup(groupId, value.CurrentStateTimestamp, _classicLimits, environment))).Apply(value);
                break;
            case GroupMetadataRecord deletion:
                Remove(deletion.Key.Group);
                break;
            case GroupRecord { Kind: GroupRecordKind.ShareGroupStatePartitionMetadata } progress:
                ApplyProgress(progress);
                break;
            case GroupRecord assigned:
                Apply(assigned);
                break;
            default:
                throw new ArgumentException($"A {record.GetType().Name} is not a group coordinator record.", nameof(record));
        }
    }

    /// <inheritdoc/>
    public void ApplyTransactionEnd(long producerId, bool committed) => _offsets.ApplyTransactionEnd(producerId, committed);

    /// <inheritdoc/>
    public void ResumeAfterLoad(Turn turn)
    {
        foreach (Group group in _groups.Values.ToArray())
        {
            group.ResumeAfterLoad(turn);
        }

        foreach ((string groupId, ShareProgress progress) in _progress.ToArray())
        {
            progress.ResumeAfterLoad((Find(groupId) as ShareGroup)?.Epoch ?? 0, turn);
        }

        WatchLoadedMembers(turn);
        turn.Repeat(config.OffsetsRetentionCheckIntervalMs, RemoveExpired);
        if (_offsets.Topics() is { Length: > 0 } topics)
        {
            turn.AfterCommit(new DeletedTopicsCheck(
                turn.Leadership, environment.Metadata, (image, later) => _offsets.DeleteTopics(topics.Where(topic => !topic.ExistsIn(image)), later)));
        }
    }

    /// <inheritdoc/>
    public IEnumerable<Reply> Waiting() =>
        _groups.Values.SelectMany(group => group.Waiting()).Concat(_watches.Values.SelectMany(watch => watch.Waiting));

    private Group? Find(string groupId) => _groups.GetValueOrDefault(groupId);

    private ApiError NotFound(string groupId, string type) =>
        new(ErrorCode.GroupIdNotFound, _groups.ContainsKey(groupId) ? $"Group {groupId} is not a {type} group." : $"Group {groupId} not found.");

    private void Apply(GroupRecord record)
    {
        string groupId = record.GroupId;
        switch (record.Kind)
        {
            case >= GroupRecordKind.StreamsGroupMetadata:
                GroupOf(record, () => new StreamsGroup(groupId, () => ConfigOf(groupId).Streams, environment))?.Apply(record);
                break;
            case >= GroupRecordKind.ShareGroupMemberMetadata and <= GroupRecordKind.ShareGroupCurrentMemberAssignment:
                GroupOf(record, () => new ShareGroup(groupId, () => ConfigOf(groupId).Share, environment, ProgressOf(groupId)))?.Apply(record);
                break;
            default:
                GroupOf(record, () => new ConsumerGroup(groupId, () => ConfigOf(groupId).Consumer, _classicLimits, environment, ResumeAsClassic))?.Apply(record);
                break;
        }

        if (record.IsTombstone && (Find(groupId), record.Kind) is (ConsumerGroup, GroupRecordKind.ConsumerGroupMetadata)
            or (ShareGroup, GroupRecordKind.ShareGroupMetadata) or (StreamsGroup, GroupRecordKind.StreamsGroupMetadata))
        {
            Remove(groupId);
        }
    }

    private GroupCoordinatorConfig ConfigOf(string groupId) => configOf?.Invoke(groupId) ?? config;

    private void ResumeAsClassic(string groupId, Turn turn) => _groups[groupId].ResumeAfterLoad(turn);

    // Older offsets may have made it a classic group. A tombstone creates no group, because Kafka deletes a topology after its group.
    private TGroup? GroupOf<TGroup>(GroupRecord record, Func<TGroup> create)
        where TGroup : Group => Find(record.GroupId) as TGroup ?? (record.IsTombstone ? null : Replace(create()));

    private TGroup Replace<TGroup>(TGroup group)
        where TGroup : Group
    {
        Remove(group.GroupId);
        _groups.Add(group.GroupId, group);
        return group;
    }

    private void Remove(string groupId)
    {
        if (_groups.Remove(groupId, out Group? removed))
        {
            removed.MarkDead();
        }
    }
}
