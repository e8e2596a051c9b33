using Compat.Coordination.Shares.Delivery;
using Compat.Log.Segments;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Brokers.Sharing;

/// <summary>The batch headers of a log read. A truncated last batch is omitted.</summary>
internal sealed class ReadBatches
{
    // One read covers the headers of many small batches. For a large batch, the extra bytes cost little.
    private const int WindowSize = 4096;

    private readonly IRecordsSource _source;
    private readonly List<int> _ends = [];

    private ReadBatches(IRecordsSource source) => _source = source;

    /// <summary>The offset range of each batch, and whether it is skipped as a marker or as aborted.</summary>
    public List<ReadBatch> All { get; } = [];

    /// <summary>Reads the headers only up to the batch with the given offset. A member may get one of a read's thousands of batches.</summary>
    public static ReadBatches Of(IRecordsSource source, IReadOnlyList<AbortedTransaction>? aborted, long lastOffset)
    {
        var batches = new ReadBatches(source);
        AbortedBatches? skipped = aborted is null ? null : new AbortedBatches(aborted);
        Span<byte> window = stackalloc byte[WindowSize];
        int windowStart = 0;
        int windowEnd = 0;
        for (int position = 0; position + RecordBatch.HeaderSize <= source.Size;)
        {
            if (position + RecordBatch.HeaderSize > windowEnd)
            {
                windowStart = position;
                windowEnd = Math.Min(source.Size, position + WindowSize);
                source.Read(position, window[..(windowEnd - windowStart)]);
            }

            var batch = RecordBatchHeader.Read(window[(position - windowStart)..]);
            long end = position + batch.SizeInBytes;
            if (end > source.Size)
            {
                break;
            }

            batches.All.Add(new ReadBatch(batch.BaseOffset, batch.LastOffset, batch.IsControl || skipped?.Contains(batch) == true));
            batches._ends.Add((int)end);
            if (batch.LastOffset >= lastOffset)
            {
                break;
            }

            position = (int)end;
        }

        return batches;
    }

    /// <summary>The batches that cover an offset range.</summary>
    public RecordsPayload Slice(long firstOffset, long lastOffset)
    {
        int first = All.FindIndex(batch => batch.LastOffset >= firstOffset);
        int last = All.FindLastIndex(batch => batch.BaseOffset <= lastOffset);
        int start = first == 0 ? 0 : _ends[first - 1];
        return new RecordsPayload(new RecordsSlice(_source, start, _ends[last] - start));
    }
}
