using Compat.Coordination.Runtime;
using Compat.Coordination.Transactions.Migration;

namespace Compat.Coordination.Transactions;

/// <summary>Replaces each record of an <see cref="InterruptedCommit"/> with an ordinary one, before the shard serves.</summary>
internal sealed partial class TransactionShard
{
    public CommitMigration? Migration { get; init; }

    /// <inheritdoc/>
    public void CompleteLoad()
    {
        foreach (InterruptedCommit commit in _transactions.Values.Select(entry => entry.Interrupted).OfType<InterruptedCommit>())
        {
            Migration?.Resolve(commit);
        }
    }

    private void Migrate(TransactionEntry entry, Turn turn)
    {
        if (entry.Interrupted is not { State: var resolved })
        {
            return;
        }

        if (resolved.Status != entry.State.Status)
        {
            TransactionCoordinatorLog.CommitRecovered(logger, entry.TransactionalId);
        }

        entry.MayLackPartition = true;
        Change(entry.TransactionalId, resolved, turn);
    }
}
