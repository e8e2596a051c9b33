using System.Collections.Concurrent;

namespace Compat.Testing.Tests.Clients;

/// <summary>A test runner's context whose other threads are all busy. xunit before 2.8 has one thread per processor.</summary>
internal sealed class OneThreadContext : SynchronizationContext
{
    // A deadlock would otherwise hang the whole project.
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    // Null ends the thread.
    private readonly BlockingCollection<Action?> _work = [];

    /// <summary>Runs tests concurrently. They and their continuations share one thread.</summary>
    public static async Task RunAsync(params Func<Task>[] tests)
    {
        var context = new OneThreadContext();
        var started = new TaskCompletionSource<Task>(TaskCreationOptions.RunContinuationsAsynchronously);
        context._work.Add(() => started.SetResult(Task.WhenAll(tests.Select(test => test()))));
        new Thread(context.Serve) { IsBackground = true }.Start();
        try
        {
            await started.Task.Unwrap().WaitAsync(Limit);
        }
        finally
        {
            context._work.Add(null);
        }
    }

    public override void Post(SendOrPostCallback d, object? state) => _work.Add(() => d(state));

    private void Serve()
    {
        SetSynchronizationContext(this);
        while (_work.Take() is { } step)
        {
            step();
        }
    }
}
