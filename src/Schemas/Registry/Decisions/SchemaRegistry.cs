namespace Compat.Schemas.Registry.Decisions;

/// <summary>Runs requests on a store. It keeps the cache of parsed schemas, and moves long parsing and comparing out of the store's lock.</summary>
public sealed class SchemaRegistry(IRegistryStore store, RegistryOptions options)
{
    /// <summary>Bounds the threads and the memory that slow patterns take together.</summary>
    private const int MaxPatternJobs = 2;

    private readonly SchemaCache _cache = new();
    private readonly SemaphoreSlim _patternJobs = new(MaxPatternJobs);

    /// <summary>Runs a request, and waits until all that it saw or wrote is committed.</summary>
    /// <param name="request">Calls the decisions of this folder. It may run several times, and the last run counts.</param>
    /// <param name="mayWrite">Whether the request can produce records.</param>
    /// <param name="access">The caller's rights, or null if everything is allowed.</param>
    /// <param name="cancellation">Ends the wait. The records may still be committed.</param>
    /// <returns>The refusal, or null if the request succeeded. A refused request writes nothing.</returns>
    /// <exception cref="RegistryException">The store failed.</exception>
    public async Task<RegistryException?> RunAsync(Action<RegistryCall> request, bool mayWrite, IRegistryAccess? access, CancellationToken cancellation)
    {
        var work = new SchemaWork(_cache);
        RegistryException? refusal = null;
        while (true)
        {
            await (mayWrite ? store.DecideAsync(Run, cancellation) : store.QueryAsync(state => Run(state), cancellation));
            if (work.Deferred is not { } job)
            {
                return refusal;
            }

            // The caller's thread also serves other connections.
            await (work.DeferredMayRunPatterns ? RunPatternJobAsync(job, cancellation) : Task.Run(job, cancellation));
        }

        IReadOnlyList<RegistryRecord> Run(RegistryState state)
        {
            var call = new RegistryCall(state, options, access, work);
            refusal = null;
            try
            {
                request(call);
                return call.Records;
            }
            catch (Exception e) when (e is RegistryException or SchemaWork.DeferredException)
            {
                refusal = e as RegistryException;
                return [];
            }
        }
    }

    private async Task RunPatternJobAsync(Action job, CancellationToken cancellation)
    {
        await _patternJobs.WaitAsync(cancellation);
        try
        {
            await Task.Run(job, cancellation);
        }
        finally
        {
            _patternJobs.Release();
        }
    }
}
