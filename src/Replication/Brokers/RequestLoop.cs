using Compat.Platform.Background;

namespace Compat.Replication.Brokers;

/// <summary>Sends one request at a time, with a pause after each that can be ended early.</summary>
internal sealed class RequestLoop : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private readonly CancellationTokenSource _stopping = new();
    private TaskCompletionSource _signal = NewSignal();
    private Task _running = Task.CompletedTask;
    private bool _isDisposed;

    public RequestLoop(TimeProvider time)
    {
        _time = time;
        _timer = time.CreateTimer(_ => Wake(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public bool IsStopped => _stopping.IsCancellationRequested;

    /// <param name="name">Names the loop in the log.</param>
    /// <param name="send">Sends a request and returns the pause before the next one.</param>
    public void Start(string name, Func<CancellationToken, Task<TimeSpan>> send) =>
        _running = _time.RunWorkAsync(name, OnFailure.Retry, () => RunAsync(send), _stopping.Token);

    /// <summary>Ends the current pause, or the next one if there is none.</summary>
    public void Wake()
    {
        lock (_gate)
        {
            _signal.TrySetResult();
        }
    }

    /// <summary>Cancels the current request; no other follows.</summary>
    public Task StopAsync() => _stopping.CancelAsync();

    public async ValueTask DisposeAsync()
    {
        if (!_isDisposed)
        {
            _isDisposed = true;
            await StopAsync().ConfigureAwait(false);
            Wake();
            await _running.ConfigureAwait(false);
            _timer.Dispose();
            _stopping.Dispose();
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private async Task RunAsync(Func<CancellationToken, Task<TimeSpan>> send)
    {
        while (!IsStopped)
        {
            TimeSpan pause = await send(_stopping.Token).ConfigureAwait(false);
            if (pause > TimeSpan.Zero || pause == Timeout.InfiniteTimeSpan)
            {
                await PauseAsync(pause).ConfigureAwait(false);
            }
        }
    }

    private async Task PauseAsync(TimeSpan pause)
    {
        Task signal;
        lock (_gate)
        {
            _timer.Change(pause, Timeout.InfiniteTimeSpan);
            signal = _signal.Task;
        }
        await signal.ConfigureAwait(false);
        lock (_gate)
        {
            _timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _signal = NewSignal();
        }
    }
}
