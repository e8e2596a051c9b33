using Compat.Wire;

namespace Compat.Coordination.Runtime;

internal sealed partial class ShardHost
{
    /// <summary>Runs a decision and releases its response when all records that it saw are committed.</summary>
    public ValueTask<TReply> RunAsync<TShard, TRequest, TReply>(Decision<TShard, TRequest, TReply> decision, TRequest request)
        where TReply : class
    {
        if (decision is Query<TShard, TRequest, TReply> query && FindSnapshot() is { } snapshot)
        {
            return snapshot.RunAsync(query, request);
        }

        if (!TryBegin())
        {
            return new ValueTask<TReply>(Post(new QueuedDecision<TShard, TRequest, TReply>(decision, request)).Task);
        }

        try
        {
            return DecideNow(decision, request);
        }
        finally
        {
            End();
        }
    }

    /// <summary>Runs a decision that may be answered in a later turn.</summary>
    public Task<TReply> RunAsync<TShard, TRequest, TReply>(WaitingDecision<TShard, TRequest, TReply> decision, TRequest request)
        where TReply : class => Post(new QueuedWaitingDecision<TShard, TRequest, TReply>(decision, request)).Task;

    /// <summary>
    /// Runs a decision whose records belong to a producer's transaction. They take effect when its commit marker is logged. They
    /// are rejected if the producer is fenced or the transaction does not include this partition.
    /// </summary>
    public Task<TReply> RunInTransactionAsync<TShard, TRequest, TReply>(
        Decision<TShard, TRequest, TReply> decision, TRequest request, TransactionalProducer producer)
        where TReply : class => Post(new QueuedDecision<TShard, TRequest, TReply>(decision, request, producer)).Task;

    private ValueTask<TReply> DecideNow<TShard, TRequest, TReply>(Decision<TShard, TRequest, TReply> decision, TRequest request)
        where TReply : class
    {
        if (BeginTurns() is not { } turn)
        {
            return new ValueTask<TReply>(decision.Fail(request, _unavailable));
        }

        TReply reply;
        try
        {
            turn.Begin(_environment.NowMs, _environment.UptimeMs);
            reply = decision.Decide(_shard!, request, turn);
        }
        catch (Exception failure)
        {
            RuntimeLog.DecisionFailed(Logger, failure, _environment.Options.Name, _partition, decision.Name);
            DropShard(ErrorCode.NotCoordinator);
            return new ValueTask<TReply>(decision.Fail(request, ErrorCode.UnknownServerError));
        }

        ErrorCode error = FinishTurns(turn);
        if (error != ErrorCode.None)
        {
            return new ValueTask<TReply>(decision.Fail(request, error));
        }

        long seen = _log!.EndOffset;
        if (_log.HighWatermark >= seen)
        {
            return new ValueTask<TReply>(reply);
        }

        var held = new QueuedDecision<TShard, TRequest, TReply>(decision, request);
        held.Decide(reply);
        Hold(held, seen);
        return new ValueTask<TReply>(held.Task);
    }

    private void RunOwned(IQueuedTurn turn)
    {
        try
        {
            _taken.Add(turn);
            RunTaken();
        }
        finally
        {
            // A turn that has thrown must not run again with the next one.
            _taken.Clear();
            End();
        }
    }

    /// <summary>Runs the turns that were taken from the queue and appends their records together.</summary>
    private void RunTaken()
    {
        for (int index = 0; index < _taken.Count; index++)
        {
            if (_taken[index] is HostTurn change)
            {
                FinishOpenTurns();
                change.Change();
            }
            else if (_taken[index].Producer is not null)
            {
                // Its records are a batch of their own.
                FinishOpenTurns();
                RunOne(_taken[index]);
                FinishOpenTurns();
            }
            else
            {
                RunOne(_taken[index]);
            }
        }

        FinishOpenTurns();
        _taken.Clear();
    }

    private void RunOne(IQueuedTurn queued)
    {
        if (ReferenceEquals(queued, _timerTurn))
        {
            BeginTimers();
        }

        Turn? turn = _turn is { Records.Count: > 0 } or { Answered.Count: > 0 } ? _turn : BeginTurns();
        if (turn is null)
        {
            queued.Fail(_unavailable);
            return;
        }

        // Checked before the decision, because a rejected append drops the shard.
        if (queued.Producer is { } producer && _log!.CheckTransaction(producer) is not ErrorCode.None and var refusal)
        {
            queued.Fail(refusal);
            return;
        }

        try
        {
            turn.Begin(_environment.NowMs, _environment.UptimeMs, queued.Producer);
            queued.Decide(_shard!, turn);
        }
        catch (Exception failure)
        {
            RuntimeLog.DecisionFailed(Logger, failure, _environment.Options.Name, _partition, queued.Name);
            DropShard(ErrorCode.NotCoordinator);
            queued.Fail(ErrorCode.UnknownServerError);
            return;
        }

        if (turn.Records.SizeInBytes >= _log!.MaxBatchBytes / 2)
        {
            FinishTurns(turn);
        }
    }

    private void BeginTimers()
    {
        lock (_lock)
        {
            _isTimerQueued = false;
        }

        _armedForMs = long.MaxValue;
        _gate.Expire(_environment.UptimeMs);
    }

    /// <summary>Starts a batch of turns; null if no shard is loaded.</summary>
    private Turn? BeginTurns()
    {
        _turn?.BeginBatch(_log!.EndOffset, _log.MaxBatchBytes - BatchAppender.MaxOverheadBytes);
        return _turn;
    }

    private void FinishOpenTurns()
    {
        if (_turn is { } turn)
        {
            FinishTurns(turn);
        }
    }

    /// <summary>Appends the records of the turns and releases their responses, at once or when the records are committed.</summary>
    private ErrorCode FinishTurns(Turn turn)
    {
        ErrorCode error = turn.Records.Count > 0 ? Append(turn) : ErrorCode.None;
        if (error != ErrorCode.None)
        {
            DropShard(error);
            return error;
        }

        if (turn.Answered.Count > 0)
        {
            ReleaseWhenCommitted(turn.Answered);
        }

        if (turn.Work.Count > 0)
        {
            _postCommit!.Add(turn.Work, _log!.EndOffset);
            _postCommit.Advance(_log.HighWatermark);
        }

        turn.End();
        return ErrorCode.None;
    }

    private ErrorCode Append(Turn turn)
    {
        ErrorCode error;
        long offset;
        try
        {
            error = _appender.Append(_log!, turn.Records, turn.NowMs, turn.Producer, out offset);
        }
        catch (Exception failure)
        {
            // The shard has already applied the records, so it must be dropped after an exception of any type.
            RuntimeLog.AppendFailed(Logger, failure, _environment.Options.Name, _partition);
            return CoordinatorErrors.FromAppend(ErrorCode.KafkaStorageError);
        }

        if (error != ErrorCode.None)
        {
            _awaitsReplicas = error == ErrorCode.NotEnoughReplicas;
            RuntimeLog.AppendRefused(Logger, _environment.Options.Name, _partition, error);
            return CoordinatorErrors.FromAppend(error);
        }

        if (offset != turn.FirstOffset)
        {
            // Something else writes to the log: records were applied with the wrong offsets.
            RuntimeLog.OffsetMismatch(Logger, _environment.Options.Name, _partition, offset, turn.FirstOffset);
            return ErrorCode.NotCoordinator;
        }

        _failures = 0;
        return ErrorCode.None;
    }

    private void ReleaseWhenCommitted(IReadOnlyList<Reply> replies)
    {
        long seen = _log!.EndOffset;
        bool isCommitted = _log.HighWatermark >= seen;
        for (int index = 0; index < replies.Count; index++)
        {
            if (isCommitted)
            {
                replies[index].Release();
            }
            else
            {
                Hold(replies[index], seen);
            }
        }
    }

    private void Hold(Reply reply, long offset)
    {
        if (!_gate.TryHold(reply, offset, _environment.UptimeMs + _environment.Options.CommitTimeoutMs))
        {
            reply.Fail(ErrorCode.CoordinatorNotAvailable);
            return;
        }

        // The high watermark may have advanced since the caller checked it.
        _gate.Advance(_log!.HighWatermark);
    }
}
