using Compat.Log.Segments;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log.Cleaning;

/// <summary>
/// Finds the latest offset of each key in the dirty part of a log, as far as the keys fit. Records of transactions that were aborted, or may
/// have been, do not count.
/// </summary>
/// <param name="map">An empty map.</param>
/// <param name="maxRecordBytes">The maximum size of a record in a compressed batch.</param>
/// <param name="onBatch">Called for each batch that was read.</param>
internal sealed class OffsetMapBuilder(OffsetMap map, int maxRecordBytes, Action<RecordBatch> onBatch)
{
    private readonly CleanedTransactions _transactions = new();

    /// <summary>Whether the map has keys of a transaction whose commit marker lies after the part that was read.</summary>
    public bool DependsOnLaterMarker => _transactions.AwaitsCommitMarker;

    /// <summary>
    /// Reads the dirty part up to <see cref="LogToClean.MapEnd"/>. Afterwards the map has every key up to its latest offset, which is
    /// below that end only if the keys did not fit.
    /// </summary>
    /// <exception cref="LogCleaningException">Records cannot be read.</exception>
    public void Add(LogToClean dirty, int chunkBytes)
    {
        SegmentList segments = dirty.Segments;
        map.LatestOffset = dirty.FirstDirtyOffset - 1;
        int first = Math.Max(0, segments.FloorIndex(dirty.FirstDirtyOffset));
        for (int index = first; index < dirty.CleanableCount && segments[index].BaseOffset < dirty.MapEnd; index++)
        {
            _transactions.AddAbortedIn(segments, index, Math.Max(segments[index].BaseOffset, dirty.FirstDirtyOffset));
            if (!AddSegment(segments[index], dirty, chunkBytes))
            {
                return;
            }

            // There may be a gap at the segment's end.
            map.LatestOffset = segments[index + 1].BaseOffset - 1;
        }
    }

    private bool AddSegment(Segment segment, LogToClean dirty, int chunkBytes)
    {
        foreach (RecordBatch batch in SegmentWalk.Batches(dirty.Log, segment, dirty.FirstDirtyOffset, chunkBytes))
        {
            if (batch.BaseOffset >= dirty.MapEnd)
            {
                map.LatestOffset = Math.Max(map.LatestOffset, dirty.MapEnd - 1);
                return false;
            }

            if (!AddBatch(segment, batch, dirty))
            {
                return false;
            }

            onBatch(batch);
        }

        return true;
    }

    private bool AddBatch(Segment segment, in RecordBatch batch, LogToClean dirty)
    {
        try
        {
            if (batch.IsControl)
            {
                _transactions.PassControl(batch, out _);
            }
            else if (!_transactions.Pass(batch) && !dirty.Log.Damage.UnknownResults.Covers(batch) && !AddRecords(batch, dirty.FirstDirtyOffset))
            {
                return false;
            }

            map.LatestOffset = batch.LastOffset;
            return true;
        }
        catch (WireFormatException exception)
        {
            throw new LogCleaningException($"The batch at offset {batch.BaseOffset} of {segment} cannot be read.", exception);
        }
    }

    private bool AddRecords(in RecordBatch batch, long firstDirtyOffset)
    {
        foreach (Record record in batch.Records(maxRecordBytes))
        {
            if (record.Offset < firstDirtyOffset)
            {
                continue;
            }

            if (!record.IsKeyNull && !map.TryPut(record.Key, record.Offset))
            {
                return false;
            }

            map.LatestOffset = record.Offset;
        }

        return true;
    }
}
