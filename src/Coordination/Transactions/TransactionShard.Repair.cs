using Compat.Coordination.Logs;
using Compat.Coordination.Runtime;
using Compat.Replication.Metadata;
using Compat.Wire;
using Question = Compat.Wire.Messages.ListTransactionsRequest.OpenTransaction;

namespace Compat.Coordination.Transactions;

/// <summary>
/// Finds producers whose state contradicts a partition, and sets <see cref="TransactionState.IsCommitForbidden"/>. A new leader asks the
/// coordinator (<see cref="LostTransactions"/>). A new coordinator searches the partitions, because a producer may be faster than they are.
/// </summary>
internal sealed partial class TransactionShard
{
    public static readonly Decision<TransactionShard, JudgeCall, List<TransactionVerdict>> JudgeDecision = new(
        "judge-transactions",
        static (shard, call, turn) => shard.Judge(call, turn),
        static (call, _) => call.Questions.ConvertAll(_ => TransactionVerdict.Undecided));

    /// <summary>Null if loaded producers are not compared with the partitions.</summary>
    public ProducerSearch? Search { get; init; }

    /// <summary>Whether requests must wait for a search of the partitions. Starts the search if it is due.</summary>
    public bool AwaitsSearch(TransactionEntry entry, Turn turn)
    {
        // No request succeeds while a transaction ends, so the search can follow.
        if (Search is null || entry.State.IsEnding)
        {
            return false;
        }

        if (entry.Search == SearchStatus.Due)
        {
            entry.Search = SearchStatus.Running;
            turn.AfterCommit(new SearchWork(this, entry, turn.Leadership, metadata));
        }

        return entry.Search == SearchStatus.Running;
    }

    private void FinishSearch(TransactionEntry entry, List<ProducerInPartition> found, bool isPartial, Turn turn)
    {
        TransactionState state = entry.State;
        if (state.IsEnding || _transactions.GetValueOrDefault(entry.TransactionalId) != entry)
        {
            // The transaction has timed out or the id has expired meanwhile.
            entry.Search = SearchStatus.Due;
            return;
        }

        entry.HighestInLogs = found.MaxBy(producer => producer.Epoch);
        if (entry.HasLostEpochs || found.Exists(IsMissing))
        {
            ForbidCommit(entry, turn);
        }

        entry.LoadedPartitions = null;
        entry.Search = isPartial ? SearchStatus.Partial : SearchStatus.Done;
        entry.Resume(turn);

        // No partition was added since the load, and the result is newer than the load.
        bool IsMissing(ProducerInPartition producer) =>
            producer.IsOpen && producer.Epoch == state.ProducerEpoch && entry.LoadedPartitions?.Contains(producer.Partition) == false;
    }

    private List<TransactionVerdict> Judge(JudgeCall call, Turn turn)
    {
        if (turn.Leadership.Epoch < call.LeaderEpoch || !turn.Leadership.IsKnownTo(metadata.Image))
        {
            return JudgeDecision.Fail(call, ErrorCode.NotCoordinator);
        }

        HashSet<long> producerIds = [.. call.Questions.Select(question => question.ProducerId)];
        ILookup<long, TransactionEntry> entries = _transactions.Values
            .Where(entry => producerIds.Contains(entry.State.ProducerId))
            .ToLookup(entry => entry.State.ProducerId);
        return call.Questions.ConvertAll(question =>
            entries[question.ProducerId].FirstOrDefault() is { } entry ? Judge(entry, question, turn) : TransactionVerdict.UnknownProducer);
    }

    private TransactionVerdict Judge(TransactionEntry entry, Question question, Turn turn)
    {
        TransactionState state = entry.State;
        if (state.IsEnding)
        {
            return TransactionVerdict.Undecided;
        }

        var partition = new TopicPartition(question.Topic, question.Partition);
        bool isCurrentEpoch = question.ProducerEpoch == state.ProducerEpoch;
        bool isIncluded = isCurrentEpoch && state.Partitions.Contains(partition) && !entry.Verified.HasEnded(partition, question.VerifiedLeaderEpoch);
        if (isIncluded && !question.IsProvenLost)
        {
            return TransactionVerdict.Alive;
        }

        if (metadata.Image.Topics.Partition(partition)?.LeaderEpoch != question.LeaderEpoch)
        {
            // The marker may have gone to another leader.
            return TransactionVerdict.Undecided;
        }

        if (isCurrentEpoch && question.IsProvenLost)
        {
            ForbidCommit(entry, turn);
        }

        // A replaced coordinator cannot commit this record, so its verdict is never sent. One record covers the whole turn.
        if (turn.Records.Count == 0)
        {
            Confirm(entry.TransactionalId, turn);
        }

        return TransactionVerdict.Lost;
    }

    private void ForbidCommit(TransactionEntry entry, Turn turn)
    {
        TransactionState state = entry.State;
        if (!state.IsCommitForbidden)
        {
            Change(entry.TransactionalId, state with { IsCommitForbidden = true }, turn);
            turn.AfterCommit(new RepairMessage(() =>
                TransactionCoordinatorLog.ForbadeCommit(logger, entry.TransactionalId, state.ProducerId, state.ProducerEpoch)));
        }
    }

    /// <summary>A leader's open transactions, and the shard's leader epoch in that leader's metadata.</summary>
    internal sealed record JudgeCall(List<Question> Questions, int LeaderEpoch);

    private sealed class SearchWork(TransactionShard shard, TransactionEntry entry, Leadership leadership, MetadataLoader metadata) : PostCommitWork
    {
        private readonly long _producerId = entry.State.ProducerId;
        private List<ProducerInPartition> _found = [];
        private bool _isPartial;

        public override string Name => "search partitions for a producer";

        public override async Task RunAsync(CancellationToken stopped)
        {
            // An older image may name former leaders, which lack the previous coordinator's markers.
            if (!await metadata.WaitUntilAsync(leadership.IsKnownTo, stopped).ConfigureAwait(false))
            {
                throw new OperationCanceledException("The metadata loader has stopped.");
            }

            (_found, _isPartial) = await shard.Search!.FindAsync(_producerId).ConfigureAwait(false);
        }

        public override void Finish(Turn turn) => shard.FinishSearch(entry, _found, _isPartial, turn);
    }

    /// <summary>Logs a repair once it is committed. A replaced coordinator's repair never takes effect.</summary>
    private sealed class RepairMessage(Action log) : PostCommitWork
    {
        public override string Name => "log a repair";

        public override Task RunAsync(CancellationToken stopped)
        {
            log();
            return Task.CompletedTask;
        }
    }
}
