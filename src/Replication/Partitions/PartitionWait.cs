using Compat.Platform.Processes;
using Compat.Wire;

namespace Compat.Replication.Partitions;

/// <summary>
/// One wait for records to be committed, flushed, or deleted on all replicas. It is needed only with other replicas or with <c>flush.messages</c>.
/// </summary>
/// <param name="partition">Where to wait.</param>
/// <param name="findOutcome">The outcome; null while there is none.</param>
/// <param name="deferred">Continues the waiting code, which must then be short. Without it, the thread pool does.</param>
internal sealed class PartitionWait(Partition partition, Func<Partition, ErrorCode?> findOutcome, BurstWork? deferred = null) : IPartitionWaiter, IThreadPoolWorkItem
{
    private readonly TaskCompletionSource<ErrorCode> _completion =
        new(deferred is null ? TaskCreationOptions.RunContinuationsAsynchronously : TaskCreationOptions.None);

    private ErrorCode _outcome;
    private bool _hasOutcome;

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
        if (findOutcome(partition) is not { } outcome || Interlocked.Exchange(ref _hasOutcome, true))
        {
            return;
        }

        _outcome = outcome;
        if (deferred is null)
        {
            Execute();
        }
        else
        {
            deferred.Add(this);
        }
    }

    public void Execute() => _completion.SetResult(_outcome);
}
