using Compat.Brokers.Platform;
using Compat.Log.Timing;
using Compat.Replication.Partitions;

namespace Compat.Brokers.Fetching;

/// <summary>
/// A read that found too little and waits: until its partitions have enough, until its time is over, until it is told to
/// end, or until its connection is gone. Whatever happens first queues one look, which is carried out after the burst of requests that gave
/// the news, or by the pool (<see cref="BurstWork"/>): a producer is not kept waiting by those who read what it wrote.
/// </summary>
/// <typeparam name="TRead">What is read.</typeparam>
internal abstract class WaitingRead<TRead>(DeadlineQueue deadlines, BurstWork deferred) : Deadline, IPartitionWaiter, IThreadPoolWorkItem
    where TRead : class
{
    private readonly TaskCompletionSource<TRead> _completion = new();
    private readonly List<Partition> _partitions = [];
    private CancellationTokenRegistration _closing;

    // 0 idle, 1 a look is queued or under way, 2 another one is due after it.
    private int _looks;
    private volatile bool _isOver;

    // Whether partitions may have news that nobody brings: records whose time comes.
    private volatile bool _hasDelays;
    private Alarm? _alarm;

    /// <summary>How many partitions are waited for.</summary>
    protected int PartitionCount => _partitions.Count;

    /// <summary>Waits for at most <paramref name="maxWait"/> and reads.</summary>
    public async ValueTask<TRead> WaitAsync(TimeSpan maxWait, CancellationToken connectionClosed)
    {
        try
        {
            foreach (Partition partition in FindPartitions())
            {
                _partitions.Add(partition);
                _hasDelays |= partition.Log.Config.DeliveryDelayMs >= 0;
                partition.AddWaiter(this);
            }

            _closing = connectionClosed.UnsafeRegister(static state => ((WaitingRead<TRead>)state!).End(), this);
            deadlines.Schedule(this, maxWait);

            // What arrived between the read before and the registration has called nobody.
            QueueLook();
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
    public void OnChanged(Partition partition) => QueueLook();

    /// <summary>Looks whether the wait is over, one look at a time.</summary>
    public void Execute()
    {
        do
        {
            Interlocked.Exchange(ref _looks, 1);
            if (Look())
            {
                return;
            }
        }
        while (Interlocked.CompareExchange(ref _looks, 0, 1) != 1);
    }

    public override void Pass() => End();

    /// <summary>Ends the wait with what there is.</summary>
    public void End()
    {
        _isOver = true;
        QueueLook();
    }

    /// <summary>The partitions whose changes are news.</summary>
    protected abstract IEnumerable<Partition> FindPartitions();

    /// <summary>Reads if it is worth it, or if the wait is over; null to wait on.</summary>
    protected abstract TRead? Read(bool isOver);

    private void LookWhenMoreIsDue()
    {
        if (FindPartitions().Min(partition => partition.Log.UntilNextIsDue) is { } next)
        {
            _alarm ??= new Alarm(this);
            deadlines.Cancel(_alarm);
            deadlines.Schedule(_alarm, next);
        }
    }

    private void QueueLook()
    {
        if (Interlocked.Exchange(ref _looks, 2) != 0)
        {
            return;
        }

        try
        {
            deferred.Add(this);
        }
        catch (OutOfMemoryException e)
        {
            // Nobody would ever look, and the client would wait for ever.
            _completion.TrySetException(e);
        }
    }

    private bool Look()
    {
        try
        {
            if (Read(_isOver) is { } read)
            {
                return _completion.TrySetResult(read);
            }

            if (_hasDelays)
            {
                LookWhenMoreIsDue();
            }

            return false;
        }
        catch (Exception e)
        {
            _completion.TrySetException(e);
            return true;
        }
    }

    /// <summary>Rings when the next hidden record is due.</summary>
    private sealed class Alarm(WaitingRead<TRead> read) : Deadline
    {
        public override void Pass() => read.QueueLook();
    }
}
