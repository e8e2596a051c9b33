using Compat.Platform;
using Compat.Platform.Background;
using Compat.Wire;

namespace Compat.Coordination.Runtime;

internal sealed partial class ShardHost
{
    private readonly RepeatedFailure _loadFailures;
    private int _failures;
    private volatile PostCommitQueue? _postCommit;

    // The shard that is being loaded. A load whose shard is no longer this one is abandoned.
    private volatile ICoordinatorShard? _loading;
    private ITimer? _reloadTimer;
    private volatile bool _awaitsReplicas;

    /// <summary>Loads the shard: this broker became the partition's leader.</summary>
    public void StartServing(ICoordinatorLog log) => Post(new HostTurn(() =>
    {
        Leave();
        _log = log;
        _failures = 0;
        Volatile.Write(ref _doubtedSinceMs, long.MaxValue);
        log.OnChanged(() =>
        {
            long highWatermark = log.HighWatermark;
            _gate.Advance(highWatermark);
            _postCommit?.Advance(highWatermark);
            ReleaseSnapshotIfCommitting(log);
            ReloadIfEnoughInSync(log);
        });
        StartLoading();
    }));

    /// <summary>Unloads the shard: this broker no longer leads the partition, or is stopping.</summary>
    public void StopServing() => Post(new HostTurn(Leave));

    private void Leave()
    {
        _loading = null;
        _awaitsReplicas = false;
        _reloadTimer?.Dispose();
        _reloadTimer = null;
        _unavailable = ErrorCode.NotCoordinator;
        ForgetShard(ErrorCode.NotCoordinator);
        _gate.FailAll(ErrorCode.NotCoordinator);
        _log?.OnChanged(null);
        _log = null;
        _snapshot = null;
        _isDropped = false;
    }

    /// <summary>Drops a shard whose state may be ahead of its log, and reloads it.</summary>
    private void DropShard(ErrorCode error)
    {
        _isDropped = true;
        ForgetShard(error);
        _unavailable = ErrorCode.CoordinatorLoadInProgress;
        if (_failures++ == 0)
        {
            StartLoading();
            return;
        }

        ReloadLater();
    }

    private void ReloadLater()
    {
        _loading = null;
        _reloadTimer?.Dispose();
        _reloadTimer = _environment.TimeProvider.CreateTimer(
            _ => Post(new HostTurn(Reload)), null, RuntimeOptions.Retries.After(_failures - 1), Timeout.InfiniteTimeSpan);

        // Replicas may have rejoined the ISR since the log refused the records.
        ReloadIfEnoughInSync(_log!);
    }

    /// <summary>Reloads at once if the log refused records for lack of in-sync replicas and now has enough. Any thread may call it.</summary>
    private void ReloadIfEnoughInSync(ICoordinatorLog log)
    {
        if (_awaitsReplicas && log.HasEnoughInSync)
        {
            _awaitsReplicas = false;
            Post(new HostTurn(Reload));
        }
    }

    private void Reload()
    {
        if (_log is not null && _shard is null && _loading is null)
        {
            StartLoading();
        }
    }

    private void ForgetShard(ErrorCode error)
    {
        if (_shard is not { } shard || _turn is not { } turn)
        {
            return;
        }

        _shard = null;
        _turn = null;
        _postCommit?.Dispose();
        _postCommit = null;
        foreach (Reply reply in turn.Answered)
        {
            reply.Fail(error);
        }

        // The failure is unrelated to clients that wait for other members. They look up the coordinator and rejoin.
        foreach (Reply reply in shard.Waiting())
        {
            reply.Fail(ErrorCode.NotCoordinator);
        }
    }

    private void StartLoading()
    {
        ICoordinatorLog log = _log!;
        ICoordinatorShard shard = _environment.NewShard();
        if (log.IsEmpty)
        {
            Install(shard);
            return;
        }

        _unavailable = ErrorCode.CoordinatorLoadInProgress;
        _loading = shard;
        ThreadPool.UnsafeQueueUserWorkItem(_ => _environment.TimeProvider.RunOrStopNode("coordinator load", () => Load(log, shard)), null);
    }

    private void Install(ICoordinatorShard shard)
    {
        _loading = null;
        _shard = shard;
        _turn = _environment.NewTurn(shard, _log!.Leadership);
        _postCommit = new PostCommitQueue(
            work => Post(new FinishedWork(work, shard)),
            (work, failure) => RuntimeLog.WorkFailed(Logger, failure, _environment.Options.Name, _partition, work.Name),
            _environment.TimeProvider);
        _unavailable = ErrorCode.None;
        _isDropped = false;
        BeginTurns();
        try
        {
            _turn.Begin(_environment.NowMs, _environment.UptimeMs);
            shard.ResumeAfterLoad(_turn);
        }
        catch (Exception failure)
        {
            RuntimeLog.DecisionFailed(Logger, failure, _environment.Options.Name, _partition, "resume");
            DropShard(ErrorCode.NotCoordinator);
            return;
        }

        FinishTurns(_turn);
    }

    /// <summary>Replays the log into a new shard, outside the turns.</summary>
    private void Load(ICoordinatorLog log, ICoordinatorShard shard)
    {
        long start = _environment.UptimeMs;
        var loader = new ShardLoader(log, shard, _environment.Options, _partition, Logger) { Failures = _loadFailures };
        bool isLoaded = loader.TryLoad(() => _loading == shard);
        if (isLoaded)
        {
            long elapsedMs = _environment.UptimeMs - start;
            _environment.Loads.Add(elapsedMs);
            RuntimeLog.Loaded(Logger, _environment.Options.Name, _partition, loader.Records, elapsedMs);
        }

        Post(new HostTurn(() => FinishLoad(shard, isLoaded)));
    }

    private void FinishLoad(ICoordinatorShard shard, bool isLoaded)
    {
        if (_loading == shard && isLoaded)
        {
            Install(shard);
        }
        else if (_loading == shard)
        {
            // This broker still leads, so no other broker can coordinate: retry, because the read error may be temporary.
            _failures++;
            ReloadLater();
        }
    }
}
