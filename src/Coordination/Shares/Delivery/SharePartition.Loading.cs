using Compat.Platform;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Shares.Delivery;

/// <summary>Loading the group's state from the share coordinator.</summary>
public sealed partial class SharePartition
{
    private static Backoff LoadRetries => Backoff.FromMilliseconds(20, 1_000);

    /// <summary>Finds the offset at which a leader epoch ends in the log, or -1.</summary>
    public Func<int, long> FindEpochEnd { get; init; } = static _ => -1;

    /// <summary>Whether this broker still leads the partition in <see cref="LeaderEpoch"/>.</summary>
    public Func<bool> IsLeading { get; init; } = static () => true;

    /// <summary>Loads the state that the previous leader logged.</summary>
    public Task LoadAsync() => RepeatAsync(TryLoadAsync);

    /// <summary>
    /// Checks whether the group was deleted or reset while it had no members and this object stayed in service. No records are delivered until the check completes.
    /// </summary>
    public Task ConfirmAsync() => CheckStoredStateAsync();

    /// <summary>Like <see cref="ConfirmAsync"/>, with a result.</summary>
    /// <returns>False if the state could not be read, and a later check has taken over the retries.</returns>
    public async Task<bool> CheckStoredStateAsync()
    {
        int check;
        lock (_gate)
        {
            // A load in progress may have read the old state.
            IsFenced |= _records is null;
            check = ++_requestedCheck;
        }

        if (IsFenced)
        {
            _changed();
        }

        await RepeatAsync(async () => await TryConfirmAsync(check).ConfigureAwait(false) || check < Volatile.Read(ref _requestedCheck)).ConfigureAwait(false);
        return IsFenced || check <= Volatile.Read(ref _completedCheck);
    }

    private async Task RepeatAsync(Func<Task<bool>> attempt)
    {
        for (int failures = 1; !_stopped.IsCancellationRequested && !IsFenced; failures++)
        {
            if (await TryAsync(attempt).ConfigureAwait(false))
            {
                _changed();
                return;
            }

            await PauseAsync(LoadRetries.After(failures)).ConfigureAwait(false);
        }
    }

    private async Task<bool> TryConfirmAsync(int check)
    {
        ShareStateResult state = await _environment.States.SummarizeAsync(Id).ConfigureAwait(false);
        if (state.ErrorCode != ErrorCode.None)
        {
            return false;
        }

        lock (_gate)
        {
            // A recreated group may have the same epoch, but it has no start offset yet.
            IsFenced |= state.StateEpoch != _stateEpoch || state.StartOffset == ShareState.NoStartOffset;
            _completedCheck = Math.Max(_completedCheck, check);
        }

        return true;
    }

    private async Task<bool> TryLoadAsync()
    {
        ShareStateResult state = await _environment.States.ReadAsync(new ShareStateRead(Id, LeaderEpoch)).ConfigureAwait(false);
        lock (_gate)
        {
            IsFenced |= IsFencing(state.ErrorCode);
        }

        return state.ErrorCode == ErrorCode.None && await DropLostRecordsAsync(state).ConfigureAwait(false) is { } left && await TryBeginAsync(left).ConfigureAwait(false);
    }

    /// <summary>Removes the state of records that the log has lost through a disk or power failure. New records reuse their offsets and would count as finished.</summary>
    /// <returns>The remaining state; null if it could not be logged, or if the leadership has ended.</returns>
    private async ValueTask<ShareStateResult?> DropLostRecordsAsync(ShareStateResult state)
    {
        (long leaderStart, long end) = _findLog();
        if (state.ReachedEpoch >= 0 && FindEpochEnd(state.ReachedEpoch) is >= 0 and long epochEnd)
        {
            // New records may already have filled the gap, but they belong to later epochs.
            leaderStart = epochEnd;
            end = epochEnd;
        }

        // The state may arrive after a reset, or after the leadership has ended. A former leader's log proves nothing.
        if (IsFenced || !IsLeading())
        {
            IsFenced = true;
            return null;
        }

        long reached = state.Batches.Select(batch => batch.LastOffset + 1).Append(state.StartOffset).Max();
        if (reached <= end)
        {
            return state;
        }

        // Only a leader's writes prove that the records existed. An administrator can set a start offset beyond the end.
        if (state.ReachedEpoch < 0 && state.Batches.Count == 0)
        {
            LogAhead(_environment.Logger, Id, reached, end);
            return state;
        }

        LogLost(_environment.Logger, Id, reached, end, leaderStart);
        ShareStateResult left = state with
        {
            StateEpoch = state.StateEpoch + 1,
            StartOffset = Math.Min(state.StartOffset, leaderStart),
            Batches = [.. state.Batches.Where(batch => batch.FirstOffset < leaderStart).Select(batch => batch with { LastOffset = Math.Min(batch.LastOffset, leaderStart - 1) })],
        };
        ShareStateResult begun = await _environment.States.StartAsync(new ShareStateStart(Id, left.StateEpoch, left.StartOffset)).ConfigureAwait(false);
        if (begun.ErrorCode == ErrorCode.None)
        {
            begun = await _environment.States.WriteAsync(new ShareStateWrite(Id, left.StateEpoch, LeaderEpoch, left.StartOffset, 0, left.Batches)).ConfigureAwait(false);
        }

        return begun.ErrorCode == ErrorCode.None ? left : null;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Share partition {Partition} was read up to offset {Reached}, but its log ends at {End}, so records are lost. The group continues from offset {LeaderStart}.")]
    private static partial void LogLost(ILogger logger, SharePartitionId partition, long reached, long end, long leaderStart);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Share partition {Partition} starts at offset {Start}, but its log ends at {End}. The group will skip the records in between. "
        + "To deliver them, stop its members and run kafka-share-groups --reset-offsets.")]
    private static partial void LogAhead(ILogger logger, SharePartitionId partition, long start, long end);

    private async ValueTask<bool> TryBeginAsync(ShareStateResult state)
    {
        long start = state.StartOffset;
        if (start == ShareState.NoStartOffset)
        {
            // Log it at once. Otherwise the next leader would start at a later log end, and the group would miss the records in between.
            start = _findStart();
            ShareStateResult logged = await _environment.States.WriteAsync(new ShareStateWrite(Id, state.StateEpoch, LeaderEpoch, start, 0, [])).ConfigureAwait(false);
            if (logged.ErrorCode != ErrorCode.None)
            {
                return false;
            }
        }

        lock (_gate)
        {
            _stateEpoch = state.StateEpoch;
            _records = new InFlightRecords(start, state.Batches, Limits, NowMs);
            _journal = _environment.Journals.Open(this, state, _records);
            _loggedProgress = Progress;
            WakeWhenDue();
        }

        WriteDeadLetters(state.Batches);
        return true;
    }
}
