using Compat.Platform.Files;
using Compat.Wire.Records;

namespace Compat.Log.Segments;

/// <summary>Finding a batch by offset.</summary>
internal sealed partial class Segment
{
    /// <summary>Finds the first batch that holds an offset or comes after it.</summary>
    /// <param name="file">The segment's file.</param>
    /// <param name="offset">The offset.</param>
    /// <param name="end">The end of the search, on a batch boundary.</param>
    /// <param name="position">The start of the batch, or of the damaged range that contains the offset.</param>
    /// <param name="size">Its size in bytes; 0 for damage.</param>
    /// <returns>False when all batches before <paramref name="end"/> lie before the offset.</returns>
    public bool TryFindBatch(IStorageFile file, long offset, int end, out int position, out int size)
    {
        Span<byte> buffer = stackalloc byte[BatchHeaderScanner.BufferSize];
        BatchHeaderScanner scanner = new(file, StartOfSearch(offset, end), end, buffer);
        long next = BaseOffset;
        while (true)
        {
            while (scanner.MoveNext())
            {
                if (scanner.Current.LastOffset >= offset)
                {
                    position = scanner.Position;
                    size = (int)scanner.Current.SizeInBytes;
                    return true;
                }

                next = scanner.Current.NextOffset;
            }

            size = 0;
            position = scanner.NextPosition;
            if (position == end || DamageAt(file, position, next, end) is not { } damage)
            {
                return false;
            }

            if (offset < damage.ToOffset)
            {
                return true;
            }

            scanner = new BatchHeaderScanner(file, damage.End, end, buffer);
        }
    }

    /// <summary>Opens a reader at or before the batch that contains an offset.</summary>
    /// <param name="fromOffset">The offset.</param>
    /// <param name="end">The position to stop at, on a batch boundary.</param>
    /// <param name="chunkBytes">The size of one read.</param>
    /// <exception cref="ObjectDisposedException">The segment was closed.</exception>
    public BatchReader OpenReader(long fromOffset, int end, int chunkBytes = BatchReader.ChunkBytes)
    {
        SharedFile file = Records.Acquire();
        try
        {
            return new BatchReader(file.File, StartOfSearch(fromOffset, end), end, chunkBytes, file.Dispose);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>The position of a recently appended batch with exactly this base offset. No file is read.</summary>
    public bool TryFindInTail(long offset, out int position)
    {
        position = 0;
        return _tail is { } tail
            && tail.TryFind(offset - BaseOffset, out int found, out position)
            && found == offset - BaseOffset;
    }

    /// <summary>An offset above all batches that begin before a position; null if the index has no valid entry for that.</summary>
    public long? OffsetAfter(int position) =>
        OffsetIndex.FirstAtOrAfterPosition(position) is { } entry && entry.Position >= position && MatchesRecords(entry) ? entry.Offset : null;

    /// <summary>A position at which a batch begins, at or before the one that holds an offset.</summary>
    public int StartOfSearch(long offset, int end)
    {
        IndexEntry entry = OffsetIndex.Lookup(offset);
        int position = entry.Position < end ? entry.Position : 0;
        if (!OffsetIndex.IsInMemory && (entry.IsEntry ? !MatchesRecords(entry) : !OffsetIndex.FileExists || IsOffsetIndexLost()))
        {
            // The index file contradicts the records.
            Repair();
            position = OffsetIndex.Lookup(offset).Position;
        }

        if (_tail is { } tail && tail.TryFind(offset - BaseOffset, out _, out int inTail) && inTail > position && inTail < end)
        {
            position = inTail;
        }

        return Math.Max(position, PlaceAfterDamage(offset).Position);
    }

    /// <summary>
    /// An offset below which all timestamps are lower than the given one, from the time index; the base offset if no entry applies. An
    /// index file that contradicts the records is rebuilt.
    /// </summary>
    public long OffsetBelowTimestamp(long timestamp)
    {
        TimestampOffset entry = TimeIndex.Lookup(timestamp - 1);
        if (!TimeIndex.IsInMemory && !MatchesRecords(entry))
        {
            Repair();
            entry = TimeIndex.Lookup(timestamp - 1);
        }

        return entry.Offset;
    }

    /// <summary>
    /// The retention timestamp. A value from an index file is verified against the records, because it can cause their deletion.
    /// </summary>
    public long ConfirmedRetentionTimestamp()
    {
        // Wait for a concurrent index rebuild, during which the maximum covers only the batches read so far.
        lock (_indexLock)
        {
            if (!TimeIndex.IsInMemory && !MatchesRecords(Maximum))
            {
                Repair();
            }

            return RetentionTimestamp;
        }
    }

    /// <summary>
    /// The offset after the segment's last batch, found by reading only its end; the base offset when it is empty.
    /// </summary>
    /// <returns>False when the file does not end with a whole batch that follows the one before it, so that it has to be recovered.</returns>
    public bool TryReadNextOffset(out long nextOffset) => TryReadNextOffset(out nextOffset, out _);

    /// <summary>The same with the leader epoch of that batch, or -1.</summary>
    public bool TryReadNextOffset(out long nextOffset, out int leaderEpoch)
    {
        nextOffset = BaseOffset;
        leaderEpoch = RecordBatch.NoPartitionLeaderEpoch;
        if (Size == 0)
        {
            return true;
        }

        IndexEntry? last = HasNoIndexEntries && !OffsetIndex.IsInMemory ? null : OffsetIndex.Last();
        int from = last is { } entry && MatchesRecords(entry) ? entry.Position : 0;
        long next = BaseOffset;
        int epoch = leaderEpoch;
        bool isInOrder = true;
        int end = ScanHeaders(from, (header, _) =>
        {
            isInOrder = header.BaseOffset >= next && header.LastOffsetDelta >= 0 && header.LastOffset - BaseOffset <= int.MaxValue;
            next = header.NextOffset;
            epoch = header.PartitionLeaderEpoch;
        });
        leaderEpoch = epoch;
        nextOffset = next;
        return end == Size && isInOrder;
    }

    /// <summary>The unverified headers from a batch before an offset, if there is one, to the first batch that begins at or after it.</summary>
    public List<RecordBatchHeader> ReadHeadersAround(long offset)
    {
        List<RecordBatchHeader> headers = [];
        if (Size == 0)
        {
            return headers;
        }

        using SharedFile file = Records.Acquire();
        int from = offset > BaseOffset ? StartOfSearch(offset - 1, Size) : 0;
        BatchHeaderScanner scanner = new(file.File, from, Size, stackalloc byte[BatchHeaderScanner.BufferSize]);
        while ((headers.Count == 0 || headers[^1].BaseOffset < offset) && scanner.MoveNext())
        {
            headers.Add(scanner.Current);
        }

        return headers;
    }

    /// <summary>Whether the file of the time index has an entry at or after an offset.</summary>
    public bool IsIndexedFrom(long offset) => new TimeIndex(_files).Last is { Timestamp: > 0 } last && last.Offset >= offset;

    private static RecordBatchHeader ReadHeader(IStorageFile file, int position)
    {
        Span<byte> header = stackalloc byte[RecordBatch.HeaderSize];
        file.Read(header, position);
        return RecordBatchHeader.Read(header);
    }

    private void Repair()
    {
        lock (_indexLock)
        {
            if (!OffsetIndex.IsInMemory)
            {
                RebuildIndexes();
            }
        }
    }

    // An entry is valid if the batch at its offset has its timestamp.
    private bool MatchesRecords(TimestampOffset entry)
    {
        if (entry.Timestamp == RecordBatch.NoTimestamp)
        {
            return true;
        }

        using SharedFile file = Records.Acquire();
        if (entry.Offset < BaseOffset || !TryFindBatch(file.File, entry.Offset, Size, out int position, out _))
        {
            return false;
        }

        return ReadHeader(file.File, position).MaxTimestamp == entry.Timestamp;
    }
}
