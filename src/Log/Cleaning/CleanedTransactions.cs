using Compat.Log.Segments;
using Compat.Wire.Records;

namespace Compat.Log.Cleaning;

/// <summary>
/// Tracks open transactions and their outcomes while the cleaner reads a log from its start. All transactions below the last stable offset
/// are complete, and the transaction indexes list the aborted ones. Aborted records are dropped. A marker may be dropped once no record of
/// its transaction remains.
/// </summary>
internal sealed class CleanedTransactions
{
    // The producers of ongoing transactions that will commit and whose batches were seen.
    private readonly HashSet<long> _committed = [];
    private readonly Dictionary<long, OngoingAbort> _aborted = [];

    // Aborted transactions that have not started yet, by first offset.
    private readonly PriorityQueue<AbortedTransaction, long> _upcoming = new();

    /// <summary>Whether records of a committed transaction were processed, but not its marker.</summary>
    public bool AwaitsCommitMarker => _committed.Count > 0;

    /// <summary>Registers aborted transactions before their first batch is processed. Duplicates are allowed.</summary>
    public void Add(params IEnumerable<AbortedTransaction> aborted)
    {
        foreach (AbortedTransaction transaction in aborted)
        {
            _upcoming.Enqueue(transaction, transaction.FirstOffset);
        }
    }

    /// <summary>Registers the aborted transactions with records in a segment, from its index and those of later segments.</summary>
    /// <param name="segments">The segments of the log.</param>
    /// <param name="index">The segment, which is not the last one.</param>
    /// <param name="fromOffset">The first relevant offset in the segment.</param>
    public void AddAbortedIn(SegmentList segments, int index, long fromOffset) => Add(segments.AbortedTransactions(fromOffset, segments[index + 1].BaseOffset));

    /// <summary>Processes a data batch.</summary>
    /// <returns>Whether its transaction was aborted, so that its records can be dropped.</returns>
    public bool Pass(in RecordBatch batch)
    {
        AdvanceTo(batch);
        if (!batch.IsTransactional)
        {
            return false;
        }

        if (_aborted.TryGetValue(batch.ProducerId, out OngoingAbort? transaction))
        {
            transaction.HasBatches = true;
            return true;
        }

        _committed.Add(batch.ProducerId);
        return false;
    }

    /// <summary>Processes a control batch.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="aborted">The transaction that its marker aborts, if batches of it are still in the log.</param>
    /// <returns>Whether no batch of its transaction remains, so that the marker can be dropped at its delete horizon.</returns>
    public bool PassControl(in RecordBatch batch, out AbortedTransaction? aborted)
    {
        aborted = null;
        AdvanceTo(batch);
        switch (TypeOf(batch))
        {
            case ControlRecordType.Abort when _aborted.Remove(batch.ProducerId, out OngoingAbort? transaction) && transaction.HasBatches:
                aborted = transaction.Transaction;
                return false;
            case ControlRecordType.Commit:
                return !_committed.Remove(batch.ProducerId);
            case null or ControlRecordType.Abort:
                return true;
            default:
                return false;
        }
    }

    // Null for a batch that was emptied by an earlier cleaning.
    private static ControlRecordType? TypeOf(in RecordBatch batch)
    {
        foreach (Record record in batch.Records())
        {
            return ControlRecordTypes.Parse(record.Key);
        }

        return null;
    }

    // A marker can be lost with its segment. Its offset then ends the abort, which would otherwise drop the producer's later commits.
    private void AdvanceTo(in RecordBatch batch)
    {
        while (_upcoming.TryPeek(out AbortedTransaction transaction, out long firstOffset) && firstOffset <= batch.LastOffset)
        {
            _upcoming.Dequeue();
            EndBefore(transaction.ProducerId, firstOffset);
            _aborted.TryAdd(transaction.ProducerId, new OngoingAbort(transaction));
        }

        EndBefore(batch.ProducerId, batch.BaseOffset);
    }

    private void EndBefore(long producerId, long offset)
    {
        if (_aborted.TryGetValue(producerId, out OngoingAbort? ongoing) && ongoing.Transaction.LastOffset < offset)
        {
            _aborted.Remove(producerId);
        }
    }

    private sealed class OngoingAbort(AbortedTransaction transaction)
    {
        public AbortedTransaction Transaction => transaction;

        public bool HasBatches { get; set; }
    }
}
