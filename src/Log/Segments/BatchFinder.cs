using System.Buffers;
using Compat.Platform.Files;
using Compat.Wire.Records;

namespace Compat.Log.Segments;

/// <summary>Finds the next whole batch after damaged bytes.</summary>
internal static class BatchFinder
{
    private const int WindowBytes = 1 << 20;
    private const int MagicPosition = 16;

    /// <summary>
    /// Searches for the first complete batch with a valid checksum and a base offset in a range. Returns its position, or -1.
    /// </summary>
    /// <param name="file">The file.</param>
    /// <param name="from">The first position to check.</param>
    /// <param name="end">The end of the search.</param>
    /// <param name="minOffset">The lowest base offset to accept.</param>
    /// <param name="maxOffset">The highest base offset to accept.</param>
    public static int Find(IStorageFile file, int from, int end, long minOffset, long maxOffset)
    {
        byte[] window = ArrayPool<byte>.Shared.Rent(WindowBytes);
        try
        {
            int step = WindowBytes - RecordBatch.HeaderSize + 1;
            for (int at = from; at <= end - RecordBatch.HeaderSize; at = SkipHole(file, (long)at + step, end))
            {
                ReadOnlySpan<byte> bytes = window.AsSpan(0, file.Read(window.AsSpan(0, Math.Min(WindowBytes, end - at)), at));
                for (int index = FindMagic(bytes, 0); index >= 0; index = FindMagic(bytes, index + 1))
                {
                    if (IsBatch(file, bytes[index..], at + index, end, minOffset, maxOffset))
                    {
                        return at + index;
                    }
                }
            }

            return -1;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(window);
        }
    }

    // Kafka's preallocation leaves a hole of up to a gigabyte. A batch may begin within a hole, but its magic byte is not zero.
    private static int SkipHole(IStorageFile file, long position, int end) =>
        position >= end ? end : (int)Math.Min(file.FindData(position + MagicPosition) - MagicPosition, end);

    // The first position from which a whole header with the current magic follows, or -1.
    private static int FindMagic(ReadOnlySpan<byte> bytes, int from)
    {
        int count = bytes.Length - RecordBatch.HeaderSize + 1 - from;
        int found = count <= 0 ? -1 : bytes.Slice(from + MagicPosition, count).IndexOf((byte)RecordBatch.CurrentMagic);
        return found < 0 ? -1 : from + found;
    }

    private static bool IsBatch(IStorageFile file, ReadOnlySpan<byte> bytes, int position, int end, long minOffset, long maxOffset)
    {
        RecordBatchHeader header = RecordBatchHeader.Read(bytes);
        if (header.SizeInBytes < RecordBatch.HeaderSize || header.SizeInBytes > end - position
            || header.BaseOffset < minOffset || header.BaseOffset > maxOffset || header.LastOffsetDelta < 0)
        {
            return false;
        }

        byte[] batch = ArrayPool<byte>.Shared.Rent((int)header.SizeInBytes);
        try
        {
            Memory<byte> whole = batch.AsMemory(0, (int)header.SizeInBytes);
            return file.Read(whole.Span, position) == whole.Length && new RecordBatch(whole).IsCrcValid();
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(batch);
        }
    }
}
