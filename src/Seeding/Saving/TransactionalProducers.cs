using Compat.Client.Cluster;
using Compat.Log.Saving;
using Compat.Seeding.Sources;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Seeding.Saving;

/// <summary>The last logged state of each transactional id. A running producer needs its id and epoch after the restore of a snapshot.</summary>
internal sealed class TransactionalProducers
{
    private readonly Dictionary<string, LoggedState> _states = [];

    /// <summary>Adds a replica of a partition of <c>__transaction_state</c>. Another replica may be ahead of it.</summary>
    public void Note(FrozenLog log)
    {
        foreach (RecordBatch batch in log.Batches())
        {
            foreach (Record record in batch.Records())
            {
                var key = new WireReader(record.Key.ToArray());
                if (batch.IsControl || key.ReadInt16() != 0)
                {
                    continue;
                }

                string id = TransactionLogKey.Read(ref key, 0).TransactionalId;
                (int, long) position = (batch.PartitionLeaderEpoch, record.Offset);
                if (!_states.TryGetValue(id, out LoggedState? known) || position.CompareTo(known.Position) > 0)
                {
                    _states[id] = new LoggedState(position, CoordinatorState.ValueOf<TransactionLogValue>(record));
                }
            }
        }
    }

    /// <summary>Passes the states to the coordinators of the restored brokers.</summary>
    public async Task ResumeAsync(SeedTarget target, CancellationToken cancellation)
    {
        foreach ((string id, LoggedState state) in _states)
        {
            if (state.Value is not { } value)
            {
                continue;
            }

            // The lookup creates the topic if the snapshot lacks it.
            await target.Client.LocateAsync(Destination.Transaction(id), cancellation);
            await target.RepeatAsync(
                $"The coordinator of transactional id {id} has not responded", host => host.Transactions.ResumeProducerAsync(id, value), cancellation);
        }
    }

    private sealed record LoggedState((int LeaderEpoch, long Offset) Position, TransactionLogValue? Value);
}
