using Compat.Log.Timing;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Shares.Delivery;

/// <summary>
/// A partition as its leader delivers it to a share group, in one leader epoch. What members have is known only here; what has become of records is logged
/// by the share coordinator before it counts. All methods may be called from any thread.
/// </summary>
public sealed partial class SharePartition : IDisposable
{
    // Markers and aborted records go by one after the other, and most of the time a member says something soon.
    private const int SkipsLoggedAfterMs = 1_000;

    private readonly SharePartitionEnvironment _environment;
    private readonly Func<long> _findStart;
    private readonly Func<(long LeaderStart, long End)> _findLog;
    private readonly Action _changed;
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stopped = new();
    private readonly Alarm _alarm;
    private readonly long _startedAt;
    private InFlightRecords? _records;
    private DeliveryJournal? _journal;
    private int _stateEpoch;
    private bool _isInDoubt;
    private long _alarmDueMs = long.MaxValue;

    // Changes that are being logged, and those that could not be: they are known here alone.
    private int _unlogged;

    // How many records were finished by the last change. Those that nobody gets are finished without anybody saying so.
    private long _loggedProgress;

    /// <summary>Makes a partition that is not served before <see cref="LoadAsync"/> has ended.</summary>
    /// <param name="id">The share partition.</param>
    /// <param name="leaderEpoch">The epoch in which this broker leads it.</param>
    /// <param name="findStart">Where a group begins that has never read it.</param>
    /// <param name="findLog">Where the log ended when this broker became the leader, and where it ends now.</param>
    /// <param name="changed">Has members that wait look again.</param>
    /// <param name="environment">What it has in common with others.</param>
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

    /// <summary>How many records are between the first that is not finished and the last that was delivered.</summary>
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

    private long Progress => _records!.StartOffset + _records.FinishedCount;

    /// <summary>Gives a member records, as far as there are any for it.</summary>
    /// <param name="request">What it asks for.</param>
    /// <param name="read">Reads the log from an offset on, up to the batch with another offset or further; nothing if there is nothing.</param>
    public IReadOnlyList<DeliveredBatch> Deliver(in Acquisition request, Func<long, long, IReadOnlyList<ReadBatch>> read)
    {
        DeliveryLimits limits = Limits;
        lock (_gate)
        {
            // The log is read with the lock held: two members that read the same would both have done it for one.
            long before = -1;
            bool hasSkipped = false;
            while (_records is not null && !IsFenced && !_isInDoubt && _records.FindNext(limits, NowMs) is { } next && next != before)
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

                // All of it was to be skipped.
                hasSkipped = true;
                before = next;
            }

            Wake(NowMs + SkipsLoggedAfterMs, hasSkipped);
        }

        return [];
    }

    /// <summary>Whether there may be something for a member that waits.</summary>
    /// <param name="end">Up to where the group may read the log.</param>
    public bool HasNews(long end)
    {
        lock (_gate)
        {
            return IsFenced || (!_isInDoubt && _records?.FindNext(Limits, NowMs) is { } next && next < end);
        }
    }

    /// <summary>What has become of a record; null while the state is not loaded or is obsolete.</summary>
    public RecordDelivery? Find(long offset)
    {
        lock (_gate)
        {
            return _records is null || IsFenced ? null : _records.Find(offset, Limits, NowMs, _journal);
        }
    }

    /// <summary>Leaves out what the log no longer has.</summary>
    public void RemoveBefore(long offset)
    {
        lock (_gate)
        {
            _records?.RemoveBefore(offset);
        }
    }

    /// <summary>Takes note of what a member says of its records; answered once that is logged.</summary>
    public async Task<ErrorCode> AcknowledgeAsync(string memberId, IReadOnlyList<Acknowledgement> acknowledgements)
    {
        StateChange change;
        ShareStateWrite write;
        lock (_gate)
        {
            if (_records is null || IsFenced)
            {
                return ErrorCode.NotLeaderOrFollower;
            }

            // No leader can have given records that there are not.
            long end = _findLog().End;
            if (acknowledgements.Any(acknowledgement => acknowledgement.LastOffset >= end))
            {
                return ErrorCode.InvalidRequest;
            }

            ErrorCode refusal = _records.Acknowledge(memberId, acknowledgements, Limits, NowMs, out change);
            if (refusal != ErrorCode.None || change.Batches.Count == 0)
            {
                return refusal;
            }

            write = WriteOf(change);
        }

        ShareStateAnswer answer = await _environment.States.WriteAsync(write).ConfigureAwait(false);
        bool isNews;
        lock (_gate)
        {
            // If it failed, the records are with their member as before.
            _unlogged--;
            DeliveryLimits limits = Limits;
            bool wasFull = _records.FindNext(limits, NowMs) is null;
            _records.Complete(change, answer.ErrorCode == ErrorCode.None, limits, NowMs);
            if (answer.ErrorCode == ErrorCode.None)
            {
                _journal!.Note(change.Batches, acknowledgements, limits);
            }

            IsFenced |= IsOver(answer.ErrorCode);
            WakeWhenDue();

            // Members that wait have looked. Records that are done are no news to them, unless there was no room for others.
            isNews = IsFenced || wasFull || change.Batches.Any(batch => batch.State == DeliveryState.Available);
        }

        if (isNews)
        {
            _changed();
        }

        if (answer.ErrorCode == ErrorCode.None)
        {
            WriteDeadLetters(change.Batches, acknowledgements);
        }

        return IsOver(answer.ErrorCode) ? ErrorCode.NotLeaderOrFollower : answer.ErrorCode;
    }

    /// <summary>Gives records of a member to others, as when its connection is gone.</summary>
    /// <param name="memberId">The member.</param>
    /// <param name="acquired">What it was just given; null for all that it has.</param>
    public Task ReleaseAsync(string memberId, IReadOnlyList<DeliveredBatch>? acquired = null) =>
        ReleaseAsync((records, limits) => records.Release(memberId, limits, acquired?[0].FirstOffset ?? 0, acquired?[^1].LastOffset ?? long.MaxValue));

    /// <summary>
    /// Ends its service if it can be loaded again as it is: nobody has records, none is on its way to the dead-letter topic, and everything is logged.
    /// </summary>
    public bool TryRetire()
    {
        lock (_gate)
        {
            // After a load it is unknown since when records wait, so each waits for a whole pause. One that is not loaded yet may be of a group that
            // does not exist.
            if (_unlogged > 0 || (_records is { } records && (!records.IsIdle || (Limits.PauseMs > 0 && records.HasReleased))))
            {
                return false;
            }

            IsFenced = true;
        }

        Dispose();
        return true;
    }

    /// <summary>Which partition of which group, and how far the group is, for log lines.</summary>
    public override string ToString()
    {
        lock (_gate)
        {
            string progress = _records is null ? "is not loaded" : $"has {_records.StartOffset} to {_records.EndOffset} in flight";
            return $"{Id} in epoch {LeaderEpoch} {progress}, {_unlogged} changes are not logged{(IsFenced ? ", is fenced" : "")}";
        }
    }

    /// <summary>Ends its service; what members have comes back with the next leader.</summary>
    public void Dispose()
    {
        IsFenced = true;
        _stopped.Cancel();
        _environment.Deadlines.Cancel(_alarm);
        _changed();
    }

    private static bool IsFencing(ErrorCode error) => error is ErrorCode.FencedLeaderEpoch or ErrorCode.FencedStateEpoch;

    /// <summary>Whether a write was refused for good. INVALID_REQUEST says that there is no such state: the group was deleted.</summary>
    private static bool IsOver(ErrorCode error) => IsFencing(error) || error == ErrorCode.InvalidRequest;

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
            // Others have them before it is logged. If that fails, a later leader counts a delivery less.
            _changed();
        }

        ShareStateAnswer answer = await _environment.States.WriteAsync(write).ConfigureAwait(false);
        lock (_gate)
        {
            _unlogged -= answer.ErrorCode == ErrorCode.None || change.Batches.Count == 0 ? 1 : 0;
            IsFenced |= IsOver(answer.ErrorCode);
            if (answer.ErrorCode != ErrorCode.None)
            {
                // It may have been the last to say how far the group is.
                _loggedProgress = 0;
                Wake(NowMs + SkipsLoggedAfterMs, isNeeded: !IsFenced);
            }
        }

        WriteDeadLetters(change.Batches);
    }

    /// <summary>Makes an attempt that is repeated if it fails, and that nobody hears of.</summary>
    private async Task<bool> TryAsync(Func<Task<bool>> attempt)
    {
        try
        {
            return await attempt().ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            if (!_stopped.IsCancellationRequested)
            {
                LogRepeated(_environment.Logger, Id, exception);
            }

            return false;
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Work on the share partition {Partition} failed and is tried again")]
    private static partial void LogRepeated(ILogger logger, SharePartitionId partition, Exception exception);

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
            // Before anything is released: whoever gets it may need the next alarm.
            _alarmDueMs = long.MaxValue;
        }

        _ = ReleaseAsync((records, limits) => records.ReleaseExpired(limits, NowMs));
        lock (_gate)
        {
            WakeWhenDue();
        }

        // A pause may be over as well.
        _changed();
    }

    /// <summary>Rings when the lock of a record ends.</summary>
    private sealed class Alarm(SharePartition partition) : Deadline
    {
        public override void Pass() => partition.OnAlarm();
    }
}
