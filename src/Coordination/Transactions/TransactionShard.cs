using Compat.Coordination.Runtime;
using Compat.Log;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Transactions;

/// <summary>The transactional ids of one partition of <c>__transaction_state</c>.</summary>
internal sealed partial class TransactionShard(
    TransactionCoordinatorConfig config, ProducerIdManager producerIds, ITransactionMarkers markers, MetadataLoader metadata, ILogger logger) : ICoordinatorShard
{
    // The additional size of the record that ends a transaction. It may need tagged fields that the earlier records lack.
    private const int MaxEndBytes = 64;

    // The limit of expired ids removed in one turn, so that requests can run in between.
    private const int MaxExpired = 10_000;

    // Longer than a search waits for other brokers.
    private const int MaxSearchWaitMs = 3_000;

    private readonly Dictionary<string, TransactionEntry> _transactions = [];
    private readonly Dictionary<TransactionStatus, int> _counts = [];

    private short TransactionVersion => metadata.Image.Features.LevelOf(FeatureCatalog.TransactionVersion);

    /// <inheritdoc/>
    public CoordinatorRecord? Read(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte>? value) => TransactionRecord.Read(key, value);

    /// <inheritdoc/>
    public void Apply(CoordinatorRecord record, RecordPosition position)
    {
        var change = (TransactionRecord)record;
        if (_transactions.TryGetValue(change.TransactionalId, out TransactionEntry? entry))
        {
            _counts[entry.State.Status]--;
        }

        if (change.State is not { } state)
        {
            _transactions.Remove(change.TransactionalId);
            return;
        }

        _counts[state.Status] = _counts.GetValueOrDefault(state.Status) + 1;
        entry ??= _transactions[change.TransactionalId] = new TransactionEntry(this, change.TransactionalId, state);
        ForgetLossIfReplaced(entry, state);
        entry.State = state;
        entry.Interrupted = change.Interrupted;
    }

    /// <inheritdoc/>
    public void ResumeAfterLoad(Turn turn)
    {
        Search?.Invalidate();
        _isLoaded = true;
        foreach (TransactionEntry entry in _transactions.Values)
        {
            Migrate(entry, turn);
            entry.Search = SearchStatus.Due;
            entry.LoadedPartitions = entry.State.Partitions;
            Resume(entry, turn);
        }

        turn.Repeat(config.IdExpirationCheckIntervalMs, RemoveExpired);
    }

    /// <inheritdoc/>
    public IEnumerable<Reply> Waiting() => _transactions.Values.SelectMany(entry => entry.Waiting);

    /// <summary>Completes a transaction after all its markers are written.</summary>
    public void Complete(TransactionEntry entry, TransactionState ended, Turn turn)
    {
        if (ReferenceEquals(entry.State, ended))
        {
            entry.Markers = null;
            if (entry.PrecedesLoss)
            {
                FenceAfterLoss(entry, ended.Complete(turn.NowMs), turn);
            }
            else
            {
                Change(entry.TransactionalId, ended.Complete(turn.NowMs), turn);
            }

            entry.Resume(turn);
        }
    }

    private void Resume(TransactionEntry entry, Turn turn)
    {
        if (entry.State.IsEnding)
        {
            WriteMarkers(entry, turn);
        }
        else if (entry.PrecedesLoss)
        {
            FenceAfterLoss(entry, entry.State, turn);
        }
        else if (entry.State.Status == TransactionStatus.Ongoing)
        {
            // The previous coordinator's clock may have differed.
            SetTimeout(entry, Math.Clamp(entry.State.StartMs + entry.State.TimeoutMs - turn.NowMs, 0, entry.State.TimeoutMs), turn);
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
        entry.Markers = new MarkersToWrite(this, entry, turn.Leadership, markers, metadata);
        turn.AfterCommit(entry.Markers);
    }

    /// <summary>Logs the end or the completion of a transaction. <see cref="TryChange"/> has reserved space for that record.</summary>
    private void Change(string transactionalId, TransactionState state, Turn turn) => turn.Append(RecordOf(transactionalId, state));

    private bool TryChange(string transactionalId, TransactionState state, Turn turn) => turn.TryAppend(RecordOf(transactionalId, state), MaxEndBytes);

    private TransactionRecord RecordOf(string transactionalId, TransactionState state) =>
        new(transactionalId, state, TransactionRecord.ValueVersion(state, TransactionVersion));

    /// <summary>
    /// Appends the current state again, so that a response derived from it waits for a commit. Otherwise a coordinator that was replaced without knowing it could report
    /// a producer as fenced, or a transaction as committed that its successor has aborted.
    /// </summary>
    private void Confirm(string transactionalId, Turn turn) => turn.Append(
        _transactions.TryGetValue(transactionalId, out TransactionEntry? entry)
            ? RecordOf(transactionalId, entry.State)
            : new TransactionRecord(transactionalId, null));

    /// <summary>Decides a request now, or when the last transaction of its transactional id has ended.</summary>
    private void Decide<TResponse>(
        string transactionalId, Reply<TResponse> reply, Func<TransactionEntry, Turn, TResponse?> decide, Turn turn, int maxWaitMs = WaitingRequest.MaxWaitMs)
        where TResponse : class
    {
        if (!_transactions.TryGetValue(transactionalId, out TransactionEntry? entry))
        {
            Confirm(transactionalId, turn);
            turn.Refuse(reply, ErrorCode.InvalidProducerIdMapping);
            return;
        }

        var request = new WaitingRequest<TResponse>(entry, reply, decide);
        if (!request.TryDecide(turn))
        {
            // A client's request must outlast the search, because its retry could start another one.
            bool outlastsSearch = entry.Search == SearchStatus.Running && maxWaitMs == WaitingRequest.MaxWaitMs;
            entry.Wait(request, outlastsSearch ? MaxSearchWaitMs : maxWaitMs, turn);
        }
    }

    /// <summary>Removes transactional ids that have been unused for transactional.id.expiration.ms.</summary>
    private void RemoveExpired(Turn turn)
    {
        RetentionTime now = turn.RetentionNow;
        TransactionEntry[] expired =
        [
            .. _transactions.Values
                .Where(entry => entry.State.IsOver && now.AgeOf(entry.State.LastUpdateMs) >= config.IdExpirationMs)
                .Take(MaxExpired),
        ];
        foreach (TransactionEntry entry in expired)
        {
            turn.Append(new TransactionRecord(entry.TransactionalId, null));
        }

        if (expired.Length == MaxExpired)
        {
            turn.Set(new CallbackTimer(RemoveExpired), 0);
        }
    }
}
