using System.Collections.Concurrent;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Coordination.Runtime;

/// <summary>The shards of one coordinator: those of the internal topic's partitions that this broker leads.</summary>
/// <param name="environment">What the shards live on.</param>
internal sealed class CoordinatorRuntime<TShard>(ShardHostEnvironment<TShard> environment) : IDisposable
    where TShard : class, ICoordinatorShard
{
    private readonly ConcurrentDictionary<int, ShardHost<TShard>> _hosts = new();
    private volatile bool _isDisposed;

    /// <summary>How long partitions took to load.</summary>
    public LoadTimes Loads => environment.Loads;

    /// <summary>The partitions that were ever led here since the start, in ascending order.</summary>
    public int[] Partitions => [.. _hosts.Keys.Order()];

    /// <summary>True when no shard is being loaded.</summary>
    public bool IsLoaded => _hosts.Values.All(host => host.Unavailable != ErrorCode.CoordinatorLoadInProgress);

    /// <summary>Starts serving a partition that this broker now leads. An empty log is served on return.</summary>
    public void StartServing(int partition, ICoordinatorLog log)
    {
        ShardHost<TShard> host = _hosts.GetOrAdd(partition, NewHost);
        host.StartServing(log);
        if (_isDisposed)
        {
            // A broker that stops follows the metadata for a moment longer. Its logs are about to be closed, and reading them would be repeated for ever.
            Stop(host);
        }
    }

    /// <summary>Stops serving a partition.</summary>
    public void StopServing(int partition)
    {
        if (_hosts.TryGetValue(partition, out ShardHost<TShard>? host))
        {
            host.StopServing();
        }
    }

    /// <summary>Why a partition does not answer now; <see cref="ErrorCode.None"/> when it does.</summary>
    public ErrorCode Unavailable(int partition) =>
        _hosts.TryGetValue(partition, out ShardHost<TShard>? host) ? host.Unavailable : ErrorCode.NotCoordinator;

    /// <summary>
    /// Runs a decision that may be answered from the state alone, unless another broker may have taken the partition over, whose state is another.
    /// </summary>
    public ValueTask<TReply> RunIfSureAsync<TRequest, TReply>(int partition, Decision<TShard, TRequest, TReply> decision, TRequest request)
        where TReply : class =>
        IsInDoubt(partition, out ErrorCode error) ? new ValueTask<TReply>(decision.Fail(request, error)) : RunAsync(partition, decision, request);

    /// <inheritdoc cref="RunIfSureAsync{TRequest, TReply}(int, Decision{TShard, TRequest, TReply}, TRequest)"/>
    public Task<TReply> RunIfSureAsync<TRequest, TReply>(int partition, WaitingDecision<TShard, TRequest, TReply> decision, TRequest request)
        where TReply : class =>
        IsInDoubt(partition, out ErrorCode error) ? Task.FromResult(decision.Fail(request, error)) : RunAsync(partition, decision, request);

    /// <summary>Runs a decision in a partition's shard.</summary>
    public ValueTask<TReply> RunAsync<TRequest, TReply>(int partition, Decision<TShard, TRequest, TReply> decision, TRequest request)
        where TReply : class =>
        _hosts.TryGetValue(partition, out ShardHost<TShard>? host)
            ? host.RunAsync(decision, request)
            : new ValueTask<TReply>(decision.Fail(request, ErrorCode.NotCoordinator));

    /// <summary>Runs a decision in a partition's shard that may be answered in a later turn.</summary>
    public Task<TReply> RunAsync<TRequest, TReply>(int partition, WaitingDecision<TShard, TRequest, TReply> decision, TRequest request)
        where TReply : class =>
        _hosts.TryGetValue(partition, out ShardHost<TShard>? host)
            ? host.RunAsync(decision, request)
            : Task.FromResult(decision.Fail(request, ErrorCode.NotCoordinator));

    /// <summary>Has the shard of a partition decide, with records that are part of a producer's transaction.</summary>
    public Task<TReply> RunInTransactionAsync<TRequest, TReply>(
        int partition, Decision<TShard, TRequest, TReply> decision, TRequest request, TransactionalProducer producer)
        where TReply : class =>
        _hosts.TryGetValue(partition, out ShardHost<TShard>? host)
            ? host.RunInTransactionAsync(decision, request, producer)
            : Task.FromResult(decision.Fail(request, ErrorCode.NotCoordinator));

    /// <summary>Ends a transaction in a partition; answered once that is committed.</summary>
    public async Task<ErrorCode> EndTransactionAsync(int partition, TransactionEnd end)
    {
        ErrorCode error = _hosts.TryGetValue(partition, out ShardHost<TShard>? host)
            ? (ErrorCode)await host.EndTransactionAsync(end).ConfigureAwait(false)
            : ErrorCode.NotCoordinator;

        // A transaction coordinator asks the partition's leader again and knows no other coordinators.
        return error is ErrorCode.CoordinatorNotAvailable or ErrorCode.CoordinatorLoadInProgress or ErrorCode.NotCoordinator
            ? ErrorCode.NotLeaderOrFollower
            : error;
    }

    /// <summary>Runs a decision in every shard that is led here.</summary>
    public async ValueTask<List<TReply>> RunOnAllAsync<TRequest, TReply>(Decision<TShard, TRequest, TReply> decision, TRequest request)
        where TReply : class
    {
        var running = new List<ValueTask<TReply>>();
        foreach (int partition in Partitions)
        {
            running.Add(RunAsync(partition, decision, request));
        }

        var replies = new List<TReply>(running.Count);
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
        foreach (ShardHost<TShard> host in _hosts.Values)
        {
            Stop(host);
        }
    }

    private static void Stop(ShardHost<TShard> host)
    {
        host.StopServing();
        host.Dispose();
    }

    private bool IsInDoubt(int partition, out ErrorCode error)
    {
        error = _hosts.TryGetValue(partition, out ShardHost<TShard>? host) ? host.Doubt() : ErrorCode.None;
        return error != ErrorCode.None;
    }

    private ShardHost<TShard> NewHost(int partition) => new(environment, partition);
}
