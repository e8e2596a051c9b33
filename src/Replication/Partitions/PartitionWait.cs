using Compat.Wire;

namespace Compat.Replication.Partitions;

/// <summary>
/// One wait for records to be committed, flushed, or deleted on all replicas. It is needed only with other replicas or with <c>flush.messages</c>.
/// </summary>
/// <param name="partition">Where to wait.</param>
/// <param name="findOutcome">The outcome; null while there is none.</param>
internal sealed class PartitionWait(Partition partition, Func<Partition, ErrorCode?> findOutcome) : IPartitionWaiter
{
    private readonly TaskCompletionSource<ErrorCode> _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Waits; REQUEST_TIMED_OUT if it takes too long.</summary>
    public async ValueTask<ErrorCode> WaitAsync(TimeSpan timeout, TimeProvider time, CancellationToken cancellation)
    {
        partition.AddWaiter(this);
        try
        {
            // A change between the caller's check and the registration has notified no waiter.
            OnChanged(partition);
            return await _completion.Task.WaitAsync(timeout, time, cancellation).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return ErrorCode.RequestTimedOut;
        }
        finally
        {
            partition.RemoveWaiter(this);
        }
    }

    public void OnChanged(Partition partition)
    {
        if (findOutcome(partition) is { } outcome)
        {
            _completion.TrySetResult(outcome);
        }
    }
}
