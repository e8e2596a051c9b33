using Compat.Wire.Records;

namespace Compat.Testing.Records;

/// <summary>The markers behind a partition's last stable offset. It has one entry for each transaction that has ended there.</summary>
internal sealed class CommittedTransactions
{
    private readonly Dictionary<long, Queue<(long Offset, bool IsCommit)>> _markers = [];

    /// <summary>Notes the markers among the next batches.</summary>
    public void Note(ReadOnlyMemory<byte> batches)
    {
        foreach (RecordBatch batch in new RecordBatches(batches))
        {
            if (!batch.IsControl)
            {
                continue;
            }

            foreach (Record marker in batch.Records())
            {
                _markers.TryAdd(batch.ProducerId, new());
                _markers[batch.ProducerId].Enqueue((marker.Offset, ControlRecordTypes.Parse(marker.Key) == ControlRecordType.Commit));
            }
        }
    }

    /// <summary>Whether consumers will get a batch. Ask in the order of the offsets.</summary>
    public bool IsCommitted(RecordBatch batch)
    {
        if (!batch.IsTransactional || !_markers.TryGetValue(batch.ProducerId, out var markers))
        {
            return !batch.IsTransactional;
        }

        while (markers.TryPeek(out var earlier) && earlier.Offset < batch.BaseOffset)
        {
            markers.Dequeue();
        }

        return markers.TryPeek(out var next) && next.IsCommit;
    }
}
