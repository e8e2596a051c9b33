using Compat.Client.Cluster;
using Compat.Wire;

namespace Compat.Client.Consuming;

/// <summary>The partitions that a consumer owns from now on.</summary>
/// <param name="Partitions">The partitions.</param>
/// <param name="IsLost">Whether the previous ones may already have a new owner, so that their offsets must not be committed.</param>
/// <param name="IsInterim">Whether the consumer only gives up its partitions before a rebalance.</param>
public sealed record Assignment(HashSet<TopicPartition> Partitions, bool IsLost = false, bool IsInterim = false);

/// <summary>
/// Decides which partitions a consumer owns. A protocol runs in the background, so heartbeats continue while the consumer is blocked on its output. It
/// hands each new assignment to the consumer, and waits until the consumer has applied it.
/// </summary>
public abstract class Member(KafkaClient client, ConsumerOptions options)
{
    private readonly CancellationTokenSource _stop = new();
    private volatile CancellationTokenSource _changed = new();
    private TaskCompletionSource _applied = new();
    private Assignment? _pending;
    private Task? _protocol;

    /// <summary>The member id; empty outside a group.</summary>
    public string Id { get; protected set; } = "";

    /// <summary>The generation or member epoch.</summary>
    public int Epoch { get; protected set; }

    /// <summary>Cancelled when <see cref="ApplyChangeAsync"/> has work.</summary>
    public CancellationToken Changed => _changed.Token;

    private protected KafkaClient Client => client;

    private protected ConsumerOptions Options => options;

    private protected Destination Coordinator => Destination.Group(options.GroupId!);

    /// <summary>Applies a new assignment, if there is one. The first call starts the protocol.</summary>
    /// <exception cref="KafkaException">The protocol has failed.</exception>
    public async Task ApplyChangeAsync(Func<Assignment, Task> apply)
    {
        _protocol ??= RunAsync();
        if (!_changed.IsCancellationRequested)
        {
            return;
        }

        if (_pending is null)
        {
            await _protocol;
            return;
        }

        await apply(_pending);
        _pending = null;
        _changed = new CancellationTokenSource();
        _applied.SetResult();
    }

    /// <summary>Stops the protocol and leaves the group.</summary>
    public async Task CloseAsync(CancellationToken cancellation)
    {
        await _stop.CancelAsync();
        await (_protocol ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await LeaveAsync(cancellation);
    }

    /// <summary>Runs one round of the protocol, and returns the time until the next one.</summary>
    private protected abstract Task<TimeSpan> StepAsync(CancellationToken cancellation);

    private protected virtual Task LeaveAsync(CancellationToken cancellation) => Task.CompletedTask;

    private protected Task AssignAsync(Assignment assignment, CancellationToken cancellation)
    {
        var applied = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _applied = applied;
        _pending = assignment;
        _ = _changed.CancelAsync();
        return applied.Task.WaitAsync(cancellation);
    }

    private protected void ThrowIfError(ErrorCode error, string? message = null)
    {
        if (error != ErrorCode.None)
        {
            throw new KafkaException(error, message ?? $"group {options.GroupId}: {error.Message()}");
        }
    }

    private async Task RunAsync()
    {
        try
        {
            for (int failures = 0; ;)
            {
                TimeSpan pause;
                try
                {
                    pause = await StepAsync(_stop.Token);
                    failures = 0;
                }
                catch (KafkaException e) when (e.Error.IsRetriable())
                {
                    // A consumer outlasts any outage.
                    pause = client.Options.Backoff.After(++failures);
                }

                await Task.Delay(pause, client.Time, _stop.Token);
            }
        }
        finally
        {
            _ = _changed.CancelAsync();
        }
    }
}
