using Compat.Wire.Records;

namespace Compat.Coordination.Transactions.Migration;

/// <summary>What a producer's latest batches in one partition show. It is the default value if there are none.</summary>
/// <param name="OpenSince">The first offset of its open transaction.</param>
/// <param name="CommitEpoch">The epoch of its last batch, if that is a commit marker at or above the stored log end.</param>
/// <param name="HasMarker">Whether its last batch is any marker.</param>
internal readonly record struct ProducerTail(long? OpenSince = null, short? CommitEpoch = null, bool HasMarker = false)
{
    public static ProducerTail Of(IEnumerable<RecordBatch> batches, long producerId, long storedLogEnd)
    {
        ProducerTail tail = default;
        foreach (RecordBatch batch in batches.Where(batch => batch.IsTransactional && batch.ProducerId == producerId))
        {
            if (!batch.IsControl)
            {
                tail = new ProducerTail(OpenSince: tail.OpenSince ?? batch.BaseOffset);
                continue;
            }

            bool isProof = batch.BaseOffset >= storedLogEnd && IsCommit(batch);
            tail = new ProducerTail(CommitEpoch: isProof ? batch.ProducerEpoch : null, HasMarker: true);
        }

        return tail;
    }

    private static bool IsCommit(RecordBatch marker)
    {
        foreach (Record record in marker.Records())
        {
            return ControlRecordTypes.Parse(record.Key) == ControlRecordType.Commit;
        }

        return false;
    }
}
