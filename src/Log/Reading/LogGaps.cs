using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log;

/// <summary>The ranges of offsets in which compaction has left no batch.</summary>
internal static class LogGaps
{
    /// <summary>Whether no batch has an offset of a range, and a batch follows it. A damaged range is no gap.</summary>
    /// <param name="log">The log.</param>
    /// <param name="from">The first offset of the range.</param>
    /// <param name="to">The offset after the range.</param>
    /// <exception cref="IOException">The device fails.</exception>
    public static bool IsGap(this PartitionLog log, long from, long to) => log.FindHeaderFrom(from)?.BaseOffset >= to;

    /// <summary>Whether a range of offsets has a readable batch. One after damage within the range is not found.</summary>
    /// <param name="log">The log.</param>
    /// <param name="from">The first offset of the range.</param>
    /// <param name="to">The offset after the range.</param>
    /// <exception cref="IOException">The device fails.</exception>
    public static bool HasBatchIn(this PartitionLog log, long from, long to) => log.FindHeaderFrom(Math.Max(from, log.LogStartOffset))?.BaseOffset < to;

    /// <summary>The first offset of the gap that contains an offset, but at least the log start offset.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static long FindGapStart(this PartitionLog log, long offsetInGap)
    {
        long low = log.LogStartOffset;
        long high = offsetInGap;
        while (low < high)
        {
            long middle = low + ((high - low) / 2);
            if (log.IsGap(middle, offsetInGap + 1))
            {
                high = middle;
            }
            else
            {
                low = middle + 1;
            }
        }

        return high;
    }

    /// <summary>The header of the first batch that ends after an offset; null outside the log and in a damaged range.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static RecordBatchHeader? FindHeaderFrom(this PartitionLog log, long offset)
    {
        using LogReadResult read = log.Read(offset, maxBytes: 0, FetchIsolation.LogEnd, minOneBatch: true);
        if (read.ErrorCode == ErrorCode.KafkaStorageError)
        {
            throw new IOException($"{log.TopicPartition} cannot be read at offset {offset}.");
        }

        if (read.Records.Source is not { } batch)
        {
            return null;
        }

        Span<byte> header = stackalloc byte[RecordBatch.HeaderSize];
        batch.Read(0, header);
        return RecordBatchHeader.Read(header);
    }
}
