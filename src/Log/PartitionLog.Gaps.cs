using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log;

/// <summary>The ranges of offsets in which compaction has left no batch.</summary>
public sealed partial class PartitionLog
{
    /// <summary>Whether no batch has an offset of a range, and a batch follows it. A damaged range is no gap.</summary>
    /// <param name="from">The first offset of the range.</param>
    /// <param name="to">The offset after the range.</param>
    /// <exception cref="IOException">The device fails.</exception>
    internal bool IsGap(long from, long to) => FindHeaderFrom(from)?.BaseOffset >= to;

    /// <summary>The first offset of the gap that contains an offset, but at least the log start offset.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    internal long FindGapStart(long offsetInGap)
    {
        long low = LogStartOffset;
        long high = offsetInGap;
        while (low < high)
        {
            long middle = low + ((high - low) / 2);
            if (IsGap(middle, offsetInGap + 1))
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
    internal RecordBatchHeader? FindHeaderFrom(long offset)
    {
        using LogReadResult read = Read(offset, maxBytes: 0, FetchIsolation.LogEnd, minOneBatch: true);
        if (read.ErrorCode == ErrorCode.KafkaStorageError)
        {
            throw new IOException($"{TopicPartition} cannot be read at offset {offset}.");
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
