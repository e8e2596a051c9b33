using System.Buffers;
using Compat.Log.Configuration;
using Compat.Log.Segments;
using Compat.Wire.Records;

namespace Compat.Log.Cleaning;

/// <summary>
/// The output of cleaning one group of segments: one segment, or several if the retained records do not fit or some remain dirty. The files
/// have the suffix <c>.cleaned</c> and are never read under that name.
/// </summary>
internal sealed class CleanedSegments
{
    private readonly PartitionLog _log;
    private readonly LogConfig _config;
    private readonly long _cleanEnd;
    private readonly int _bufferBytes;
    private readonly List<Segment> _segments = [];
    private readonly List<AbortedTransaction> _aborted = [];
    private readonly ArrayBufferWriter<byte> _buffer;
    private Segment _current;
    private long? _nextOffset;

    /// <summary>Creates the first segment.</summary>
    /// <param name="log">The log that is being cleaned.</param>
    /// <param name="config">Its settings.</param>
    /// <param name="baseOffset">The base offset of the group's first segment.</param>
    /// <param name="cleanEnd">The offset at which the log's dirty part begins after this compaction.</param>
    /// <param name="bufferBytes">How many bytes to collect before they are written.</param>
    public CleanedSegments(PartitionLog log, LogConfig config, long baseOffset, long cleanEnd, int bufferBytes)
    {
        _log = log;
        _config = config with { Preallocate = false };
        _cleanEnd = cleanEnd;
        _bufferBytes = Math.Max(bufferBytes, RecordBatch.HeaderSize);
        _buffer = new ArrayBufferWriter<byte>(_bufferBytes);
        _current = Begin(baseOffset);
    }

    /// <summary>Adds a batch.</summary>
    /// <param name="batch">One complete batch.</param>
    /// <param name="aborted">The transaction that it aborts, or null.</param>
    public void Append(ReadOnlySpan<byte> batch, AbortedTransaction? aborted)
    {
        RecordBatchHeader header = RecordBatchHeader.Read(batch);
        if (_nextOffset <= _cleanEnd && _cleanEnd <= header.BaseOffset)
        {
            // The dirty ratio counts whole segments. One dirty batch would make all clean ones of its segment count as dirty.
            FinishCurrent();
            _current = Begin(_cleanEnd);
        }

        if (!Fits(header))
        {
            FinishCurrent();
            _current = Begin(header.BaseOffset);
        }

        _nextOffset = header.NextOffset;
        _buffer.Write(batch);
        if (aborted is { } transaction)
        {
            _aborted.Add(transaction);
        }

        if (_buffer.WrittenCount >= _bufferBytes)
        {
            WriteOut();
        }
    }

    /// <summary>Completes the segments and makes them durable.</summary>
    /// <returns>At least one segment. The last one may be empty.</returns>
    /// <exception cref="IOException">The device fails.</exception>
    public IReadOnlyList<Segment> Finish()
    {
        FinishCurrent();
        return _segments;
    }

    /// <summary>Deletes the files.</summary>
    public void Abandon() => _segments.ForEach(segment => segment.DeleteFiles());

    private Segment Begin(long baseOffset)
    {
        Segment segment = _log.NewCleanedSegment(baseOffset);
        _segments.Add(segment);

        // An empty segment still needs a file, because the first segment determines where the log starts.
        segment.Records.Create(_config);
        return segment;
    }

    // Positions and relative offsets are int32. The indexes cover only the batches that were already written.
    private bool Fits(in RecordBatchHeader header) => _current.Size + (long)_buffer.WrittenCount == 0
        || (_current.Size + (long)_buffer.WrittenCount + header.SizeInBytes <= int.MaxValue
            && header.LastOffset - _current.BaseOffset <= int.MaxValue
            && !_current.OffsetIndex.IsFull(_config.SegmentIndexBytes)
            && !_current.TimeIndex.IsFull(_config.SegmentIndexBytes));

    private void WriteOut()
    {
        if (_buffer.WrittenCount > 0)
        {
            _current.Append(_buffer.WrittenMemory, _config);
            _buffer.ResetWrittenCount();
        }
    }

    private void FinishCurrent()
    {
        WriteOut();
        if (_aborted.Count > 0)
        {
            _current.TransactionIndex.Append([.. _aborted]);
            _aborted.Clear();
        }

        _current.OnBecomeInactive();
        _current.Flush(withIndexes: true);
    }
}
