using Compat.Coordination.Shares;
using Compat.Wire;

namespace Compat.Coordination.Tests.Shares;

/// <summary>Share coordinators without a log, which can refuse.</summary>
internal sealed class TestShareStates : IShareStates
{
    private readonly Lock _lock = new();
    private readonly Dictionary<SharePartitionId, (ShareStateResult State, DeliveredBatches Batches)> _states = [];

    /// <summary>What all calls are refused with.</summary>
    public ErrorCode Refusal { get; set; }

    /// <summary>Delays the responses to initializations, but not their effect.</summary>
    public Task StartResponses { get; set; } = Task.CompletedTask;

    /// <summary>Delays the responses to the reads and summaries that start while it is set.</summary>
    public Task ReadResponses { get; set; } = Task.CompletedTask;

    /// <summary>How many calls were refused.</summary>
    public int Refused { get; private set; }

    /// <summary>The share partitions that have been begun.</summary>
    public IReadOnlyList<SharePartitionId> Started
    {
        get
        {
            lock (_lock)
            {
                return [.. _states.Keys];
            }
        }
    }

    public ShareStateResult StateOf(SharePartitionId id)
    {
        lock (_lock)
        {
            return _states[id].State;
        }
    }

    public async Task<ShareStateResult> StartAsync(ShareStateStart call)
    {
        ShareStateResult result = await Answer(() => Start(call));
        await StartResponses;
        return result;
    }

    public Task<ShareStateResult> ReadAsync(ShareStateRead call) => AnswerReadAsync(() =>
    {
        (ShareStateResult state, DeliveredBatches batches) = _states[call.Id];
        state = state with { LeaderEpoch = Math.Max(state.LeaderEpoch, call.LeaderEpoch) };
        _states[call.Id] = (state, batches);
        return state with { Batches = [.. batches] };
    });

    public Task<ShareStateResult> WriteAsync(ShareStateWrite call) => Answer(() =>
    {
        if (!_states.TryGetValue(call.Id, out (ShareStateResult State, DeliveredBatches Batches) known))
        {
            return ShareStateResult.Refused(ErrorCode.InvalidRequest);
        }

        (ShareStateResult state, DeliveredBatches batches) = known;
        if (call.LeaderEpoch < state.LeaderEpoch)
        {
            return ShareStateResult.Refused(ErrorCode.FencedLeaderEpoch);
        }

        foreach (DeliveredBatch batch in call.Batches)
        {
            batches.Merge(batch);
        }

        long start = Math.Max(state.StartOffset, call.StartOffset);
        batches.RemoveBefore(start);
        while (batches.Count > 0 && batches[0] is { State: DeliveryState.Acknowledged } first && first.FirstOffset == start)
        {
            start = first.LastOffset + 1;
            batches.RemoveBefore(start);
        }

        _states[call.Id] = (state with { StartOffset = start, ReachedEpoch = call.LeaderEpoch }, batches);
        return ShareStateResult.Done;
    });

    public Task<ShareStateResult> SummarizeAsync(SharePartitionId id) => AnswerReadAsync(() => _states.TryGetValue(id, out var known) ? known.State : new ShareStateResult());

    public Task<ShareStateResult> DeleteAsync(SharePartitionId id) => Answer(() =>
    {
        _states.Remove(id);
        return ShareStateResult.Done;
    });

    private ShareStateResult Start(ShareStateStart call)
    {
        if (!_states.TryGetValue(call.Id, out (ShareStateResult State, DeliveredBatches Batches) known) || known.State.StateEpoch < call.StateEpoch)
        {
            _states[call.Id] = (new ShareStateResult { StateEpoch = call.StateEpoch, LeaderEpoch = known.State?.LeaderEpoch ?? 0, StartOffset = call.StartOffset }, new DeliveredBatches());
        }

        return ShareStateResult.Done;
    }

    private async Task<ShareStateResult> AnswerReadAsync(Func<ShareStateResult> answer)
    {
        ShareStateResult result = await Answer(answer);
        await ReadResponses;
        return result;
    }

    private Task<ShareStateResult> Answer(Func<ShareStateResult> answer)
    {
        lock (_lock)
        {
            if (Refusal == ErrorCode.None)
            {
                return Task.FromResult(answer());
            }

            Refused++;
            return Task.FromResult(ShareStateResult.Refused(Refusal));
        }
    }
}
