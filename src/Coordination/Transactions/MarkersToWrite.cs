using Compat.Coordination.Runtime;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Coordination.Transactions;

/// <summary>Tells the partitions of a transaction how it ended, once that is committed.</summary>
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
        // An older image may lack topics that the coordinator before had in the transaction, and they would pass for deleted.
        if (_state.Partitions.IsEmpty)
        {
            return;
        }

        if (!await metadata.WaitUntilAsync(leadership.IsKnownTo, stopped).ConfigureAwait(false))
        {
            // Not done: whoever coordinates next writes the markers.
            throw new OperationCanceledException("The metadata is no longer followed.");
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
