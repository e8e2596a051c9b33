namespace Compat.Platform;

/// <summary>Runs a system call that blocks and cannot be cancelled, without occupying a thread of the pool.</summary>
public static class BlockingCall
{
    /// <summary>Starts the call on a background thread. The caller may stop waiting; a later failure is then ignored.</summary>
    public static Task<T> Start<T>(Func<T> call)
    {
        Task<T> running = Task.Factory.StartNew(call, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        _ = running.ContinueWith(
            static failed => failed.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
        return running;
    }
}
