namespace Compat.Coordination.Runtime;

/// <summary>
/// The post-commit work of one loaded shard. A shard leaves one piece for each thing in its state that needs it, so what bounds the state bounds the queue.
/// </summary>
/// <param name="finish">Called with work that has succeeded.</param>
/// <param name="fail">Called with work that has failed for the first time; it is repeated.</param>
/// <param name="time">Paces the repetitions.</param>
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

    /// <summary>Starts what is committed.</summary>
    public void Advance(long highWatermark)
    {
        lock (_lock)
        {
            while (_waiting.TryPeek(out (PostCommitWork Work, long Offset) next) && next.Offset <= highWatermark)
            {
                _waiting.Dequeue();
                _ = Task.Run(() => RunAsync(next.Work, _stopping.Token));
            }
        }
    }

    /// <summary>Stops all work: the shard is no longer this one's.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _waiting.Clear();
        }

        _stopping.Cancel();
    }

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
            }
        }
    }
}
