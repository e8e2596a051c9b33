namespace Compat.Platform.Background;

/// <summary>
/// Runs work whose result no request awaits, and reports its exceptions to the supervisor of the node's clock (<see cref="SupervisedTime"/>).
/// Work begins on the calling thread. Its name must be a constant, because the supervisor keeps an entry for each name.
/// </summary>
public static class BackgroundWork
{
    // The longest delay is well below a broker's session timeout.
    private static Backoff Retries => Backoff.FromMilliseconds(100, 1_000);

    /// <summary>Starts work that nothing waits for. <paramref name="stopping"/> ends the retries.</summary>
    public static void StartWork(this TimeProvider time, string name, OnFailure onFailure, Func<Task> work, CancellationToken stopping = default) =>
        _ = time.RunWorkAsync(name, onFailure, work, stopping);

    /// <summary>Like <see cref="StartWork"/>, for work that a shutdown waits for. The task does not fail.</summary>
    public static async Task RunWorkAsync(this TimeProvider time, string name, OnFailure onFailure, Func<Task> work, CancellationToken stopping = default)
    {
        int failures = 0;
        do
        {
            try
            {
                await work().ConfigureAwait(false);
                return;
            }
            catch (OperationCanceledException) when (stopping.IsCancellationRequested || onFailure == OnFailure.Continue)
            {
                return;
            }
            catch (Exception exception)
            {
                time.ReportFailure(name, onFailure, exception);
            }

            if (onFailure != OnFailure.Retry)
            {
                return;
            }

            failures++;
            await Task.Delay(Retries.After(failures), time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (!stopping.IsCancellationRequested);
    }

    /// <summary>Runs one step of a background thread. An exception stops the node; outside a node it is not caught.</summary>
    public static void RunOrStopNode(this TimeProvider time, string name, Action step)
    {
        try
        {
            step();
        }
        catch (Exception exception) when (time is SupervisedTime)
        {
            time.ReportFailure(name, OnFailure.StopNode, exception);
        }
    }

    /// <summary>Reports an exception that a background thread has caught. Outside a node it becomes an unobserved task exception.</summary>
    public static void ReportFailure(this TimeProvider time, string name, OnFailure onFailure, Exception exception)
    {
        if (time is SupervisedTime supervised)
        {
            supervised.Supervisor.Report(name, onFailure, exception);
            return;
        }

        _ = Task.FromException(exception);
    }
}
