namespace Compat.Tests;

/// <summary>
/// A clock for brokers and clients on real sockets. Its timestamps and timers stop while the process or its thread pool is stalled,
/// so a stall does not expire their deadlines. The date stays real, because records and certificates come from outside.
/// </summary>
internal sealed class SteadyClock : TimeProvider
{
    /// <summary>How much time a stall of any length takes on this clock.</summary>
    public static readonly TimeSpan MaxStep = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(20);

    private readonly object _lock = new();
    private readonly TimeProvider _machine;
    private long _lastTick;
    private TimeSpan _timeAtLastTick;

    /// <summary>Creates a clock that follows another one for as long as that one's timers fire.</summary>
    public SteadyClock(TimeProvider machine)
    {
        _machine = machine;
        _lastTick = machine.GetTimestamp();
        _timeAtLastTick = machine.GetElapsedTime(0, _lastTick);
        Ticker = machine.CreateTimer(_ => Tick(), null, TickInterval, TickInterval);
    }

    /// <summary>The clock of this process.</summary>
    public static SteadyClock Shared { get; } = new(System);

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
                if (_machine.GetElapsedTime(_lastTick, timestamp) >= MaxStep)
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
        var timer = new SteadyTimer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private TimeSpan TimeAt(long machineTimestamp)
    {
        TimeSpan step = _machine.GetElapsedTime(_lastTick, machineTimestamp);
        return _timeAtLastTick + (step < MaxStep ? step : MaxStep);
    }

    private void Tick()
    {
        lock (_lock)
        {
            long timestamp = _machine.GetTimestamp();
            _timeAtLastTick = TimeAt(timestamp);
            _lastTick = timestamp;
        }
    }

    /// <summary>A machine timer that waits again if it fires before it is due on the steady clock.</summary>
    private sealed class SteadyTimer : ITimer
    {
        private readonly object _lock = new();
        private readonly SteadyClock _clock;
        private readonly Action _callback;
        private readonly ITimer _timer;
        private TimeSpan? _due;
        private TimeSpan _period;

        public SteadyTimer(SteadyClock clock, Action callback)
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
