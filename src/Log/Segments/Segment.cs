using Compat.Log.Configuration;
using Compat.Wire.Records;

namespace Compat.Log.Segments;

/// <summary>
/// One file of a log, with its indexes. Only a log's last segment is appended to. The log's lock guards all changes, and reads need no
/// lock.
/// </summary>
internal sealed partial class Segment
{
    private readonly LogContext _context;
    private readonly SegmentFiles _files;
    private int _bytesSinceIndexEntry;
    private TailPositions? _tail;
    private long _rollingTimestamp = RecordBatch.NoTimestamp;
    private MaximumTimestamp? _maximum;

    /// <summary>Describes a segment; no file is opened or created before it is needed.</summary>
    /// <param name="context">The services that all logs share.</param>
    /// <param name="folder">The partition's directory.</param>
    /// <param name="baseOffset">The lowest offset that the segment may contain.</param>
    /// <param name="size">The bytes already in its file.</param>
    /// <param name="hasTransactionIndex">Whether there may be a transaction index.</param>
    /// <param name="isNew">Whether no file of the segment exists yet.</param>
    /// <param name="suffix">The suffix of its file names until <see cref="RenameFiles"/>.</param>
    public Segment(LogContext context, LogFolder folder, long baseOffset, int size, bool hasTransactionIndex, bool isNew, string suffix = "")
    {
        _context = context;
        _files = new SegmentFiles(context.Storage, folder, baseOffset, suffix);
        Records = new RecordFile(context, _files, size);
        Verified = new VerifiedRanges(Records);
        _sizeBeforeAppends = size;
        CreatedMs = context.NowMs;
        OffsetIndex = new OffsetIndex(_files);
        TimeIndex = new TimeIndex(_files);
        TransactionIndex = new TransactionIndex(_files, hasTransactionIndex, () => LogMessages.TransactionIndexRebuilt(context.Logger, this));
        if (isNew)
        {
            ResetIndexes();
        }
    }

    /// <summary>The lowest offset that the segment may contain. Its files are named after it.</summary>
    public long BaseOffset => _files.BaseOffset;

    /// <summary>The bytes of whole batches in the file.</summary>
    public int Size => Records.Size;

    /// <summary>When the segment was created or opened, wall clock ms.</summary>
    public long CreatedMs { get; private set; }

    /// <summary>The time subtracted from <c>segment.ms</c> so that many logs do not roll at once, ms.</summary>
    public long RollJitterMs { get; init; }

    /// <summary>Whether the offset index is known to have a file without entries, which then need not be opened.</summary>
    public bool HasNoIndexEntries { get; init; }

    /// <summary>Whether the segment had records but no offset index when the log was opened.</summary>
    public bool WasIndexMissing { get; init; }

    /// <summary>The file of the batches.</summary>
    public RecordFile Records { get; }

    /// <summary>The batches that may be served without a verification.</summary>
    public VerifiedRanges Verified { get; }

    /// <summary>Where batches begin, by offset.</summary>
    public OffsetIndex OffsetIndex { get; }

    /// <summary>Offsets by time.</summary>
    public TimeIndex TimeIndex { get; }

    /// <summary>The transactions that markers of this segment aborted.</summary>
    public TransactionIndex TransactionIndex { get; }

    /// <summary>When the file was last written, wall clock ms.</summary>
    public long LastModifiedMs => _files.LastModifiedMs(LogFileNames.LogSuffix);

    /// <summary>The timestamp for retention: the maximum timestamp, or the last write time if the records have none.</summary>
    public long RetentionTimestamp => Maximum.Timestamp >= 0 ? Maximum.Timestamp : LastModifiedMs;

    /// <summary>The greatest timestamp and the last offset of the batch that has it; no timestamp when the segment has none.</summary>
    public TimestampOffset Maximum => (Volatile.Read(ref _maximum) ?? LoadMaximum()).Value;

    /// <summary><see cref="Maximum"/>, after any concurrent index rebuild. During a rebuild it covers only the batches read so far.</summary>
    public TimestampOffset SettledMaximum
    {
        get
        {
            lock (_indexLock)
            {
                return Maximum;
            }
        }
    }

    /// <summary>
    /// Appends complete batches with assigned offsets. An error leaves the segment unchanged: bytes that reached the file are beyond its
    /// end, and the next append overwrites them.
    /// </summary>
    public void Append(ReadOnlyMemory<byte> batches, LogConfig config)
    {
        EnsureIndexesLoaded();
        int position = Size;
        Records.Write(batches.Span, position, config);
        foreach (RecordBatch batch in new RecordBatches(batches))
        {
            RecordBatchHeader header = batch.Header;
            Index(header, position, config.IndexIntervalBytes);
            _appendedRecords += header.IsControl ? 0 : header.RecordCount;
            position += batch.SizeInBytes;
        }

        Records.Size = position;
    }

    /// <summary>Whether a batch of this size, time and offset has to go into a new segment.</summary>
    public bool ShouldRoll(int bytes, long maxTimestamp, long maxOffset, LogConfig config)
    {
        if (Size == 0)
        {
            return maxOffset - BaseOffset > int.MaxValue;
        }

        EnsureIndexesLoaded();
        long waited = RollingTimestamp >= 0 ? maxTimestamp - RollingTimestamp : _context.NowMs - CreatedMs;
        return Size > config.RollBytes - bytes
            || waited > config.MaxSegmentMs - RollJitterMs
            || OffsetIndex.IsFull(config.SegmentIndexBytes)
            || TimeIndex.IsFull(config.SegmentIndexBytes)
            || maxOffset - BaseOffset > int.MaxValue;
    }

    /// <summary>Deletes files of the same names that a failed attempt to create this segment left.</summary>
    public void DeleteLeftovers() => _files.DeleteAll();

    /// <summary>Changes the suffix of all the segment's files, to swap them in or to mark them for deletion.</summary>
    public void RenameFiles(string newSuffix) => _files.Rename(newSuffix);

    /// <summary>Deletes all files of the segment and closes it.</summary>
    public void DeleteFiles()
    {
        Records.Close();
        TransactionIndex.Close();
        _files.DeleteAll();
    }

    public override string ToString() => $"{_files} ({Size} bytes)";

    private void Index(in RecordBatchHeader header, int position, int indexIntervalBytes)
    {
        if (position == 0)
        {
            _rollingTimestamp = header.MaxTimestamp;
        }

        if (header.MaxTimestamp > Maximum.Timestamp)
        {
            Volatile.Write(ref _maximum, new MaximumTimestamp(new TimestampOffset(header.MaxTimestamp, header.LastOffset)));
        }

        if (_bytesSinceIndexEntry > indexIntervalBytes)
        {
            OffsetIndex.Append(header.LastOffset, position);
            TimeIndex.MaybeAppend(Maximum);
            _bytesSinceIndexEntry = 0;
        }

        _bytesSinceIndexEntry += (int)header.SizeInBytes;
        (_tail ??= new TailPositions()).Add((int)(header.BaseOffset - BaseOffset), position);
    }

    private MaximumTimestamp LoadMaximum()
    {
        if (!TimeIndex.IsInMemory && IsTimeIndexBehind())
        {
            Repair();
        }

        MaximumTimestamp loaded = new(TimeIndex.Last);
        return Interlocked.CompareExchange(ref _maximum, loaded, null) ?? loaded;
    }

    // A class, because readers without a lock must see both halves of the same pair.
    private sealed class MaximumTimestamp(TimestampOffset value)
    {
        public TimestampOffset Value { get; } = value;
    }
}
