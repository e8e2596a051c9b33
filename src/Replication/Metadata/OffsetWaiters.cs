namespace Compat.Replication.Metadata;

/// <summary>Waits for offsets, which complete in offset order. There are no timers: a wait ends when its offset is reached, all waits are ended, or it is cancelled.</summary>
/// <typeparam name="TResult">The result of a wait.</typeparam>
/// <param name="reached">The result of a wait for an offset that is reached.</param>
internal sealed class OffsetWaiters<TResult>(TResult reached)
{
    private readonly Lock _gate = new();
    private readonly PriorityQueue<TaskCompletionSource<TResult>, long> _waiters = new();
    private long _endOffset;
    private bool _isOver;
    private TResult _afterwards = default!;

    /// <summary>Waits until an offset is reached.</summary>
    public ValueTask<TResult> WaitAsync(long offset, CancellationToken cancellation)
    {
        TaskCompletionSource<TResult> waiter;
        lock (_gate)
        {
            if (offset < _endOffset)
            {
                return new ValueTask<TResult>(reached);
            }
            if (_isOver)
            {
                return new ValueTask<TResult>(_afterwards);
            }
            waiter = new TaskCompletionSource<TResult>(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiters.Enqueue(waiter, offset);
        }
        return new ValueTask<TResult>(waiter.Task.WaitAsync(cancellation));
    }

    /// <summary>All offsets below <paramref name="endOffset"/> are reached.</summary>
    public void Reach(long endOffset)
    {
        lock (_gate)
        {
            _endOffset = Math.Max(_endOffset, endOffset);
            while (_waiters.TryPeek(out TaskCompletionSource<TResult>? waiter, out long offset) && offset < endOffset)
            {
                _waiters.Dequeue();
                waiter.TrySetResult(reached);
            }
        }
    }

    /// <summary>Ends all pending waits, but not future ones.</summary>
    public void EndPending(TResult result)
    {
        lock (_gate)
        {
            while (_waiters.TryDequeue(out TaskCompletionSource<TResult>? waiter, out _))
            {
                waiter.TrySetResult(result);
            }
        }
    }

    /// <summary>Ends all pending and future waits, because no further offset will be reached.</summary>
    public void End(TResult result)
    {
        lock (_gate)
        {
            if (_isOver)
            {
                return;
            }
            (_isOver, _afterwards) = (true, result);
            EndPending(result);
        }
    }
}
