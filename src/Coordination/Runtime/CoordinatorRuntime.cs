using System.Collections.Concurrent;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Coordination.Runtime;

/// <summary>The shards of one coordinator: those of the internal topic's partitions that this broker leads.</summary>
/// <param name="environment">The dependencies that the shards share.</param>
internal sealed class CoordinatorRuntime(ShardHostEnvironment environment) : IDisposable
{
    private readonly ConcurrentDictionary<int, ShardHost> _hosts = new();
    private volatile bool _isDisposed;

    /// <summary>How long partitions took to load.</summary>
    public LoadTimes Loads => environment.Loads;

    /// <summary>True when no shard is being loaded.</summary>
    public bool IsLoaded => _hosts.Values.All(host => host.Unavailable != ErrorCode.CoordinatorLoadInProgress);

    /// <summary>Starts serving a partition that this broker now leads. An empty log is served on return.</summary>
    public void StartServing(int partition, ICoordinatorLog log)
    {
        ShardHost host = _hosts.GetOrAdd(partition, index => new ShardHost(environment, index));
        host.StartServing(log);
        if (_isDisposed)
        {
            // A stopping broker still applies metadata for a moment. Its logs are about to close, so a load would be retried forever.
            Stop(host);
        }
    }

    /// <summary>Stops serving a partition.</summary>
    public void StopServing(int partition)
    {
        if (_hosts.TryGetValue(partition, out ShardHost? host))
        {
            host.StopServing();
        }
    }

    /// <summary>Why a partition cannot serve requests now; <see cref="ErrorCode.None"/> if it can.</summary>
    public ErrorCode Unavailable(int partition) =>
        _hosts.TryGetValue(partition, out ShardHost? host) ? host.Unavailable : ErrorCode.NotCoordinator;

    /// <summary>
    /// Runs a decision that may respond without writing. It fails if another broker may have become the leader, because this state could be stale.
    /// </summary>
    public ValueTask<TReply> RunIfSureAsync<TShard, TRequest, TReply>(int partition, Decision<TShard, TRequest, TReply> decision, TRequest request)
        where TReply : class =>
        IsInDoubt(partition, out ErrorCode error) ? new ValueTask<TReply>(decision.Fail(request, error)) : RunAsync(partition, decision, request);

    /// <inheritdoc cref="RunIfSureAsync{TShard, TRequest, TReply}(int, Decision{TShard, TRequest, TReply}, TRequest)"/>
    public Task<TReply> RunIfSureAsync<TShard, TRequest, TReply>(int partition, WaitingDecision<TShard, TRequest, TReply> decision, TRequest request)
        where TReply : class =>
        IsInDoubt(partition, out ErrorCode error) ? Task.FromResult(decision.Fail(request, error)) : RunAsync(partition, decision, request);

    /// <summary>Runs a decision in a partition's shard.</summary>
    public ValueTask<TReply> RunAsync<TShard, TRequest, TReply>(int partition, Decision<TShard, TRequest, TReply> decision, TRequest request)
        where TReply : class =>
        _hosts.TryGetValue(partition, out ShardHost? host)
            ? host.RunAsync(decision, request)
            : new ValueTask<TReply>(decision.Fail(request, ErrorCode.NotCoordinator));

    /// <summary>Runs a decision in a partition's shard that may be answered in a later turn.</summary>
    public Task<TReply> RunAsync<TShard, TRequest, TReply>(int partition, WaitingDecision<TShard, TRequest, TReply> decision, TRequest request)
        where TReply : class =>
        _hosts.TryGetValue(partition, out ShardHost? host)
            ? host.RunAsync(decision, request)
            : Task.FromResult(decision.Fail(request, ErrorCode.NotCoordinator));

    /// <summary>Runs a decision in a partition's shard, and writes its records in a producer's transaction.</summary>
    public Task<TReply> RunInTransactionAsync<TShard, TRequest, TReply>(
        int partition, Decision<TShard, TRequest, TReply> decision, TRequest request, TransactionalProducer producer)
        where TReply : class =>
        _hosts.TryGetValue(partition, out ShardHost? host)
            ? host.RunInTransactionAsync(decision, request, producer)
            : Task.FromResult(decision.Fail(request, ErrorCode.NotCoordinator));

    /// <summary>Ends a transaction in a partition. Completes when the marker is committed.</summary>
    public async Task<ErrorCode> EndTransactionAsync(int partition, TransactionEnd end)
    {
        ErrorCode error = _hosts.TryGetValue(partition, out ShardHost? host)
            ? (ErrorCode)await host.EndTransactionAsync(end).ConfigureAwait(false)
            : ErrorCode.NotCoordinator;

        // The transaction coordinator addresses partition leaders, so it needs a leadership error to retry.
        return error is ErrorCode.CoordinatorNotAvailable or ErrorCode.CoordinatorLoadInProgress or ErrorCode.NotCoordinator
            ? ErrorCode.NotLeaderOrFollower
            : error;
    }

    /// <summary>Runs a decision in every shard that this broker leads.</summary>
    public async ValueTask<List<TReply>> RunOnAllAsync<TShard, TRequest, TReply>(Decision<TShard, TRequest, TReply> decision, TRequest request)
        where TReply : class
    {
        ValueTask<TReply>[] running = [.. _hosts.Keys.Order().Select(partition => RunAsync(partition, decision, request))];
        var replies = new List<TReply>(running.Length);
        foreach (ValueTask<TReply> reply in running)
        {
            replies.Add(await reply.ConfigureAwait(false));
        }

        return replies;
    }

    /// <summary>Stops serving all partitions; waiting clients get NOT_COORDINATOR.</summary>
    public void Dispose()
    {
        _isDisposed = true;
        foreach (ShardHost host in _hosts.Values)
        {
            Stop(host);
        }
    }

    private static void Stop(ShardHost host)
    {
        host.StopServing();
        host.Dispose();
    }

    private bool IsInDoubt(int partition, out ErrorCode error)
    {
        error = _hosts.TryGetValue(partition, out ShardHost? host) ? host.Doubt() : ErrorCode.None;
        return error != ErrorCode.None;
    }
}
