using Compat.Log.Segments;
using Compat.Wire.Records;

namespace Compat.Brokers.Sharing;

/// <summary>Identifies the batches of a read that belong to aborted transactions. It must be called for each batch, in order.</summary>
/// <param name="aborted">The aborted transactions of the read.</param>
internal sealed class AbortedBatches(IEnumerable<AbortedTransaction> aborted)
{
    private readonly AbortedTransaction[] _transactions = [.. aborted.OrderBy(transaction => transaction.FirstOffset)];

    // The latest aborted transaction of each producer that has started at or before the current batch.
    private readonly Dictionary<long, AbortedTransaction> _begun = [];
    private int _next;

    /// <summary>Whether the records of the next batch were aborted.</summary>
    public bool Contains(in RecordBatchHeader batch)
    {
        for (; _next < _transactions.Length && _transactions[_next].FirstOffset <= batch.BaseOffset; _next++)
        {
            _begun[_transactions[_next].ProducerId] = _transactions[_next];
        }

        return batch.IsTransactional && _begun.TryGetValue(batch.ProducerId, out AbortedTransaction last) && batch.LastOffset <= last.LastOffset;
    }
}
