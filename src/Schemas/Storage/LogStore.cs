using Compat.Schemas.Registry;

namespace Compat.Schemas.Storage;

/// <summary>
/// The store on the broker that leads <c>_schemas</c>. Each caller replays the log to its end, runs its delegate and appends the records. It then waits
/// for the commit while the next callers run, so one round of replication commits them all. The state never has a record that the log lacks.
/// </summary>
/// <param name="topic">The topic.</param>
/// <param name="time">Supplies the timestamps of records.</param>
public sealed class LogStore(ISchemaTopic topic, TimeProvider time) : IRegistryStore
{
    /// <summary>A decision is repeated if a client writes to the topic while it runs.</summary>
    private const int MaxAttempts = 100;

    /// <summary>Most callers hold the lock for microseconds. An asynchronous wait would move each of them to another thread.</summary>
    private const int BlockingWaitMs = 1;

    // After that, waiting callers hold no thread, because a replay can take a second. The connection limit bounds their number.
    private readonly SemaphoreSlim _lock = new(1);
    private volatile Replay? _replay;

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <inheritdoc/>
    public ValueTask QueryAsync(Action<RegistryState> query, CancellationToken cancellation) => RunAsync(query, decide: null, cancellation);

    /// <inheritdoc/>
    public ValueTask DecideAsync(Func<RegistryState, IReadOnlyList<RegistryRecord>> decide, CancellationToken cancellation) => RunAsync(query: null, decide, cancellation);

    /// <summary>Frees the state, because another broker leads. The next caller would replay it anyway.</summary>
    public void Unload() => _replay = null;

    private async ValueTask RunAsync(Action<RegistryState>? query, Func<RegistryState, IReadOnlyList<RegistryRecord>>? decide, CancellationToken cancellation)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            ISchemaLog? log = null;
            long seen = 0;
            if (!_lock.Wait(BlockingWaitMs, CancellationToken.None))
            {
                await _lock.WaitAsync(CancellationToken.None).ConfigureAwait(false);
            }

            try
            {
                cancellation.ThrowIfCancellationRequested();
                Replay replay = CatchUp();
                (log, seen) = (replay.Log, replay.Offset);
                RegistryException? floorFailure = WriteFloor(replay);
                query?.Invoke(replay.State);
                IReadOnlyList<RegistryRecord>? records = decide?.Invoke(replay.State);
                if (records is { Count: > 0 } && floorFailure is not null)
                {
                    throw floorFailure;
                }

                if (records is not { Count: > 0 } || (log is not null && replay.DueFloor is null && replay.TryWrite(records, NowMs)))
                {
                    seen = replay.Offset;
                    return;
                }
            }
            finally
            {
                _lock.Release();

                // A refusal also reveals what the delegate has seen.
                await (log?.WaitUntilCommittedAsync(seen, cancellation) ?? ValueTask.CompletedTask).ConfigureAwait(false);
            }

            if (log is null)
            {
                await topic.CreateAsync(cancellation).ConfigureAwait(false);
            }
        }

        throw StoreErrors.Failed("Another program keeps writing to the topic _schemas. Stop it, or try again when it has finished.");
    }

    // The first request writes it, while the log still shows the loss. Reads continue if the log takes no records.
    private RegistryException? WriteFloor(Replay replay)
    {
        try
        {
            if (replay.DueFloor is { } floor)
            {
                replay.TryWrite([floor], NowMs);
            }

            return null;
        }
        catch (RegistryException failure)
        {
            return failure;
        }
    }

    private Replay CatchUp()
    {
        ISchemaLog? log = topic.FindLog();
        long end = log?.EndOffset ?? 0;
        if (_replay is not { } replay || replay.Log != log || replay.Offset > end)
        {
            _replay = replay = new Replay(topic, log);
        }

        replay.ReadTo(end);
        return replay;
    }
}
