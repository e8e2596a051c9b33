using Compat.Platform.Background;

namespace Compat.Coordination.Runtime;

/// <summary>
/// The post-commit work of one loaded shard. Each item belongs to an entry of the shard's state, so the limits on that state also bound the queue.
/// </summary>
/// <param name="finish">Called with work that has succeeded.</param>
/// <param name="fail">Called at the first failure of an item, which is then retried.</param>
/// <param name="time">The clock for the retry delays.</param>
internal sealed class PostCommitQueue(Action<PostCommitWork> finish, Action<PostCommitWork, Exception> fail, TimeProvider time) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Queue<(PostCommitWork Work, long Offset)> _waiting = new();
    private readonly CancellationTokenSource _stopping = new();

    /// <summary>Adds work that starts when the high watermark is at or above an offset.</summary>
    public void Add(IReadOnlyList<PostCommitWork> works, long offset)
    {
        lock (_lock)
        {
            foreach (PostCommitWork work in works)
            {
                _waiting.Enqueue((work, offset));
            }
        }
    }

    /// <summary>Starts the work whose records are committed.</summary>
    public void Advance(long highWatermark)
    {
        lock (_lock)
        {
            while (_waiting.TryPeek(out (PostCommitWork Work, long Offset) next) && next.Offset <= highWatermark)
            {
                _waiting.Dequeue();
                Start(next.Work);
            }
        }
    }

    /// <summary>Stops all work, because the shard was dropped.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _waiting.Clear();
        }

        _stopping.Cancel();
    }

    private void Start(PostCommitWork work) =>
        time.StartWork("post-commit work", OnFailure.Retry, () => Task.Run(() => RunAsync(work, _stopping.Token)), _stopping.Token);

    private async Task RunAsync(PostCommitWork work, CancellationToken stopped)
    {
        for (int failures = 0; !stopped.IsCancellationRequested; failures++)
        {
            try
            {
                if (failures > 0)
                {
                    TimeSpan pause = RuntimeOptions.Retries.After(failures);
                    await Task.Delay(pause, time, stopped).ConfigureAwait(false);
                }

                await work.RunAsync(stopped).ConfigureAwait(false);
                finish(work);
                return;
            }
            catch (Exception failure)
            {
                if (failures == 0 && !stopped.IsCancellationRequested)
                {
                    fail(work, failure);
                }
                else if (!stopped.IsCancellationRequested && InternalErrors.Includes(failure))
                {
                    time.ReportFailure("post-commit work", OnFailure.Retry, failure);
                }
            }
        }
    }
}
