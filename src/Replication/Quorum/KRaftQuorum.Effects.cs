using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum.Core;
using Compat.Wire;

namespace Compat.Replication.Quorum;

/// <summary>Carries out the core's effects, in order, under the lock.</summary>
public sealed partial class KRaftQuorum
{
    private readonly Dictionary<long, TaskCompletionSource<QuorumReply>> _pendingRequests = [];
    private readonly Queue<QuorumEffect> _effects = [];
    private long _lastToken;
    private bool _wantsFlush;

    /// <summary>Handles another node's request; null if this node stops before it responds.</summary>
    internal async ValueTask<QuorumReply?> ReceiveAsync(QuorumRequest request)
    {
        var answer = new TaskCompletionSource<QuorumReply>(TaskCreationOptions.RunContinuationsAsynchronously);
        Step(core =>
        {
            long token = ++_lastToken;
            _pendingRequests[token] = answer;
            core.Receive(token, request, Now);
        });
        lock (_gate)
        {
            if (_isStopped || _isSuspended)
            {
                answer.TrySetCanceled();
            }
        }
        await ((Task)answer.Task).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return answer.Task.IsCompletedSuccessfully ? answer.Task.Result : null;
    }

    /// <summary>Gives the core an input and executes its effects. A failure ends this node's part in the quorum.</summary>
    private void Step(Action<QuorumCore> input)
    {
        lock (_gate)
        {
            if (_isStopped || !_isStarted || _isSuspended)
            {
                return;
            }
            StopIfFailing(() =>
            {
                _core.CanDecide = _feed.BusyFor.TotalMilliseconds < _options.FetchTimeoutMs && CanServeLog && !_hasHungDisk;
                input(_core);
                Execute();
            });
        }
    }

    private void StopIfFailing(Action action)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or MetadataException or InvalidOperationException)
        {
            Stop(e);
        }
    }

    private void Execute()
    {
        if (ExecuteEffects() is { } cause)
        {
            Suspend(cause);
            return;
        }
        PublishCurrentUntil();
        _isOnlyVoter = _core.IsOnlyVoter;
        if (_wantsFlush)
        {
            _wantsFlush = false;
            if (!Volatile.Read(ref _isFlushHeld))
            {
                _flusher.Signal();
            }
        }
        if (!_core.IsLeader)
        {
            _feed.ForgetOwn();
            _waiters.EndPending(ProposalOutcome.OutcomeUnknown);
        }
        if (_core.IsShutDown)
        {
            _shutDown.TrySetResult();
        }
        ScheduleTick();
    }

    /// <summary>Executes the core's effects in order. An effect that fails for lack of disk space stays at the head of the queue.</summary>
    private StorageFullException? ExecuteEffects()
    {
        do
        {
            while (_effects.TryPeek(out QuorumEffect? effect))
            {
                try
                {
                    Execute(effect);
                }
                catch (StorageFullException cause)
                {
                    return cause;
                }
                _effects.Dequeue();
            }
            _core.TakeEffects().ForEach(_effects.Enqueue);
        }
        while (_effects.Count > 0);
        return null;
    }

    private void Execute(QuorumEffect effect)
    {
        switch (effect)
        {
            case PersistElection persist:
                Persist(persist.State);
                break;
            case AppendToLog append:
                // Fetched records can make this node the only voter, and then it already leads the next epoch.
                _log.Append(append.Batches, append.Epoch, isLeader: _core.IsLeader && append.Epoch == _core.Epoch);
                break;
            case FlushLog:
                _wantsFlush = true;
                break;
            case TruncateLog truncate:
                Truncate(truncate.Offset);
                break;
            case ReportRejected rejected:
                ReportLeaderDamage(_leader.LeaderId, $"its batch at offset {rejected.Offset} is corrupt", RejectionGrace);
                break;
            case Commit commit:
                Commit(commit.HighWatermark);
                break;
            case LearnCommitted learned:
                _feed.Expect(learned.Offset);
                break;
            case ChangeLeader change:
                AnnounceLeader(change.Leader, change.EpochStartOffset);
                break;
            case SendRequest send:
                _sender.Send(send);
                break;
            case SendReply answer:
                if (_pendingRequests.TryGetValue(answer.Token, out TaskCompletionSource<QuorumReply>? asked))
                {
                    // The request stays registered until its data is read, so that a failure still cancels it.
                    QuorumReply filled = Fill(answer.Answer);
                    _pendingRequests.Remove(answer.Token);
                    asked.TrySetResult(filled);
                }
                break;
            case StoreSnapshotPiece piece:
                Store(piece);
                break;
        }
    }

    private void Persist(QuorumState state)
    {
        long began = _context.Time.GetTimestamp();
        _stateFile.Write(state, _core.Voters);
        TimeSpan took = _context.Time.GetElapsedTime(began);
        _persisting += took;
        _core.ElectionPersisted((long)took.TotalMilliseconds);
    }

    private void Commit(long highWatermark)
    {
        _log.AdvanceHighWatermark(highWatermark);
        Interlocked.Exchange(ref _highWatermark, highWatermark);
        _waiters.Reach(highWatermark);
        _feed.Commit(highWatermark);
        _rejections.End();
    }

    private void Truncate(long offset)
    {
        _log.TruncateTo(offset);
        if (offset <= _damage?.Offset)
        {
            EndDamage();
        }
    }

    private void Store(StoreSnapshotPiece piece)
    {
        _log.StoreSnapshotPiece(piece.Id, piece.Position, piece.Bytes);
        if (!piece.IsLast)
        {
            return;
        }
        try
        {
            VoterSet voters = _log.InstallSnapshot(piece.Id);
            Interlocked.Exchange(ref _highWatermark, piece.Id.Offset);
            _core.SnapshotInstalled(piece.Id, voters, Now);
            EndDamage();
        }
        catch (MetadataException)
        {
            // The transfer was corrupt, so the snapshot is fetched again.
            _log.DiscardSnapshot(piece.Id);
            _core.SnapshotRejected(Now);
            ReportLeaderDamage(_leader.LeaderId, $"its snapshot {piece.Id} is corrupt");
        }
    }

    private void Flush()
    {
        OffsetAndEpoch end;
        lock (_gate)
        {
            // While the node is suspended, the core's log end may be ahead of the stored log.
            if (_isStopped || _isSuspended || _core.Log.FlushedOffset == _core.Log.EndOffset)
            {
                return;
            }
            end = _core.Log.End;
        }
        try
        {
            _log.Flush();
        }
        catch (StorageFullException)
        {
            FlushLater();
            return;
        }
        catch (IOException e)
        {
            Stop(e);
            return;
        }
        Step(core => core.Flushed(end, Now));
    }

    private void OnAnswer(int from, long correlationId, QuorumReply answer) => Step(core =>
    {
        core.Receive(from, correlationId, answer, Now);
        NoteReportedLeader(answer.Leader);
        if (answer.Error == ErrorCode.CorruptMessage)
        {
            ReportLeaderDamage(answer.Leader.LeaderId, answer is FetchSnapshotReply ? "it cannot read its snapshot" : $"it cannot read offset {core.Log.EndOffset}");
        }
    });

    private void OnFailure(int nodeId, long correlationId, RequestFailure failure) => Step(core => core.Fail(nodeId, correlationId, failure, Now));

    private void OnTimer()
    {
        lock (_gate)
        {
            if (_isSuspended && !_isStopped)
            {
                StopIfFailing(TryResume);
            }
        }
        Step(core =>
        {
            if (core.IsLeader && !core.CanDecide && !core.IsOnlyVoter && _feed.HasUndeliveredLeadership)
            {
                // A leader that decides nothing is worse than a silent one, which the others replace after the same timeout.
                LogBusy(_context.Logger, core.Epoch);
                core.Resign(core.Epoch, Now);
                return;
            }
            core.Tick(Now);
        });
    }

    private void OnSnapshotCreated(OffsetAndEpoch id)
    {
        lock (_gate)
        {
            _core.SnapshotCreated(id, _log.Snapshots.Earliest!.Value, _log.StartOffset);
        }
    }

    private void ScheduleTick()
    {
        long dueMs = _core.NextTickMs;
        TimeSpan due = dueMs == long.MaxValue ? Timeout.InfiniteTimeSpan : TimeSpan.FromMilliseconds(Math.Max(1, dueMs - Now.ElapsedMs));
        _timer.Change(due, Timeout.InfiniteTimeSpan);
    }

    private void Stop(Exception cause)
    {
        lock (_gate)
        {
            if (_isStopped)
            {
                return;
            }
            _isStopped = true;
            _leader = new LeaderAndEpoch(-1, _core.Epoch);
            _shutDown.TrySetResult();
            CancelPendingRequests();
            _waiters.End(ProposalOutcome.OutcomeUnknown);
            _feed.Fail(cause);
        }
    }

    private void CancelPendingRequests()
    {
        lock (_gate)
        {
            foreach (TaskCompletionSource<QuorumReply> asked in _pendingRequests.Values)
            {
                asked.TrySetCanceled();
            }
            _pendingRequests.Clear();
        }
    }
}
