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
                // An update always follows its snapshot, because pruning stops at the oldest current snapshot.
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

    /// <summary>
    /// Deletes the records before the oldest current snapshot. An idle share partition would block that, so it gets a new snapshot once the log has grown far enough past
    /// its old one.
    /// </summary>
    private void Prune(Turn turn)
    {
        if (_states.Count == 0)
        {
            return;
        }

        long end = turn.FirstOffset + turn.Records.Count;
        long needed = _states.Values.Min(state => state.SnapshotOffset);
        if (end - needed <= 2L * _states.Count * (config.UpdatesPerSnapshot + 1))
        {
            return;
        }

        long recent = end - ((long)_states.Count * (config.UpdatesPerSnapshot + 1));
        foreach ((SharePartitionId id, ShareState state) in _states.Where(each => each.Value.SnapshotOffset < recent).ToArray())
        {
            turn.TryAppend(new ShareStateRecord(id, state.ToSnapshot(turn.NowMs)));
        }

        turn.AfterCommit(new PruneWork(prune, turn.Leadership.Partition, _states.Values.Min(state => state.SnapshotOffset)));
    }

    /// <summary>Deletes records once the snapshots that replace them are committed.</summary>
    private sealed class PruneWork(Action<int, long> prune, int partition, long offset) : PostCommitWork
    {
        public override string Name => "delete old share state";

        public override Task RunAsync(CancellationToken stopped)
        {
            prune(partition, offset);
            return Task.CompletedTask;
        }
    }
}
