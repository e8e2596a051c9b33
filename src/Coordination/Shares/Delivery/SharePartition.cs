using Compat.Log.Timing;
using Compat.Platform;
using Compat.Platform.Background;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Shares.Delivery;

/// <summary>
/// Delivers one partition to a share group, on the leader and for one leader epoch. Locks exist only in memory. An acknowledgement takes effect after the share
/// coordinator has logged it. Thread-safe.
/// </summary>
public sealed partial class SharePartition : IDisposable
{
    // Skipped markers and aborted records are logged late, because they come in series and an acknowledgement usually follows soon.
    private const int SkipsLoggedAfterMs = 1_000;

    private readonly SharePartitionEnvironment _environment;
    private readonly Func<long> _findStart;
    private readonly Func<(long LeaderStart, long End)> _findLog;
    private readonly Action _changed;
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stopped = new();
    private readonly Alarm _alarm;
    private readonly long _startedAt;
    private RepeatedFailure? _backgroundFailure;
    private InFlightRecords? _records;
    private DeliveryJournal? _journal;
    private int _stateEpoch;
    private long _alarmDueMs = long.MaxValue;

    // The checks of the stored state are numbered. These are the last one requested, and the last one that a read has covered.
    private int _requestedCheck;
    private int _completedCheck;

    // The number of pending or failed writes. Their changes exist only in memory.
    private int _unlogged;

    // The number of finished records at the last write. Skipped records finish without an acknowledgement.
    private long _loggedProgress;

    /// <summary>Creates a partition, which delivers nothing until <see cref="LoadAsync"/> completes.</summary>
    /// <param name="id">The share partition.</param>
    /// <param name="leaderEpoch">The epoch in which this broker leads it.</param>
    /// <param name="findStart">The start offset for a group that has never read the partition.</param>
    /// <param name="findLog">The log end offset when this broker became the leader, and the current one.</param>
    /// <param name="changed">Wakes waiting fetches.</param>
    /// <param name="environment">The services that all share partitions use.</param>
    public SharePartition(SharePartitionId id, int leaderEpoch, Func<long> findStart, Func<(long LeaderStart, long End)> findLog, Action changed, SharePartitionEnvironment environment)
    {
        Id = id;
        LeaderEpoch = leaderEpoch;
        _findStart = findStart;
        _findLog = findLog;
        _changed = changed;
        _environment = environment;
        _alarm = new Alarm(this);
        _startedAt = environment.Time.GetTimestamp();
    }

    /// <summary>The share partition.</summary>
    public SharePartitionId Id { get; }

    /// <summary>The epoch in which this broker leads it.</summary>
    public int LeaderEpoch { get; }

    /// <summary>Whether another leader has taken over, or the state was initialized again: the state held here is stale.</summary>
    public bool IsFenced { get; private set; }

    /// <summary>Whether the group's state has arrived from the share coordinator.</summary>
    public bool IsLoaded => Volatile.Read(ref _records) is not null;

    /// <summary>The number of records from the first unfinished one to the last delivered one.</summary>
    public int InFlightCount
    {
        get
        {
            lock (_gate)
            {
                return _records is null ? 0 : (int)(_records.EndOffset - _records.StartOffset);
            }
        }
    }

    private long NowMs => (long)_environment.Time.GetElapsedTime(_startedAt).TotalMilliseconds;

    private DeliveryLimits Limits => _environment.LimitsOf(Id.GroupId);

    private bool IsInDoubt => _completedCheck < _requestedCheck;

    private long Progress => _records!.StartOffset + _records.FinishedCount;

    /// <summary>Acquires the available records for a member.</summary>
    /// <param name="request">The member's request.</param>
    /// <param name="read">Reads the batches from the first offset to at least the second; empty if there are none.</param>
    public IReadOnlyList<DeliveredBatch> Deliver(in Acquisition request, Func<long, long, IReadOnlyList<ReadBatch>> read)
    {
        DeliveryLimits limits = Limits;
        lock (_gate)
        {
            // The log is read under the lock. Otherwise two members would read the same batches, and one read would be wasted.
            long before = -1;
            bool hasSkipped = false;
            while (_records is not null && !IsFenced && !IsInDoubt && _records.FindNext(limits, NowMs) is { } next && next != before)
            {
                IReadOnlyList<ReadBatch> batches = read(next, _records.FindLast(request.MaxRecords, NowMs));
                List<DeliveredBatch> acquired = _records.Acquire(request, next, batches, limits, NowMs);
                if (acquired.Count > 0)
                {
                    Wake(NowMs + limits.LockMs, isNeeded: true);
                    return acquired;
                }

                if (batches.Count == 0)
                {
                    break;
                }

                // All batches were skipped.
                hasSkipped = true;
                before = next;
            }

            Wake(NowMs + SkipsLoggedAfterMs, hasSkipped);
        }

        return [];
    }

    /// <summary>Whether a waiting member may get records now.</summary>
    /// <param name="end">The offset up to which the group may read the log.</param>
    public bool HasNews(long end)
    {
        lock (_gate)
        {
            return IsFenced || (!IsInDoubt && _records?.FindNext(Limits, NowMs) is { } next && next < end);
        }
    }

    /// <summary>Whether all records below an offset are certainly finished. It returns false rather than wait for another member's read.</summary>
    public bool HasFinished(long end)
    {
        if (!_gate.TryEnter())
        {
            return false;
        }

        try
        {
            return !IsFenced && !IsInDoubt && _records?.StartOffset >= end;
        }
        finally
        {
            _gate.Exit();
        }
    }

    /// <summary>The delivery state of a record; null while the state is not loaded or is stale.</summary>
    public RecordDelivery? Find(long offset)
    {
        lock (_gate)
        {
            return _records is null || IsFenced ? null : _records.Find(offset, Limits, NowMs, _journal);
        }
    }

    /// <summary>Drops the records before the log start offset.</summary>
    public void RemoveBefore(long offset)
    {
        lock (_gate)
        {
            _records?.RemoveBefore(offset);
        }
    }

    /// <summary>Applies a member's acknowledgements, and completes when they are logged.</summary>
    public async Task<ErrorCode> AcknowledgeAsync(string memberId, IReadOnlyList<Acknowledgement> acknowledgements)
    {
        StateChange change;
        ShareStateWrite write;
        bool hasMadeRoom;
        lock (_gate)
        {
            if (_records is null || IsFenced)
            {
                return ErrorCode.NotLeaderOrFollower;
            }

            // No leader can have delivered records beyond the log end.
            long end = _findLog().End;
            if (acknowledgements.Any(acknowledgement => acknowledgement.LastOffset >= end))
            {
                return ErrorCode.InvalidRequest;
            }

            DeliveryLimits limits = Limits;
            bool wasFull = _records.FindNext(limits, NowMs) is null;
            ErrorCode refusal = _records.Acknowledge(memberId, acknowledgements, limits, NowMs, out change);
            if (refusal != ErrorCode.None || change.Batches.Count == 0)
            {
                return refusal;
            }

            write = WriteOf(change);
            hasMadeRoom = wasFull && _records.FindNext(limits, NowMs) is not null;
        }

        Task<ShareStateResult> writing = _environment.States.WriteAsync(write);
        if (hasMadeRoom)
        {
            _changed();
        }

        ShareStateResult answer = await writing.ConfigureAwait(false);
        bool mustWake;
        lock (_gate)
        {
            // If the write failed, the member keeps the records.
            _unlogged--;
            DeliveryLimits limits = Limits;
            _records.Complete(change, answer.ErrorCode == ErrorCode.None, limits, NowMs);
            if (answer.ErrorCode == ErrorCode.None)
            {
                _journal!.Note(change.Batches, acknowledgements, limits);
            }

            IsFenced |= IsPermanentFailure(answer.ErrorCode);
            WakeWhenDue();

            mustWake = IsFenced || change.Batches.Any(batch => batch.State == DeliveryState.Available);
        }

        if (mustWake)
        {
            _changed();
        }

        if (answer.ErrorCode == ErrorCode.None)
        {
            WriteDeadLetters(change.Batches, acknowledgements);
        }

        return IsPermanentFailure(answer.ErrorCode) ? ErrorCode.NotLeaderOrFollower : answer.ErrorCode;
    }

    /// <summary>Releases a member's records, for example when its connection closes.</summary>
    /// <param name="memberId">The member.</param>
    /// <param name="acquired">The records that it has just acquired; null for all its records.</param>
    public Task ReleaseAsync(string memberId, IReadOnlyList<DeliveredBatch>? acquired = null) =>
        ReleaseAsync((records, limits) => records.Release(memberId, limits, acquired?[0].FirstOffset ?? 0, acquired?[^1].LastOffset ?? long.MaxValue));

    /// <summary>Unloads the partition if a reload would lose nothing: no record is acquired or waiting for its dead letter, and all changes are logged.</summary>
    public bool TryRetire()
    {
        lock (_gate)
        {
            // A reload would restart the backoff of released records. A partition that is not loaded may retire, because its group may not exist.
            if (_unlogged > 0 || (_records is { } records && (!records.IsIdle || (Limits.PauseMs > 0 && records.HasReleased))))
            {
                return false;
            }

            IsFenced = true;
        }

        Dispose();
        return true;
    }

    /// <summary>The group, the partition and the in-flight range, for log lines.</summary>
    public override string ToString()
    {
        lock (_gate)
        {
            string progress = _records is null ? "is not loaded" : $"has {_records.StartOffset} to {_records.EndOffset} in flight";
            return $"{Id} in epoch {LeaderEpoch} {progress}, {_unlogged} changes are not logged{(IsFenced ? ", is fenced" : "")}";
        }
    }

    /// <summary>Stops delivery. The next leader redelivers the acquired records.</summary>
    public void Dispose()
    {
        bool wasRefused = IsFenced && _records is null;
        IsFenced = true;
        _stopped.Cancel();
        _environment.Deadlines.Cancel(_alarm);

        // A woken read replaces this partition. A former leader's load is refused every time, so that read would wake itself without end.
        if (!wasRefused)
        {
            _changed();
        }
    }

    private static bool IsFencing(ErrorCode error) => error is ErrorCode.FencedLeaderEpoch or ErrorCode.FencedStateEpoch;

    /// <summary>Whether a write failed permanently. INVALID_REQUEST means that the state does not exist, because the group was deleted.</summary>
    private static bool IsPermanentFailure(ErrorCode error) => IsFencing(error) || error == ErrorCode.InvalidRequest;

    private async Task ReleaseAsync(Func<InFlightRecords, DeliveryLimits, StateChange> release)
    {
        ShareStateWrite write;
        StateChange change;
        lock (_gate)
        {
            if (_records is null || IsFenced || ((change = release(_records, Limits)).Batches.Count == 0 && Progress <= _loggedProgress))
            {
                return;
            }

            _journal!.Note(change.Batches, [], Limits);
            write = WriteOf(change);
        }

        if (change.Batches.Count > 0)
        {
            // Other members may acquire them before the write. If it fails, a later leader counts one delivery less.
            _changed();
        }

        ShareStateResult answer = await _environment.States.WriteAsync(write).ConfigureAwait(false);
        lock (_gate)
        {
            _unlogged -= answer.ErrorCode == ErrorCode.None || change.Batches.Count == 0 ? 1 : 0;
            IsFenced |= IsPermanentFailure(answer.ErrorCode);
            if (answer.ErrorCode != ErrorCode.None)
            {
                // The failed write may have been the last one with the group's progress.
                _loggedProgress = 0;
                Wake(NowMs + SkipsLoggedAfterMs, isNeeded: !IsFenced);
            }
        }

        if (IsFenced)
        {
            // The next read loads the new state, which may have records to deliver.
            _changed();
        }

        WriteDeadLetters(change.Batches);
    }

    /// <summary>Runs one attempt of retried background work, and logs an exception as a failure.</summary>
    private async Task<bool> TryAsync(Func<Task<bool>> attempt)
    {
        try
        {
            return await attempt().ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            _backgroundFailure ??= new RepeatedFailure(_environment.Time);
            if (!_stopped.IsCancellationRequested && _backgroundFailure.ShouldLog(exception.Message))
            {
                LogRetrying(_environment.Logger, Id, exception);
            }

            return false;
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Background work on share partition {Partition} failed and will be retried")]
    private static partial void LogRetrying(ILogger logger, SharePartitionId partition, Exception exception);

    private Task PauseAsync(TimeSpan pause) => Task.Delay(pause, _environment.Time, _stopped.Token).ContinueWith(static _ => { }, TaskScheduler.Default);

    private ShareStateWrite WriteOf(StateChange change)
    {
        _unlogged++;
        int finished = _records!.FinishedCount;
        _loggedProgress = _records.StartOffset + finished;
        return new(Id, _stateEpoch, LeaderEpoch, _records.StartOffset, finished, [.. change.Batches]);
    }

    private void WakeWhenDue()
    {
        long next = _records!.NextDueMs(NowMs);
        Wake(next, isNeeded: next < long.MaxValue && !IsFenced);
    }

    private void Wake(long dueMs, bool isNeeded)
    {
        if (isNeeded && dueMs < _alarmDueMs)
        {
            _environment.Deadlines.Cancel(_alarm);
            _environment.Deadlines.Schedule(_alarm, TimeSpan.FromMilliseconds(dueMs - NowMs));
            _alarmDueMs = dueMs;
        }
    }

    private void OnAlarm()
    {
        lock (_gate)
        {
            // Reset before the release, because a member that acquires the records may need the next alarm.
            _alarmDueMs = long.MaxValue;
        }

        _environment.Time.StartWork("share lock expiry", OnFailure.Continue, () => ReleaseAsync((records, limits) => records.ReleaseExpired(limits, NowMs)));
        lock (_gate)
        {
            WakeWhenDue();
        }

        // A backoff may have expired too.
        _changed();
    }

    /// <summary>Fires when a record's lock or backoff expires.</summary>
    private sealed class Alarm(SharePartition partition) : Deadline
    {
        public override void Pass() => partition.OnAlarm();
    }
}
