namespace Compat.Log.Timing;

/// <summary>
/// Runs deadlines one at a time, in time order. One timer, armed for the earliest deadline, serves all of them. Scheduling and cancelling
/// therefore cost a heap operation and no system call.
/// </summary>
public sealed class DeadlineQueue : IDisposable
{
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private readonly Lock _lock = new();
    private readonly DeadlineHeap<Deadline> _heap = new();
    private long _armedFor = long.MaxValue;
    private bool _isPassing;
    private bool _isDisposed;

    /// <summary>Creates an empty queue on a clock.</summary>
    public DeadlineQueue(TimeProvider time)
    {
        _time = time;
        _timer = time.CreateTimer(static state => ((DeadlineQueue)state!).PassDue(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The deadlines that have not passed yet.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _heap.Count;
            }
        }
    }

    /// <summary>Runs <paramref name="deadline"/> after <paramref name="delay"/>, unless it is cancelled. It must not be scheduled already.</summary>
    public void Schedule(Deadline deadline, TimeSpan delay)
    {
        lock (_lock)
        {
            if (_isDisposed)
            {
                return;
            }

            if (deadline.IsSet)
            {
                throw new InvalidOperationException("The deadline is scheduled already.");
            }

            _heap.Set(deadline, _time.GetTimestamp() + (long)(Math.Max(0, delay.TotalSeconds) * _time.TimestampFrequency));
            Arm();
        }
    }

    /// <summary>Cancels a deadline. False when it has passed, or was never scheduled.</summary>
    public bool Cancel(Deadline deadline)
    {
        lock (_lock)
        {
            // The timer stays armed, because an early wakeup is cheaper than rearming it each time.
            return _heap.Cancel(deadline);
        }
    }

    /// <summary>Stops the queue. No further deadline runs.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
        }

        _timer.Dispose();
    }

    private void PassDue()
    {
        lock (_lock)
        {
            if (_isPassing)
            {
                return;
            }

            _isPassing = true;
            _armedFor = long.MaxValue;
        }

        while (TakeDue() is { } due)
        {
            due.Pass();
        }
    }

    private Deadline? TakeDue()
    {
        lock (_lock)
        {
            if (!_isDisposed && _heap.TryTakeDue(_time.GetTimestamp(), out Deadline? due))
            {
                return due;
            }

            _isPassing = false;
            Arm();
            return null;
        }
    }

    // While deadlines run, their thread arms the timer itself at the end.
    private void Arm()
    {
        if (_isPassing || _isDisposed || _heap.NextDueAt >= _armedFor)
        {
            return;
        }

        _armedFor = _heap.NextDueAt;
        double seconds = Math.Max(0, _armedFor - _time.GetTimestamp()) / (double)_time.TimestampFrequency;

        // Timers count milliseconds. Round up so that it does not fire early, and cap the wait at the timer's limit.
        _timer.Change(TimeSpan.FromMilliseconds(Math.Min(Math.Ceiling(seconds * 1000), int.MaxValue)), Timeout.InfiniteTimeSpan);
    }
}
