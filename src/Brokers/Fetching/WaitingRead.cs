using Compat.Log.Timing;
using Compat.Platform.Processes;
using Compat.Replication.Partitions;

namespace Compat.Brokers.Fetching;

/// <summary>
/// A read that found too little. It waits until its partitions have enough data, its timeout expires, <see cref="End"/> is called
/// or its connection closes. Each event queues a check, which runs after the current burst of requests or on the thread pool
/// (<see cref="BurstWork"/>). A producer therefore never waits for its consumers.
/// </summary>
/// <typeparam name="TRead">The result of the read.</typeparam>
internal abstract class WaitingRead<TRead>(DeadlineQueue deadlines, BurstWork deferred) : Deadline, IWaitingRead, IThreadPoolWorkItem
    where TRead : class
{
    private readonly TaskCompletionSource<TRead> _completion = new();
    private readonly List<Partition> _partitions = [];
    private CancellationTokenRegistration _closing;

    // 0: idle. 1: a check is running. 2: a check is queued, or due after the running one. The first is due after the registration.
    private int _checks = 2;
    private volatile bool _isOver;
    private volatile bool _hasDelays;
    private Alarm? _alarm;

    /// <inheritdoc/>
    public IReadOnlySet<Partition>? Damaged { get; init; }

    /// <summary>How many partitions are waited for.</summary>
    protected int PartitionCount => _partitions.Count;

    /// <summary>Whether records can become visible without a notification, because their delivery delay ends.</summary>
    protected bool HasDelays => _hasDelays;

    /// <summary>Waits for at most <paramref name="maxWait"/> and reads.</summary>
    public async ValueTask<TRead> WaitAsync(TimeSpan maxWait, CancellationToken connectionClosed)
    {
        try
        {
            foreach (Partition partition in FindPartitions())
            {
                Watch(partition);
            }

            _closing = connectionClosed.UnsafeRegister(static state => ((WaitingRead<TRead>)state!).End(), this);
            deadlines.Schedule(this, maxWait);

            // Records that arrived between the first read and the registration notified no waiter.
            Enqueue();
            return await _completion.Task;
        }
        finally
        {
            deadlines.Cancel(this);
            if (_alarm is not null)
            {
                deadlines.Cancel(_alarm);
            }

            _closing.Dispose();
            foreach (Partition partition in _partitions)
            {
                partition.RemoveWaiter(this);
            }
        }
    }

    /// <inheritdoc/>
    public void Watch(Partition partition)
    {
        _partitions.Add(partition);
        partition.AddWaiter(this);
        Note(partition);
    }

    /// <inheritdoc/>
    public void OnChanged(Partition partition)
    {
        Note(partition);
        QueueCheck();
    }

    /// <summary>Checks whether the wait is over. Only one check runs at a time.</summary>
    public void Execute()
    {
        do
        {
            Interlocked.Exchange(ref _checks, 1);
            if (Check())
            {
                return;
            }
        }
        while (Interlocked.CompareExchange(ref _checks, 0, 1) != 1);
    }

    public override void Pass() => End();

    /// <inheritdoc/>
    public void End()
    {
        _isOver = true;
        QueueCheck();
    }

    /// <summary>Whether a later read has found damage in another partition. That ends the wait like any error.</summary>
    protected bool HasNewDamage(IReadOnlySet<Partition>? found) => found is not null && Damaged?.IsSupersetOf(found) != true;

    /// <summary>The partitions to watch.</summary>
    protected abstract IEnumerable<Partition> FindPartitions();

    /// <summary>Adds the session's partitions that were idle and have changed.</summary>
    protected abstract void WatchActivated();

    /// <summary>Reads if there is enough data or the wait is over; null to keep waiting.</summary>
    protected abstract TRead? Read(bool isOver);

    /// <summary>Notes a partition that has changed or is new to the wait, before the next check. Any thread may call it.</summary>
    protected virtual void Note(Partition partition)
    {
        if (partition.Log.Config.DeliveryDelayMs >= 0)
        {
            _hasDelays = true;
        }
    }

    private void ScheduleDelayedCheck()
    {
        if (FindPartitions().Min(partition => partition.Log.UntilNextIsDue) is { } next)
        {
            _alarm ??= new Alarm(this);
            deadlines.Cancel(_alarm);
            deadlines.Schedule(_alarm, next);
        }
    }

    private void QueueCheck()
    {
        if (Interlocked.Exchange(ref _checks, 2) == 0)
        {
            Enqueue();
        }
    }

    private void Enqueue()
    {
        try
        {
            deferred.Add(this);
        }
        catch (OutOfMemoryException e)
        {
            // No check would ever run, and the client would wait forever.
            _completion.TrySetException(e);
        }
    }

    private bool Check()
    {
        try
        {
            WatchActivated();

            // Before the read, because a record that became due between the two would get no alarm.
            if (_hasDelays && !_isOver)
            {
                ScheduleDelayedCheck();
            }

            return Read(_isOver) is { } read && _completion.TrySetResult(read);
        }
        catch (Exception e)
        {
            _completion.TrySetException(e);
            return true;
        }
    }

    /// <summary>Triggers a check when the next delayed record is due.</summary>
    private sealed class Alarm(WaitingRead<TRead> read) : Deadline
    {
        public override void Pass() => read.QueueCheck();
    }
}
