using Compat.Coordination.Runtime;

namespace Compat.Coordination.Shares;

/// <summary>Deletes obsolete records. The topic is not compacted, so everything from the oldest current snapshot on must stay.</summary>
internal sealed partial class ShareStateShard
{
    // Roughly one segment. A queue that writes more does not wait for the interval.
    private const int MaxRecordsBetweenPrunings = 10_000;

    // The log end offset at the latest pruning; 0 if there was none since the load.
    private long _prunedAt;
    private bool _isPruning;

    private static long EndOffsetOf(Turn turn) => turn.FirstOffset + turn.Records.Count;

    private void PruneIfGrown(Turn turn)
    {
        if (EndOffsetOf(turn) - _prunedAt > MaxRecordsBetweenPrunings + _states.Count)
        {
            Prune(turn);
        }
    }

    private void Prune(Turn turn)
    {
        if (_isPruning || EndOffsetOf(turn) == _prunedAt)
        {
            return;
        }

        // Like compaction, this rewrites the state when more than half of the records are obsolete. After a load, the snapshots may
        // also keep a large segment of an earlier release alive.
        long needed = FirstNeededOffset(turn);
        bool isMostlyObsolete = EndOffsetOf(turn) - needed > 2L * _states.Count;
        bool mayPinOldSegment = _prunedAt == 0 && needed > 0;
        if (isMostlyObsolete || mayPinOldSegment)
        {
            foreach ((SharePartitionId id, ShareState state) in _states.ToArray())
            {
                turn.TryAppend(new ShareStateRecord(id, state.ToSnapshot(turn.NowMs)));
            }
        }

        _prunedAt = EndOffsetOf(turn);
        _isPruning = true;
        turn.AfterCommit(new PruneWork(this, prune, turn.Leadership.Partition, FirstNeededOffset(turn)));
    }

    private long FirstNeededOffset(Turn turn) => _states.Count == 0 ? EndOffsetOf(turn) : _states.Values.Min(state => state.SnapshotOffset);

    /// <summary>Deletes records once the snapshots that replace them are committed.</summary>
    private sealed class PruneWork(ShareStateShard shard, Action<int, long> prune, int partition, long offset) : PostCommitWork
    {
        public override string Name => "delete old share state";

        public override Task RunAsync(CancellationToken stopped)
        {
            prune(partition, offset);
            return Task.CompletedTask;
        }

        public override void Finish(Turn turn) => shard._isPruning = false;
    }
}
