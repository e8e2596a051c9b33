using Compat.Coordination.Logs;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Shares;

/// <summary>The requests of group coordinators and partition leaders.</summary>
internal sealed partial class ShareStateShard
{
    public static readonly Decision<ShareStateShard, ShareStateStart, ShareStateResult> StartDecision =
        new("initialize-share-state", static (shard, call, turn) => shard.Start(call, turn), static (_, error) => ShareStateResult.Refused(error));

    public static readonly Decision<ShareStateShard, ShareStateRead, ShareStateResult> ReadDecision =
        new("read-share-state", static (shard, call, turn) => shard.Read(call, turn), static (_, error) => ShareStateResult.Refused(error));

    public static readonly Query<ShareStateShard, ShareStateCall, ShareStateResult> SummarizeDecision =
        new("summarize-share-state", static (shard, call, _) => shard.Summarize(call.Id), static (_, error) => ShareStateResult.Refused(error));

    public static readonly Decision<ShareStateShard, ShareStateWrite, ShareStateResult> WriteDecision =
        new("write-share-state", static (shard, call, turn) => shard.Write(call, turn), static (_, error) => ShareStateResult.Refused(error));

    public static readonly Decision<ShareStateShard, ShareStateCall, ShareStateResult> DeleteDecision =
        new("delete-share-state", static (shard, call, turn) => shard.Delete(call.Id, turn), static (_, error) => ShareStateResult.Refused(error));

    public static readonly Decision<ShareStateShard, IReadOnlyCollection<Uuid>, ShareStateResult> TopicsDeletedDecision =
        new("delete-share-state-of-topics", static (shard, topicIds, turn) => shard.Delete(topicIds, turn), static (_, error) => ShareStateResult.Refused(error));

    private static ShareStateResult NotInitialized { get; } =
        ShareStateResult.Refused(ErrorCode.InvalidRequest, "The state of the share partition was not initialized.");

    private ShareStateResult Start(ShareStateStart call, Turn turn)
    {
        _states.TryGetValue(call.Id, out ShareState? known);
        if (known?.StateEpoch > call.StateEpoch)
        {
            return ShareStateResult.Refused(ErrorCode.FencedStateEpoch);
        }

        bool isBegun = known is not null && (call.StartOffset == ShareState.NoStartOffset
            ? known.StateEpoch == call.StateEpoch || known.StartOffset != ShareState.NoStartOffset
            : known.StateEpoch == call.StateEpoch && known.StartOffset == call.StartOffset);
        if (isBegun)
        {
            // A retry after a lost response, perhaps by the next group coordinator in a later epoch. The group may have advanced since then.
            return ShareStateResult.Done;
        }

        return Append(turn, new ShareStateRecord(call.Id, new ShareSnapshotValue
        {
            SnapshotEpoch = known is null ? 0 : known.SnapshotEpoch + 1,
            StateEpoch = call.StateEpoch,
            StartOffset = call.StartOffset,
            DeliveryCompleteCount = call.StartOffset == ShareState.NoStartOffset ? ShareState.NoCount : 0,
            CreateTimestamp = turn.NowMs,
            WriteTimestamp = turn.NowMs,
        }));
    }

    private ShareStateResult Read(ShareStateRead call, Turn turn)
    {
        if (!_states.TryGetValue(call.Id, out ShareState? state))
        {
            return NotInitialized;
        }

        if (call.LeaderEpoch < state.LeaderEpoch)
        {
            return ShareStateResult.Refused(ErrorCode.FencedLeaderEpoch);
        }

        if (call.LeaderEpoch > state.LeaderEpoch)
        {
            // The epoch is logged before the response. Otherwise the previous leader could write changes that the new one never sees.
            turn.Append(UpdateOf(call.Id, state, call.LeaderEpoch, []));
        }

        int reachedEpoch = state.ReachedEpoch < call.LeaderEpoch ? state.ReachedEpoch : LogPosition.NoEpoch;
        return Summarize(call.Id) with { Batches = [.. state.Batches], ReachedEpoch = reachedEpoch };
    }

    private ShareStateResult Summarize(in SharePartitionId id) => _states.TryGetValue(id, out ShareState? state)
        ? new ShareStateResult
        {
            StateEpoch = state.StateEpoch,
            LeaderEpoch = state.LeaderEpoch,
            StartOffset = state.StartOffset,
            DeliveryCompleteCount = state.DeliveryCompleteCount,
        }
        : new ShareStateResult();

    private ShareStateResult Write(ShareStateWrite call, Turn turn)
    {
        if (!_states.TryGetValue(call.Id, out ShareState? state))
        {
            return NotInitialized;
        }

        if (call.LeaderEpoch < state.LeaderEpoch)
        {
            return ShareStateResult.Refused(ErrorCode.FencedLeaderEpoch);
        }

        if (call.StateEpoch < state.StateEpoch)
        {
            return ShareStateResult.Refused(ErrorCode.FencedStateEpoch);
        }

        ShareStateResult answer = Append(turn, UpdateOf(call.Id, state, call.LeaderEpoch, call.Batches, call.StartOffset, call.DeliveryCompleteCount));
        if (state.Updates > config.UpdatesPerSnapshot)
        {
            // If the snapshot is too large, the next update tries again, usually with fewer batches.
            turn.TryAppend(new ShareStateRecord(call.Id, state.ToSnapshot(turn.NowMs)));
        }

        PruneIfGrown(turn);
        return answer;
    }

    private ShareStateResult Delete(in SharePartitionId id, Turn turn)
    {
        if (_states.ContainsKey(id))
        {
            turn.Append(new ShareStateRecord(id, null));
        }

        return ShareStateResult.Done;
    }

    private ShareStateResult Delete(IReadOnlyCollection<Uuid> topicIds, Turn turn)
    {
        foreach (SharePartitionId id in topicIds.SelectMany(_byTopic.Of).ToArray())
        {
            Delete(id, turn);
        }

        return ShareStateResult.Done;
    }

    private static ShareStateResult Append(Turn turn, CoordinatorRecord record) => turn.TryAppend(record)
        ? ShareStateResult.Done
        : ShareStateResult.Refused(ErrorCode.InvalidRequest, "The state is larger than the largest record of the log.");

    /// <summary>An update that never lowers the start offset, because writes may be reordered.</summary>
    private static ShareStateRecord UpdateOf(
        in SharePartitionId id, ShareState state, int leaderEpoch, IReadOnlyList<DeliveredBatch> batches, long startOffset = ShareState.NoStartOffset, int count = ShareState.NoCount)
    {
        long newStart = Math.Max(startOffset, state.StartOffset);
        return new ShareStateRecord(id, new ShareUpdateValue
        {
            SnapshotEpoch = state.SnapshotEpoch,
            LeaderEpoch = leaderEpoch,
            StartOffset = newStart,
            DeliveryCompleteCount = startOffset > state.StartOffset ? count
                : startOffset == state.StartOffset ? Math.Max(count, state.DeliveryCompleteCount)
                : state.DeliveryCompleteCount,
            StateBatches =
            [
                .. batches.Where(batch => batch.LastOffset >= newStart).Select(batch => new ShareUpdateValue.StateBatch
                {
                    FirstOffset = Math.Max(batch.FirstOffset, newStart),
                    LastOffset = batch.LastOffset,
                    DeliveryState = (sbyte)batch.State,
                    DeliveryCount = batch.DeliveryCount,
                }),
            ],
        });
    }
}
