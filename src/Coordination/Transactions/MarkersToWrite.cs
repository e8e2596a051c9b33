using Compat.Coordination.Runtime;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Coordination.Transactions;

/// <summary>Writes a transaction's markers after its result is committed to the coordinator's log.</summary>
internal sealed class MarkersToWrite(
    TransactionShard shard, TransactionEntry entry, Leadership leadership, ITransactionMarkers markers, MetadataLoader metadata) : PostCommitWork
{
    private readonly TransactionState _state = entry.State;
    private readonly List<TopicPartition> _written = [];

    public override string Name => "write transaction markers";

    /// <summary>The partitions that do not have their marker yet.</summary>
    public TopicPartition[] Remaining()
    {
        lock (_written)
        {
            return [.. _state.Partitions.Except(_written)];
        }
    }

    public override async Task RunAsync(CancellationToken stopped)
    {
        if (_state.Partitions.IsEmpty)
        {
            return;
        }

        // An older image may lack topics that the previous coordinator added to the transaction, and they would count as deleted.
        if (!await metadata.WaitUntilAsync(leadership.IsKnownTo, stopped).ConfigureAwait(false))
        {
            // The next coordinator writes the markers.
            throw new OperationCanceledException("The metadata loader has stopped.");
        }

        var end = new TransactionEnd(
            _state.ProducerId, _state.ProducerEpoch, leadership.Epoch, _state.Status == TransactionStatus.PrepareCommit, _state.ClientVersion);
        await markers.WriteAsync(end, _state.Partitions, OnWritten, stopped).ConfigureAwait(false);
    }

    public override void Finish(Turn turn) => shard.Complete(entry, _state, turn);

    private void OnWritten(TopicPartition partition)
    {
        lock (_written)
        {
            _written.Add(partition);
        }
    }
}
