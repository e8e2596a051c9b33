using Compat.Platform.Processes;

namespace Compat.Testing;

/// <summary>
/// The clock of a <c>TestKafka</c>. It runs with the machine's clock, and <see cref="Advance"/> moves it forward and fires
/// the due timers. It is a <see cref="TimeProvider"/>, so the application under test can use it too.
/// </summary>
public sealed class KafkaClock : TimeProvider
{
    // The runtime's timers count whole milliseconds, so one may fire slightly early.
    private static readonly TimeSpan Early = TimeSpan.FromMilliseconds(1);

    private readonly TimeProvider _machine;
    private readonly long _begin;
    private readonly Lock _lock = new();
    private readonly HashSet<Timer> _running = [];
    private long _aheadTicks;
    private long _dateAheadTicks;
    private long _lastJump = long.MinValue;

    /// <summary>Creates a clock that follows the machine's.</summary>
    public KafkaClock()
        : this(HostMachine.Time)
    {
    }

    /// <summary>Creates a clock that follows another one.</summary>
    public KafkaClock(TimeProvider machine)
    {
        _machine = machine;
        _begin = machine.GetTimestamp();
    }

    /// <summary>Raised by <see cref="Advance"/>, for effects that must be visible when it returns.</summary>
    internal event Action? Advanced;

    /// <summary>How far its date is ahead of the machine's. A restore or a reset sets the date back.</summary>
    public TimeSpan Ahead
    {
        get => TimeSpan.FromTicks(Interlocked.Read(ref _dateAheadTicks));
        internal set => Interlocked.Exchange(ref _dateAheadTicks, value.Ticks);
    }

    /// <inheritdoc/>
    public override long TimestampFrequency => _machine.TimestampFrequency;

    /// <inheritdoc/>
    public override TimeZoneInfo LocalTimeZone => _machine.LocalTimeZone;

    /// <summary>The timestamp at which the last jump ended.</summary>
    internal long LastJump => Interlocked.Read(ref _lastJump);

    /// <summary>The sum of all jumps. Timestamps and timers include it, because they must never go back.</summary>
    internal TimeSpan Skipped => TimeSpan.FromTicks(Interlocked.Read(ref _aheadTicks));

    private TimeSpan Now => _machine.GetElapsedTime(_begin) + Skipped;

    /// <summary>
    /// Moves the clock forward. Timers that become due run on the thread pool, the earliest first. Group members that still send heartbeats keep their
    /// sessions. If a retention check becomes due, the expired records are gone when the call returns.
    /// </summary>
    /// <param name="by">How much time passes.</param>
    /// <exception cref="ArgumentOutOfRangeException">The time is negative.</exception>
    public void Advance(TimeSpan by)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(by, TimeSpan.Zero);
        Timer[] running;
        lock (_lock)
        {
            Interlocked.Add(ref _aheadTicks, by.Ticks);
            Interlocked.Add(ref _dateAheadTicks, by.Ticks);
            Interlocked.Exchange(ref _lastJump, GetTimestamp());
            running = [.. _running.OrderBy(timer => timer.Due)];
        }

        foreach (Timer timer in running)
        {
            timer.Rearm();
        }

        Advanced?.Invoke();
    }

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => _machine.GetUtcNow() + Ahead;

    /// <inheritdoc/>
    public override long GetTimestamp()
    {
        (long seconds, long ticks) = Math.DivRem(Interlocked.Read(ref _aheadTicks), TimeSpan.TicksPerSecond);
        return _machine.GetTimestamp() + (seconds * TimestampFrequency) + (ticks * TimestampFrequency / TimeSpan.TicksPerSecond);
    }

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>A machine timer that is always set to the time remaining on this clock.</summary>
    private sealed class Timer : ITimer
    {
        private readonly KafkaClock _clock;
        private readonly TimerCallback _callback;
        private readonly object? _state;
        private readonly ITimer _timer;
        private TimeSpan _period;
        private bool _isRunning;
        private bool _isDisposed;

        public Timer(KafkaClock clock, TimerCallback callback, object? state)
        {
            _clock = clock;
            _callback = callback;
            _state = state;
            _timer = clock._machine.CreateTimer(static self => ((Timer)self!).OnTimer(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public TimeSpan Due { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_clock._lock)
            {
                if (_isDisposed)
                {
                    return false;
                }

                _period = period;
                Run(dueTime == Timeout.InfiniteTimeSpan ? null : dueTime);
            }

            Rearm();
            return true;
        }

        /// <summary>
        /// Sets the machine timer to the remaining time. It may overwrite the value of a concurrent change, so it repeats until
        /// the state is unchanged.
        /// </summary>
        public void Rearm()
        {
            (TimeSpan? Due, TimeSpan Ahead) seen;
            do
            {
                seen = Look(out TimeSpan left);
                _timer.Change(left, Timeout.InfiniteTimeSpan);
            }
            while (Look(out _) != seen);
        }

        public void Dispose()
        {
            lock (_clock._lock)
            {
                _isDisposed = true;
                Run(null);
            }

            _timer.Dispose();
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private (TimeSpan? Due, TimeSpan Ahead) Look(out TimeSpan left)
        {
            lock (_clock._lock)
            {
                left = _isRunning ? Left : Timeout.InfiniteTimeSpan;
                return (_isRunning ? Due : null, _clock.Skipped);
            }
        }

        private TimeSpan Left => Due - _clock.Now is { Ticks: > 0 } left ? left : TimeSpan.Zero;

        private void Run(TimeSpan? dueTime)
        {
            _isRunning = dueTime is not null;
            if (dueTime is { } time)
            {
                Due = _clock.Now + time;
                _clock._running.Add(this);
            }
            else
            {
                _clock._running.Remove(this);
            }
        }

        private void OnTimer()
        {
            bool isDue;
            lock (_clock._lock)
            {
                if (!_isRunning)
                {
                    return;
                }

                isDue = Left <= Early;
                if (isDue)
                {
                    // A jump over many periods fires the timer once.
                    Run(_period > TimeSpan.Zero ? _period : null);
                }
            }

            Rearm();
            if (isDue)
            {
                _callback(_state);
            }
        }
    }
}
