using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Runtime;

/// <summary>
/// Hosts the shard of one partition while this broker leads it. One turn runs at a time, on the thread that asked for it when
/// the shard is free; otherwise it waits in a queue, which a thread of the pool then works off, several turns an append.
/// </summary>
internal sealed partial class ShardHost : IThreadPoolWorkItem, IDisposable
{
    /// <summary>Requests that wait for one shard; one more is answered COORDINATOR_NOT_AVAILABLE.</summary>
    public const int MaxQueuedTurns = 1 << 16;

    private const int MaxTurnsAnAppend = 64;

    private readonly ShardHostEnvironment _environment;
    private readonly int _partition;
    private readonly CommitGate _gate = new();
    private readonly BatchAppender _appender;
    private readonly TimerTurn _timerTurn = new();
    private long _doubtedSinceMs = long.MaxValue;
    private readonly ITimer _timer;

    // The queue and whether a thread owns the shard; nothing else is shared between threads.
    private readonly Lock _lock = new();
    private readonly Queue<IQueuedTurn> _queue = new();
    private bool _isBusy;
    private bool _isTimerQueued;

    // Below: only for the thread that set _isBusy.
    private readonly List<IQueuedTurn> _taken = [];
    private ICoordinatorLog? _log;
    private ICoordinatorShard? _shard;
    private Turn? _turn;
    private long _armedForMs = long.MaxValue;
    private volatile ErrorCode _unavailable = ErrorCode.CoordinatorLoadInProgress;

    public ShardHost(ShardHostEnvironment environment, int partition)
    {
        _environment = environment;
        _partition = partition;
        _appender = new BatchAppender(environment.Options.Compression);
        _timer = environment.TimeProvider.CreateTimer(
            static state => ((ShardHost)state!).TimersAreDue(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Why no turn can run now; <see cref="ErrorCode.None"/> when the shard is loaded.</summary>
    public ErrorCode Unavailable => _unavailable;

    /// <summary>
    /// Why nothing can be answered from the state alone now: another broker may already lead. None if this broker is sure to lead. A short doubt, as after
    /// a pause, is COORDINATOR_NOT_AVAILABLE; one that lasts is NOT_COORDINATOR, so that clients look elsewhere.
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

        // Another thread runs the turns that came meanwhile: this one has its answer and returns to its connection.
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
    void IThreadPoolWorkItem.Execute()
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
            while (_taken.Count < MaxTurnsAnAppend && _queue.TryDequeue(out IQueuedTurn? turn))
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

        // Set only when something is due earlier than the timer rings: a heartbeat moves a deadline and leaves it alone.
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
            _timerTurn.AskedForMs = _environment.UptimeMs;
        }

        Post(_timerTurn);
    }
}
