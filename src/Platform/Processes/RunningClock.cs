namespace Compat.Platform.Processes;

/// <summary>
/// A clock whose timestamps and timers stop while the process or its thread pool is suspended, as at a breakpoint or on a frozen host.
/// The date stays real, because records and certificates come from outside.
/// </summary>
internal sealed class RunningClock : TimeProvider
{
    /// <summary>How much time a stall of any length takes on this clock.</summary>
    public static readonly TimeSpan MaxStep = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan TickInterval = MaxStep / 2;
    private static readonly Lazy<RunningClock> OfProcess = new(() => new RunningClock(HostMachine.Time));

    private readonly Lock _lock = new();
    private readonly TimeProvider _machine;
    private long _lastTick;
    private TimeSpan _timeAtLastTick;
    private bool _isHeld;

    /// <summary>Creates a clock that follows another one for as long as that one's timers fire.</summary>
    public RunningClock(TimeProvider machine)
    {
        _machine = machine;
        _lastTick = machine.GetTimestamp();
        _timeAtLastTick = machine.GetElapsedTime(0, _lastTick);

        // The timer would keep the first caller's context alive.
        using (ExecutionContext.SuppressFlow())
        {
            Ticker = machine.CreateTimer(_ => Tick(), null, TickInterval, TickInterval);
        }
    }

    /// <summary>The clock of this process. It starts at its first use.</summary>
    public static RunningClock Shared => OfProcess.Value;

    /// <summary>Also stops the clock while it returns true, for a process that waits on behalf of another one.</summary>
    public Func<bool>? MustHold { get; set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    // A fake clock's timer stops when it is garbage collected.
    private ITimer Ticker { get; }

    private TimeSpan Now
    {
        get
        {
            lock (_lock)
            {
                long timestamp = _machine.GetTimestamp();
                if (_isHeld || _machine.GetElapsedTime(_lastTick, timestamp) >= MaxStep)
                {
                    // Timestamps also order events, so two readings during a stall must differ.
                    _timeAtLastTick += TimeSpan.FromTicks(1);
                }

                return TimeAt(timestamp);
            }
        }
    }

    public override long GetTimestamp() => Now.Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new RunningTimer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private TimeSpan TimeAt(long machineTimestamp)
    {
        TimeSpan step = _isHeld ? TimeSpan.Zero : _machine.GetElapsedTime(_lastTick, machineTimestamp);
        return _timeAtLastTick + (step < MaxStep ? step : MaxStep);
    }

    private void Tick()
    {
        bool mustHold = MustHold?.Invoke() == true;
        lock (_lock)
        {
            long timestamp = _machine.GetTimestamp();
            _timeAtLastTick = TimeAt(timestamp);
            _lastTick = timestamp;
            _isHeld = mustHold;
        }
    }

    /// <summary>A machine timer that waits again if it fires before it is due on this clock.</summary>
    private sealed class RunningTimer : ITimer
    {
        private readonly Lock _lock = new();
        private readonly RunningClock _clock;
        private readonly Action _callback;
        private readonly ITimer _timer;
        private TimeSpan? _due;
        private TimeSpan _period;

        public RunningTimer(RunningClock clock, Action callback)
        {
            _clock = clock;
            _callback = callback;
            _timer = clock._machine.CreateTimer(_ => Fire(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_lock)
            {
                _due = dueTime == Timeout.InfiniteTimeSpan ? null : _clock.Now + dueTime;
                _period = period;
                return _timer.Change(dueTime, Timeout.InfiniteTimeSpan);
            }
        }

        public void Dispose() => _timer.Dispose();

        public ValueTask DisposeAsync() => _timer.DisposeAsync();

        private void Fire()
        {
            lock (_lock)
            {
                if (_due is not { } due)
                {
                    return;
                }

                TimeSpan left = due - _clock.Now;
                if (left > TimeSpan.Zero)
                {
                    // The runtime rounds down to milliseconds, so a shorter wait would spin.
                    _timer.Change(TimeSpan.FromMilliseconds(Math.Ceiling(left.TotalMilliseconds)), Timeout.InfiniteTimeSpan);
                    return;
                }

                Change(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan, _period);
            }

            _callback();
        }
    }
}
