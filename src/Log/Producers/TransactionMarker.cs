using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log.Producers;

/// <summary>The content of a control record that ends a transaction (KIP-98).</summary>
/// <param name="IsCommit">Whether it commits; else it aborts.</param>
/// <param name="CoordinatorEpoch">The epoch of the coordinator that wrote it.</param>
/// <param name="Timestamp">When it was written, ms.</param>
internal readonly record struct TransactionMarker(bool IsCommit, int CoordinatorEpoch, long Timestamp)
{
    /// <summary>
    /// Reads the marker of a control batch. False when the batch is empty, as compaction leaves it, or holds another
    /// control record.
    /// </summary>
    public static bool TryRead(in RecordBatch batch, out TransactionMarker marker)
    {
        marker = default;
        try
        {
            foreach (Record record in batch.Records())
            {
                if (ControlRecordTypes.Parse(record.Key) is not (ControlRecordType.Commit or ControlRecordType.Abort))
                {
                    return false;
                }

                EndTransactionMarker read = EndTransactionMarker.Read(record);
                marker = new TransactionMarker(read.Type == ControlRecordType.Commit, read.CoordinatorEpoch, record.Timestamp);
                return true;
            }
        }
        catch (WireFormatException)
        {
            // The checksum is valid, so the marker was written like this. It ends no transaction.
        }

        return false;
    }
}
