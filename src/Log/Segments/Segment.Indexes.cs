using Compat.Platform.Files;
using Compat.Wire.Records;

namespace Compat.Log.Segments;

/// <summary>The indexes: in memory while the segment is active, in files afterwards, rebuilt when they are invalid.</summary>
internal sealed partial class Segment
{
    // The interval for an index that is rebuilt outside recovery: Kafka's default for index.interval.bytes.
    private const int RebuildIntervalBytes = 4096;

    // If a batch begins after this position, an empty index file must have lost its entries.
    private const int MaxBytesWithoutEntry = 1 << 20;

    private readonly Lock _indexLock = new();

    /// <summary>The greatest timestamp of the first batch, ms; no timestamp when there is none.</summary>
    public long RollingTimestamp => _rollingTimestamp >= 0 || Size == 0 ? _rollingTimestamp : _rollingTimestamp = ReadFirstTimestamp();

    /// <summary>Clears both indexes in memory; for a segment that is empty or about to be read from its beginning.</summary>
    public void ResetIndexes()
    {
        OffsetIndex.Reset();
        TimeIndex.Reset();
        _bytesSinceIndexEntry = 0;
        _tail?.Clear();
        _rollingTimestamp = RecordBatch.NoTimestamp;
        Volatile.Write(ref _maximum, new MaximumTimestamp(new TimestampOffset(RecordBatch.NoTimestamp, BaseOffset)));
    }

    /// <summary>Brings the indexes into memory, so that the segment can be appended to.</summary>
    public void EnsureIndexesLoaded()
    {
        if (OffsetIndex.IsInMemory && TimeIndex.IsInMemory)
        {
            return;
        }

        lock (_indexLock)
        {
            if (OffsetIndex.IsInMemory && TimeIndex.IsInMemory)
            {
                return;
            }

            if (!OffsetIndex.FileExists || !TimeIndex.FileExists || !OffsetIndex.TryLoad() || !TimeIndex.TryLoad() || IsTimeIndexBehind())
            {
                RebuildIndexes();
                return;
            }

            IndexEntry? last = OffsetIndex.Last();
            if (last is { } entry ? !MatchesRecords(entry) : IsOffsetIndexLost())
            {
                RebuildIndexes();
                return;
            }

            _bytesSinceIndexEntry = Size - (last?.Position ?? 0);
        }
    }

    /// <summary>
    /// Writes the indexes to their files. The last time index entry holds the maximum timestamp, so that an inactive segment needs no state
    /// in memory.
    /// </summary>
    public void PersistIndexes()
    {
        TransactionIndex.Persist();
        if (!OffsetIndex.IsInMemory || Size == 0)
        {
            return;
        }

        TimeIndex.MaybeAppend(Maximum);
        OffsetIndex.Persist(flush: false);
        TimeIndex.Persist(flush: false);
    }

    /// <summary>Writes the indexes of a segment that is no longer appended to, and releases their memory.</summary>
    public void OnBecomeInactive()
    {
        Records.ReleasePreallocation();
        PersistIndexes();
        if (Size > 0)
        {
            OffsetIndex.Unload();
            TimeIndex.Unload();
        }
        else
        {
            // An emptied segment still needs index files, or Kafka treats it as corrupt.
            OffsetIndex.Persist(flush: false);
            TimeIndex.Persist(flush: false);
        }

        _tail = null;
    }

    /// <summary>Makes the segment's records durable, and optionally its indexes.</summary>
    public void Flush(bool withIndexes)
    {
        Records.Flush();
        TransactionIndex.Flush();
        if (withIndexes)
        {
            FlushIndexes();
        }
    }

    /// <summary>Makes the existing index files durable.</summary>
    public void FlushIndexes()
    {
        OffsetIndex.FlushFile();
        TimeIndex.FlushFile();
    }

    /// <summary>
    /// The position and base offset of the batch that contains or follows an offset; the end of the segment if there is none.
    /// </summary>
    public (int Position, long BaseOffset) FindTruncationPoint(long offset)
    {
        if (Size == 0)
        {
            return (0, offset);
        }

        using SharedFile file = Records.Acquire();
        if (!TryFindBatch(file.File, offset, Size, out int position, out int size))
        {
            return (Size, offset);
        }

        if (size == 0)
        {
            return EndOfReadableBefore(file.File, position);
        }

        return (position, ReadHeader(file.File, position).BaseOffset);
    }

    /// <summary>Truncates the segment at the position of the batch with this offset. The segment can then be appended to.</summary>
    public void TruncateAt(long offset, int position, bool isUncommitted)
    {
        EnsureIndexesLoaded();
        if (position == Size)
        {
            return;
        }

        Records.TruncateAt(position, isUncommitted);
        Verified.TrustFrom(position);
        ResetCount();
        ForgetDamage();
        TransactionIndex.TruncateTo(offset);
        TruncateIndexes(offset);
        _files.EmptyIndexFiles();
    }

    // An entry points to the start of a batch, so a large last batch needs none.
    private bool IsOffsetIndexLost() =>
        Size > MaxBytesWithoutEntry && OffsetIndex.Last() is null && ScanHeaders(0, (_, _) => { }, startsBefore: MaxBytesWithoutEntry) < Size;

    // A time index must end with the greatest timestamp. A power failure can empty its file or leave its earlier content, because a stop does not flush it.
    private bool IsTimeIndexBehind()
    {
        if (Size == 0)
        {
            return false;
        }

        TimestampOffset last = TimeIndex.Last;
        IndexEntry entry = OffsetIndex.Lookup(last.Offset);
        bool hasLater = false;
        int end = ScanHeaders(MatchesRecords(entry) ? entry.Position : 0, (header, _) => hasLater |= header.MaxTimestamp > last.Timestamp);
        return hasLater || (end < Size && last.Timestamp == RecordBatch.NoTimestamp);
    }

    // What remains of the time index may miss the timestamps after its last entry, so these are read again.
    private void TruncateIndexes(long offset)
    {
        _tail?.Clear();
        OffsetIndex.TruncateTo(offset);
        TimeIndex.TruncateTo(offset);
        if (Size == 0)
        {
            CreatedMs = _context.NowMs;
            ResetIndexes();
            return;
        }

        TimestampOffset maximum = TimeIndex.Last;
        int from = OffsetIndex.Lookup(maximum.Offset).Position;
        ScanHeaders(from, (header, _) =>
        {
            if (header.MaxTimestamp > maximum.Timestamp)
            {
                maximum = new TimestampOffset(header.MaxTimestamp, header.LastOffset);
            }
        });
        Volatile.Write(ref _maximum, new MaximumTimestamp(maximum));
        _bytesSinceIndexEntry = Size - (OffsetIndex.Last()?.Position ?? 0);
    }

    private void RebuildIndexes()
    {
        LogMessages.IndexRebuilt(_context.Logger, this);
        ResetIndexes();
        IndexIntactBatches();
        try
        {
            PersistIndexes();
        }
        catch (StorageFullException)
        {
            // Reads use the indexes in memory, and the next startup rebuilds the missing files.
        }
    }

    // The offset or timestamp of a damaged batch would misdirect the searches for intact ones.
    private void IndexIntactBatches()
    {
        SegmentBounds bounds = new(BaseOffset, Size);
        for (BatchPlace place = bounds.Start; place.Position < bounds.Size;)
        {
            using SharedFile file = Records.Acquire();
            using BatchVerifier verifier = new(file.File, bounds, place);
            while (verifier.MoveNext())
            {
                Index(verifier.Current, verifier.Position, RebuildIntervalBytes);
            }

            place = verifier.Problem is null ? verifier.Place : ResumeAfterDamage(file.File, verifier.Place, verifier.ResumePosition);
        }
    }

    // The first batch after the damage gets an index entry, so that lookups need not scan the damage.
    private BatchPlace ResumeAfterDamage(IStorageFile file, BatchPlace place, int resumePosition)
    {
        _bytesSinceIndexEntry = int.MaxValue;
        return DamageAt(file, place.Position, place.NextOffset, Size, resumePosition)?.After ?? place with { Position = int.MaxValue };
    }

    // Kafka 3 writes one entry for all batches of an append, as on a follower or in compaction: the last batch's offset and the first
    // batch's position. An entry is therefore valid if a forward scan from its position reaches its offset. Position 0 is invalid, because
    // that is how the zeros at the end of an untrimmed index file read.
    private bool MatchesRecords(IndexEntry entry)
    {
        if (entry.Position <= 0 || entry.Position >= Size)
        {
            return false;
        }

        using SharedFile file = Records.Acquire();
        BatchHeaderScanner scanner = new(file.File, entry.Position, Size, stackalloc byte[BatchHeaderScanner.BufferSize]);
        while (scanner.MoveNext())
        {
            if (scanner.Current.LastOffset >= entry.Offset)
            {
                return scanner.Current.BaseOffset <= entry.Offset;
            }
        }

        return false;
    }

    // Calls back for each batch that begins before a position; returns where the last of them ends.
    private int ScanHeaders(int from, Action<RecordBatchHeader, int> onBatch, int startsBefore = int.MaxValue)
    {
        using SharedFile file = Records.Acquire();
        BatchHeaderScanner scanner = new(file.File, from, Size, stackalloc byte[BatchHeaderScanner.BufferSize]);
        while (scanner.NextPosition < startsBefore && scanner.MoveNext())
        {
            onBatch(scanner.Current, scanner.Position);
        }

        return scanner.NextPosition;
    }

    private long ReadFirstTimestamp()
    {
        long timestamp = RecordBatch.NoTimestamp;
        ScanHeaders(0, (header, _) => timestamp = header.MaxTimestamp, startsBefore: 1);
        return timestamp;
    }
}
