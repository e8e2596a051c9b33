using Compat.Wire;

namespace Compat.Coordination.Runtime;

internal sealed partial class ShardHost<TShard>
{
    private int _failures;
    private volatile PostCommitQueue? _postCommit;
    private Load? _load;
    private ITimer? _reloadTimer;
    private volatile bool _awaitsReplicas;

    /// <summary>Loads the shard: this broker became the partition's leader.</summary>
    public void StartServing(ICoordinatorLog log) => Post(new HostTurn<TShard>("start-serving", () =>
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

    /// <summary>Lets the shard go: this broker no longer leads the partition, or is closing.</summary>
    public void StopServing() => Post(new HostTurn<TShard>("stop-serving", Leave));

    private void Leave()
    {
        _load = null;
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

    /// <summary>Drops a shard that may know more than its log does, and loads it again.</summary>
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
        _load = null;
        _reloadTimer?.Dispose();
        _reloadTimer = _environment.TimeProvider.CreateTimer(
            _ => Post(new HostTurn<TShard>("reload", Reload)), null, RuntimeOptions.Retries.After(_failures - 1), Timeout.InfiniteTimeSpan);

        // They may have come since the log refused.
        ReloadIfEnoughInSync(_log!);
    }

    /// <summary>Reloads without waiting any longer if the log refused records for want of replicas, and takes them again. Any thread may call it.</summary>
    private void ReloadIfEnoughInSync(ICoordinatorLog log)
    {
        if (_awaitsReplicas && log.HasEnoughInSync)
        {
            _awaitsReplicas = false;
            Post(new HostTurn<TShard>("reload", Reload));
        }
    }

    private void Reload()
    {
        if (_log is not null && _shard is null && _load is null)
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

        // Clients that wait for other members have no part in the failure: they find the coordinator and join again.
        foreach (Reply reply in shard.Waiting())
        {
            reply.Fail(ErrorCode.NotCoordinator);
        }
    }

    private void StartLoading()
    {
        ICoordinatorLog log = _log!;
        TShard shard = _environment.NewShard();
        if (log.StartOffset == log.EndOffset)
        {
            Install(shard);
            return;
        }

        _unavailable = ErrorCode.CoordinatorLoadInProgress;
        _load = new Load(this, log, shard);
        ThreadPool.UnsafeQueueUserWorkItem(_load, preferLocal: false);
    }

    private void Install(TShard shard)
    {
        _load = null;
        _shard = shard;
        _turn = new Turn(shard, _environment.NewRandom(), _log!.Leadership, () => _environment.RetentionNowMs);
        _postCommit = new PostCommitQueue(
            work => Post(new FinishedWork<TShard>(work, shard)),
            (work, failure) => RuntimeLog.WorkFailed(Logger, failure, _environment.Options.Name, _partition, work.Name),
            _environment.TimeProvider);
        _unavailable = ErrorCode.None;
        _isDropped = false;
        TryBeginTurns(out _, out _);
        try
        {
            _turn.Begin(_environment.NowMs, _environment.UptimeMs);
            shard.ResumeAfterLoad(_turn);
        }
        catch (Exception failure)
        {
            // Not only a bug: the topic's max.message.bytes may have become too small for a record.
            RuntimeLog.DecisionFailed(Logger, failure, _environment.Options.Name, _partition, "resume");
            DropShard(ErrorCode.NotCoordinator);
            return;
        }

        FinishTurns(_turn);
    }

    /// <summary>Applies a log to a new shard before it is installed.</summary>
    private sealed class Load(ShardHost<TShard> host, ICoordinatorLog log, TShard shard) : IThreadPoolWorkItem
    {
        public void Execute()
        {
            bool isLoaded = false;
            try
            {
                ShardHostEnvironment<TShard> environment = host._environment;
                long start = environment.UptimeMs;
                var loader = new ShardLoader(log, shard, environment.Options, host._partition, environment.Logger);
                isLoaded = loader.TryLoad(() => ReferenceEquals(Volatile.Read(ref host._load), this));
                if (isLoaded)
                {
                    long elapsedMs = environment.UptimeMs - start;
                    environment.Loads.Add(elapsedMs);
                    RuntimeLog.Loaded(environment.Logger, environment.Options.Name, host._partition, loader.Records, elapsedMs);
                }
            }
            catch (Exception failure)
            {
                RuntimeLog.LoadFailed(host.Logger, failure, host._environment.Options.Name, host._partition);
            }

            host.Post(new HostTurn<TShard>("loaded", () => Finish(isLoaded)));
        }

        private void Finish(bool isLoaded)
        {
            if (!ReferenceEquals(host._load, this))
            {
                return;
            }

            if (isLoaded)
            {
                host.Install(shard);
            }
            else
            {
                // This broker still leads, so no other broker can coordinate: retry, because the read error may be temporary.
                host._failures++;
                host.ReloadLater();
            }
        }
    }
}
