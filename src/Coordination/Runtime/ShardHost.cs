using Compat.Platform;
using Compat.Platform.Background;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Runtime;

/// <summary>
/// Hosts the shard of one partition while this broker leads it. One turn runs at a time. If the shard is free, the turn runs on
/// the calling thread. Otherwise it is queued, and a pool thread runs the queue with several turns per append.
/// </summary>
internal sealed partial class ShardHost : IThreadPoolWorkItem, IDisposable
{
    /// <summary>The maximum number of queued requests per shard. Further ones get COORDINATOR_NOT_AVAILABLE.</summary>
    public const int MaxQueuedTurns = 1 << 16;

    private const int MaxTurnsPerAppend = 64;

    private readonly ShardHostEnvironment _environment;
    private readonly int _partition;
    private readonly CommitGate _gate = new();
    private readonly BatchAppender _appender;
    private readonly TimerTurn _timerTurn = new();
    private long _doubtedSinceMs = long.MaxValue;
    private readonly ITimer _timer;

    // Guards the queue and the ownership of the shard.
    private readonly Lock _lock = new();
    private readonly Queue<IQueuedTurn> _queue = new();
    private bool _isBusy;
    private bool _isTimerQueued;

    // Only the thread that set _isBusy changes the fields below.
    private readonly List<IQueuedTurn> _taken = [];
    private ICoordinatorLog? _log;
    private ICoordinatorShard? _shard;
    private Turn? _turn;
    private long _armedForMs = long.MaxValue;
    private volatile ErrorCode _unavailable = ErrorCode.CoordinatorLoadInProgress;

    public ShardHost(ShardHostEnvironment environment, int partition)
    {
        _environment = environment;
        _loadFailures = new RepeatedFailure(environment.TimeProvider);
        _partition = partition;
        _appender = new BatchAppender(environment.Options.Compression);
        _timer = environment.TimeProvider.CreateTimer(
            static state => ((ShardHost)state!).TimersAreDue(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Why no turn can run now; <see cref="ErrorCode.None"/> when the shard is loaded.</summary>
    public ErrorCode Unavailable => _unavailable;

    /// <summary>
    /// The error for a request that only reads state while another broker may already lead; None if this broker certainly leads. A short
    /// doubt, as after a pause, gives COORDINATOR_NOT_AVAILABLE. A lasting one gives NOT_COORDINATOR, so that clients look elsewhere.
    /// </summary>
    public ErrorCode Doubt()
    {
        if (Volatile.Read(ref _log) is not { IsSure: false })
        {
            Volatile.Write(ref _doubtedSinceMs, long.MaxValue);
            return ErrorCode.None;
        }

        long now = _environment.UptimeMs;
        long since = Interlocked.CompareExchange(ref _doubtedSinceMs, now, long.MaxValue);
        return since == long.MaxValue || now - since < _environment.Options.CommitTimeoutMs ? ErrorCode.CoordinatorNotAvailable : ErrorCode.NotCoordinator;
    }

    private ILogger Logger => _environment.Logger;

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    private bool TryBegin()
    {
        lock (_lock)
        {
            if (_isBusy)
            {
                return false;
            }

            _isBusy = true;
            return true;
        }
    }

    private void End()
    {
        ArmTimer();
        lock (_lock)
        {
            if (_queue.Count == 0)
            {
                _isBusy = false;
                return;
            }
        }

        // Another thread runs the turns that were queued meanwhile, so that this one can return to its connection.
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    private TTurn Post<TTurn>(TTurn turn)
        where TTurn : class, IQueuedTurn
    {
        bool runsHere;
        bool isRefused = false;
        lock (_lock)
        {
            runsHere = !_isBusy;
            _isBusy = true;
            if (!runsHere)
            {
                isRefused = _queue.Count >= MaxQueuedTurns && turn is Reply;
                if (!isRefused)
                {
                    _queue.Enqueue(turn);
                }
            }
        }

        if (runsHere)
        {
            RunOwned(turn);
        }
        else if (isRefused)
        {
            turn.Fail(ErrorCode.CoordinatorNotAvailable);
        }

        return turn;
    }

    /// <summary>Runs queued turns on a thread of the pool. The thread that owned the shard has handed it over.</summary>
    void IThreadPoolWorkItem.Execute() => _environment.TimeProvider.RunOrStopNode("coordinator turns", RunQueued);

    private void RunQueued()
    {
        while (TakeQueued())
        {
            RunTaken();
        }
    }

    private bool TakeQueued()
    {
        ArmTimer();
        lock (_lock)
        {
            while (_taken.Count < MaxTurnsPerAppend && _queue.TryDequeue(out IQueuedTurn? turn))
            {
                _taken.Add(turn);
            }

            _isBusy = _taken.Count > 0;
            return _isBusy;
        }
    }

    private void ArmTimer()
    {
        long due = Math.Min(_turn?.Timers.NextDueAt ?? long.MaxValue, _gate.NextDueMs);
        if (due >= _armedForMs)
        {
            return;
        }

        // The timer is only ever moved earlier, so a heartbeat that extends a deadline does not touch it.
        _armedForMs = due;
        _timer.Change(TimeSpan.FromMilliseconds(Math.Max(0, due - _environment.UptimeMs)), Timeout.InfiniteTimeSpan);
    }

    private void TimersAreDue()
    {
        lock (_lock)
        {
            if (_isTimerQueued)
            {
                return;
            }

            _isTimerQueued = true;
            _timerTurn.QueuedAtMs = _environment.UptimeMs;
        }

        Post(_timerTurn);
    }
}
