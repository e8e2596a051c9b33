using Compat.Coordination.Runtime;
using Compat.Wire;

namespace Compat.Coordination.Transactions;

/// <summary>The transactional ids of one partition of <c>__transaction_state</c>.</summary>
internal sealed partial class TransactionShard : ICoordinatorShard
{
    private readonly TransactionEnvironment _environment;
    // What the record of an end has beyond that of the transaction: its fields are in the tags of a value that may have had none.
    private const int MaxEndBytes = 64;

    // Expired ids that are removed in one turn; requests get their turns in between.
    private const int MaxExpired = 10_000;

    private readonly Dictionary<string, TransactionEntry> _transactions = [];
    private readonly Dictionary<TransactionStatus, int> _counts = [];
    private readonly ExpirationTimer _expirationTimer;

    public TransactionShard(TransactionEnvironment environment)
    {
        _environment = environment;
        _expirationTimer = new ExpirationTimer(this);
    }

    /// <inheritdoc/>
    public CoordinatorRecord? Read(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte>? value) => TransactionRecord.Read(key, value);

    /// <inheritdoc/>
    public void Apply(CoordinatorRecord record, RecordPosition position)
    {
        var change = (TransactionRecord)record;
        Count(change);
        if (change.State is not { } state)
        {
            _transactions.Remove(change.TransactionalId);
        }
        else if (_transactions.TryGetValue(change.TransactionalId, out TransactionEntry? entry))
        {
            entry.State = state;
        }
        else
        {
            _transactions.Add(change.TransactionalId, new TransactionEntry(this, change.TransactionalId, state));
        }
    }

    /// <inheritdoc/>
    public void ApplyTransactionEnd(long producerId, bool committed)
    {
        // No record here is part of a transaction.
    }

    /// <inheritdoc/>
    public void ResumeAfterLoad(Turn turn)
    {
        foreach (TransactionEntry entry in _transactions.Values)
        {
            if (entry.State.IsEnding)
            {
                WriteMarkers(entry, turn);
            }
            else if (entry.State.Status == TransactionStatus.Ongoing)
            {
                // The clock of the coordinator before may have been another.
                SetTimeout(entry, Math.Clamp(entry.State.StartMs + entry.State.TimeoutMs - turn.NowMs, 0, entry.State.TimeoutMs), turn);
            }
        }

        turn.Set(_expirationTimer, _environment.Config.IdExpirationCheckIntervalMs);
    }

    /// <inheritdoc/>
    public IEnumerable<Reply> Waiting() => _transactions.Values.SelectMany(entry => entry.Waiting);

    /// <summary>Notes that all partitions know how a transaction ended.</summary>
    public void Complete(TransactionEntry entry, TransactionState ended, Turn turn)
    {
        if (ReferenceEquals(entry.State, ended))
        {
            entry.Markers = null;
            Change(entry.TransactionalId, ended.Complete(turn.NowMs), turn);
            entry.Resume(turn);
        }
    }

    private static void SetTimeout(TransactionEntry entry, long delayMs, Turn turn)
    {
        // An external coordinator may take as long as it wants (KIP-939).
        if (entry.State.TimeoutMs != int.MaxValue)
        {
            turn.Set(entry, delayMs);
        }
    }

    private void WriteMarkers(TransactionEntry entry, Turn turn)
    {
        entry.Markers = new MarkersToWrite(this, entry, turn.Leadership, _environment);
        turn.AfterCommit(entry.Markers);
    }

    /// <summary>Ends a transaction, or notes that it has ended: what <see cref="TryChange"/> let begin has room for that.</summary>
    private void Change(string transactionalId, TransactionState state, Turn turn) => turn.Append(RecordOf(transactionalId, state));

    private bool TryChange(string transactionalId, TransactionState state, Turn turn) => turn.TryAppend(RecordOf(transactionalId, state), MaxEndBytes);

    private TransactionRecord RecordOf(string transactionalId, TransactionState state) =>
        new(transactionalId, state, TransactionRecord.ValueVersion(state, _environment.TransactionVersion));

    /// <summary>
    /// Has an answer wait that follows from the state alone, until that state is committed once more. A coordinator that was replaced, and does not know
    /// it yet, would tell a client that it is fenced, or that a transaction is committed which its successor has aborted.
    /// </summary>
    private void Confirm(string transactionalId, Turn turn) => turn.Append(
        _transactions.TryGetValue(transactionalId, out TransactionEntry? entry)
            ? RecordOf(transactionalId, entry.State)
            : new TransactionRecord(transactionalId, null));

    private void Count(TransactionRecord change)
    {
        if (_transactions.TryGetValue(change.TransactionalId, out TransactionEntry? before))
        {
            _counts[before.State.Status]--;
        }

        if (change.State is { } after)
        {
            _counts[after.Status] = _counts.GetValueOrDefault(after.Status) + 1;
        }
    }

    /// <summary>Decides a request about a known transactional id, now or when its last transaction has ended.</summary>
    private static void Decide<TResponse>(
        TransactionEntry entry, Reply<TResponse> reply, Turn turn, Func<Turn, TResponse?> decide, Func<ErrorCode, TResponse> fail, int maxWaitMs = WaitingRequest.MaxWaitMs)
        where TResponse : class
    {
        var request = new WaitingRequest<TResponse>(entry, reply, decide, fail);
        if (!request.TryDecide(turn))
        {
            entry.Wait(request, maxWaitMs, turn);
        }
    }

    /// <summary>Forgets transactional ids that nobody has used for long, and says whether there may be more of them.</summary>
    private bool RemoveExpired(Turn turn)
    {
        long before = turn.RetentionNowMs - _environment.Config.IdExpirationMs;
        TransactionEntry[] expired = [.. _transactions.Values.Where(entry => entry.State.IsOver && entry.State.LastUpdateMs <= before).Take(MaxExpired)];
        foreach (TransactionEntry entry in expired)
        {
            turn.Append(new TransactionRecord(entry.TransactionalId, null));
        }

        return expired.Length == MaxExpired;
    }

    /// <summary>Rings when transactional ids are to be looked for that nobody uses any more.</summary>
    private sealed class ExpirationTimer(TransactionShard shard) : ShardTimer
    {
        public override void Ring(Turn turn)
        {
            turn.Set(this, shard.RemoveExpired(turn) ? 0 : shard._environment.Config.IdExpirationCheckIntervalMs);
        }
    }
}
