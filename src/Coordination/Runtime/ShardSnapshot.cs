using Compat.Wire;

namespace Compat.Coordination.Runtime;

/// <summary>
/// A read-only shard with a log's records below an offset. It answers queries while the log can commit nothing: the live shard is then ahead of
/// the high watermark, or was dropped because its records were refused. It is loaded for the first query and has no timers.
/// </summary>
internal sealed class ShardSnapshot(ShardHostEnvironment environment, ICoordinatorLog log, int partition, long endOffset)
{
    private readonly Lock _lock = new();
    private readonly Task<ICoordinatorShard?> _loading = Task.Run(() => Load(environment, log, partition, endOffset));
    private Turn? _turn;

    public ICoordinatorLog Log => log;

    /// <summary>The offset after its last record.</summary>
    public long EndOffset => endOffset;

    /// <summary>Whether the log could not be read.</summary>
    public bool HasFailed => _loading is { IsCompleted: true, Result: null };

    /// <summary>Answers a query, after the load if that is still under way.</summary>
    public async ValueTask<TReply> RunAsync<TShard, TRequest, TReply>(Query<TShard, TRequest, TReply> query, TRequest request)
        where TReply : class
    {
        if (await _loading.ConfigureAwait(false) is not { } shard)
        {
            return query.Fail(request, IsLeading(log) ? ErrorCode.CoordinatorLoadInProgress : ErrorCode.NotCoordinator);
        }

        lock (_lock)
        {
            _turn ??= environment.NewTurn(shard, log.Leadership);
            _turn.Begin(environment.NowMs, environment.UptimeMs);
            return query.Decide(shard, request, _turn);
        }
    }

    private static bool IsLeading(ICoordinatorLog log) => log.HighWatermark >= 0;

    private static ICoordinatorShard? Load(ShardHostEnvironment environment, ICoordinatorLog log, int partition, long endOffset)
    {
        ICoordinatorShard shard = environment.NewShard();
        var loader = new ShardLoader(log, shard, environment.Options, partition, environment.Logger);
        return loader.TryLoad(() => IsLeading(log), endOffset) && IsLeading(log) ? shard : null;
    }
}
