using Compat.Coordination.Runtime;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Shares;

/// <summary>The delivery state of the share partitions that map to one partition of <c>__share_group_state</c>.</summary>
internal sealed partial class ShareStateShard(ShareCoordinatorConfig config, MetadataLoader metadata, Action<int, long> prune) : ICoordinatorShard
{
    private readonly Dictionary<SharePartitionId, ShareState> _states = [];
    private readonly SetIndex<Uuid, SharePartitionId> _byTopic = new();

    /// <inheritdoc/>
    public CoordinatorRecord? Read(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte>? value) => ShareStateRecord.Read(key, value);

    /// <inheritdoc/>
    public void Apply(CoordinatorRecord record, RecordPosition position)
    {
        var change = (ShareStateRecord)record;
        switch (change.Value)
        {
            case ShareSnapshotValue snapshot:
                GetOrAddState(change.Id).Apply(snapshot, position.Offset);
                break;
            case ShareUpdateValue update:
                // If pruning has deleted this update's snapshot, a newer snapshot or a tombstone follows.
                GetOrAddState(change.Id).Apply(update);
                break;
            default:
                _states.Remove(change.Id);
                _byTopic.Remove(change.Id.TopicId, change.Id);
                break;
        }
    }

    /// <inheritdoc/>
    public void ResumeAfterLoad(Turn turn)
    {
        turn.Repeat(config.PruneIntervalMs, Prune);
        if (_states.Count > 0)
        {
            Uuid[] topicIds = [.. _byTopic.Keys];
            turn.AfterCommit(new DeletedTopicsCheck(turn.Leadership, metadata, (topics, later) => Delete([.. topicIds.Where(id => !topics.TryGet(id, out _))], later)));
        }
    }

    private ShareState GetOrAddState(SharePartitionId id)
    {
        _byTopic.Add(id.TopicId, id);
        return _states.GetOrAdd(id);
    }
}
