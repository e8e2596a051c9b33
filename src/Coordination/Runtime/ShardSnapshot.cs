using Compat.Wire;

namespace Compat.Coordination.Runtime;

/// <summary>
/// A read-only shard with a log's records below an offset. It answers queries while the log can commit nothing: the live shard is then ahead of
/// the high watermark, or was dropped because its records were refused. It is loaded for the first query and has no timers.
/// </summary>
internal sealed class ShardSnapshot<TShard>
    where TShard : class, ICoordinatorShard
{
    private readonly Lock _lock = new();
    private readonly ShardHostEnvironment<TShard> _environment;
    private readonly Task<TShard?> _loading;
    private Turn? _turn;

    public ShardSnapshot(ShardHostEnvironment<TShard> environment, ICoordinatorLog log, int partition, long endOffset)
    {
        _environment = environment;
        Log = log;
        EndOffset = endOffset;
        _loading = Task.Run(() => Load(partition));
    }

    public ICoordinatorLog Log { get; }

    /// <summary>The offset after its last record.</summary>
    public long EndOffset { get; }

    /// <summary>Whether the log could not be read.</summary>
    public bool HasFailed => _loading is { IsCompleted: true, Result: null };

    /// <summary>Answers a query, after the load if that is still under way.</summary>
    public async ValueTask<TReply> RunAsync<TRequest, TReply>(Query<TShard, TRequest, TReply> query, TRequest request)
        where TReply : class
    {
        if (await _loading.ConfigureAwait(false) is not { } shard)
        {
            return query.Fail(request, IsLeading() ? ErrorCode.CoordinatorLoadInProgress : ErrorCode.NotCoordinator);
        }

        lock (_lock)
        {
            _turn ??= new Turn(shard, _environment.NewRandom(), Log.Leadership, () => _environment.RetentionNowMs);
            _turn.Begin(_environment.NowMs, _environment.UptimeMs);
            return query.Decide(shard, request, _turn);
        }
    }

    private bool IsLeading() => Log.HighWatermark >= 0;

    private TShard? Load(int partition)
    {
        try
        {
            TShard shard = _environment.NewShard();
            var loader = new ShardLoader(Log, shard, _environment.Options, partition, _environment.Logger);
            return loader.TryLoad(IsLeading, EndOffset) && IsLeading() ? shard : null;
        }
        catch (Exception failure)
        {
            RuntimeLog.LoadFailed(_environment.Logger, failure, _environment.Options.Name, partition);
            return null;
        }
    }
}
