using Compat.Log;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Web.Console.Records.Scanning;

/// <summary>
/// Reads one partition in either direction, a chunk at a time. Chunks and the number of rows begin small and grow, so a page of many partitions reads
/// little more than it shows.
/// </summary>
internal sealed class PartitionScan(Scan scan, IRecordLog log, ScanRange range, LatestKeys? topicKeys, int quota) : RowSource(range.Partition)
{
    private const int MaxChunkBytes = 1 << 20;

    private readonly ScanQuery _query = scan.Query;

    // Pairs of an offset and the size of its row.
    private readonly List<long> _hits = [];
    private LatestKeys.PartitionKeys? _keys;
    private int _chunkBytes = 16 << 10;
    private double _bytesPerOffset;
    private int _quota = quota;
    private long _bytesLeft;

    public ScanRange Range => range;

    private bool IsFull => Rows.Count >= _quota || _bytesLeft <= 0;

    /// <summary>Fits a range to the log, and fills in what is unknown.</summary>
    public static void Resolve(ScanQuery query, IRecordLog log, ScanRange range)
    {
        // The limits come first, because a transaction that ends in between must not leave the range short without a warning.
        bool readsCommitted = query.IsCommitted || query.IsLatest;
        LogLimits? limits = readsCommitted && !range.IsResolved ? log.Limits : null;
        long start = log.LogStartOffset;
        long end = Math.Max(start, readsCommitted ? log.CommittedEndOffset : log.LogEndOffset);
        if (query.Times.MinMs is { } minMs and > 0)
        {
            start = Math.Clamp(log.OffsetForTimestamp(minMs) ?? end, start, end);
        }

        long position = range.Position == ScanRange.Unknown ? FirstPositionOf(query, log, start, end) : range.Position;

        // A position may lie above the committed end, but after a truncation it also lies above the log.
        long logEnd = Math.Max(start, log.LogEndOffset);
        if (query.IsBackward)
        {
            range.Bound = range.Bound == ScanRange.Unknown ? start : Math.Clamp(range.Bound, start, logEnd);
            range.Position = Math.Max(Math.Clamp(position, start, end), range.Bound);
        }
        else
        {
            long bound = range.Bound == ScanRange.Unknown ? end : Math.Clamp(range.Bound, start, end);
            long top = range.Top == ScanRange.Unknown ? long.MaxValue : range.Top;
            range.Position = Math.Clamp(position, start, logEnd);
            range.Bound = Math.Max(range.Position, Math.Min(bound, top));
        }

        if (range.IsResolved)
        {
            return;
        }

        range.IsResolved = true;
        range.Start = range.Position;
        if (limits?.StableOffset == end && end < limits.HighWatermark && Math.Max(range.Position, range.Bound) >= end)
        {
            range.Blocked = (end, limits.HighWatermark);
        }

        if (query.IsLatest && range.Top == ScanRange.Unknown)
        {
            range.Top = Math.Max(range.Position, range.Bound);
        }
    }

    private static long FirstPositionOf(ScanQuery query, IRecordLog log, long start, long end) => query.StartMs switch
    {
        long.MaxValue => end,
        long.MinValue => start,
        _ => log.OffsetForTimestamp(Math.Max(0, query.IsBackward ? query.StartMs + 1 : query.StartMs)) ?? end,
    };

    /// <summary>Sets the frontier from the next batch's header.</summary>
    public void Peek()
    {
        RecordBatchHeader? next = range.Left == 0 ? null : BatchBuffer.HeaderAt(log, range.Position - (_query.IsBackward ? 1 : 0));
        Frontier = range.Left == 0 ? null
            : next is not { } header || (_query.IsBackward ? header.BaseOffset >= range.Position : header.HasDeleteHorizon) ? long.MaxValue
            : _query.RankOf(_query.IsBackward || header.TimestampType == TimestampType.LogAppendTime ? header.MaxTimestamp : header.BaseTimestamp);
        _bytesPerOffset = _bytesPerOffset > 0 ? _bytesPerOffset : next is { } first ? first.SizeInBytes / (first.LastOffsetDelta + 1.0) : 1024;
    }

    /// <summary>Moves the position, and adds the rows that it passes.</summary>
    public void Step()
    {
        try
        {
            _keys ??= topicKeys?.Of(range.Partition, range.Top);
            _bytesLeft = Math.Min(_query.MaxBytes, 2048L * _quota);
            long span = Math.Max(1, (long)Math.Min(0.7 * _chunkBytes / _bytesPerOffset, 1e15));
            ReadChunk(_query.IsBackward ? Math.Max(range.Bound, range.Position - span) : range.Position);
            _chunkBytes = Math.Min(MaxChunkBytes, 4 * _chunkBytes);
            _quota = IsFull ? Math.Min(_query.MaxRows, 2 * _quota) : _quota;
            Peek();
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or WireFormatException)
        {
            (range.Problem, Frontier) = ($"The log cannot be read: {e.Message}", null);
        }
    }

    protected override bool Advance(bool hasRows) => scan.TryStep(this, hasRows);

    /// <summary>Reads the batches from an offset. Going backward, it tries later offsets until the chunk reaches the position.</summary>
    private void ReadChunk(long from)
    {
        while (true)
        {
            _keys?.Extend(log, from, scan.Buffer, scan.Cancellation);
            using LogReadResult read = log.Read(from, _chunkBytes);
            long end = _query.IsBackward ? range.Position : range.Bound, reached = read.DamagedOffsets?.To ?? from + 1;
            if (read.ErrorCode == ErrorCode.OffsetOutOfRange)
            {
                Resolve(_query, log, range);
                return;
            }

            if (read.DamagedOffsets is { } damaged && (!_query.IsBackward || reached >= end))
            {
                string problem = $"The offsets {damaged.From} to {damaged.To - 1} cannot be read. Their segment file is damaged.";
                AddProblem(_query.IsBackward ? Math.Max(damaged.From, range.Bound) : from, Math.Min(reached, end), problem);
                return;
            }

            if (read.ErrorCode is not (ErrorCode.None or ErrorCode.CorruptMessage))
            {
                throw new IOException("Its disk has failed, or the partition has moved.");
            }

            if (read.ErrorCode == ErrorCode.None)
            {
                if (BatchBuffer.HeaderOf(read) is not { } first || first.BaseOffset >= end)
                {
                    // Compaction has removed these offsets.
                    (range.Position, _bytesPerOffset) = (_query.IsBackward ? from : end, Math.Max(1e-9, _bytesPerOffset / 8));
                    return;
                }

                // A large batch is not copied only to learn that it ends too early.
                reached = first.NextOffset;
                if ((!_query.IsBackward || reached >= end || 2 * first.SizeInBytes < _chunkBytes) && TryTake(scan.Buffer.Load(read), from, end, out reached))
                {
                    return;
                }
            }

            from = Math.Max(reached, from + ((end - from) / 2));
        }
    }

    private bool TryTake(ReadOnlyMemory<byte> chunk, long from, long end, out long reached)
    {
        List<int> starts = [];
        int size = 0;
        for (reached = from; reached < end && RecordBatch.TryReadSize(chunk.Span[size..], out int next) && next >= RecordBatch.HeaderSize && next <= chunk.Length - size; size += next)
        {
            RecordBatchHeader header = RecordBatchHeader.Read(chunk.Span[size..]);
            if (size > 0 && (header.Magic != RecordBatch.CurrentMagic || header.BaseOffset < reached || header.LastOffsetDelta < 0))
            {
                // The log reports the damage when a read begins there.
                break;
            }

            starts.Add(size);
            reached = header.NextOffset;
        }

        if (reached <= from)
        {
            throw new IOException($"The batch at offset {from} is damaged.");
        }

        _bytesPerOffset = (double)size / (reached - Math.Min(from, RecordBatchHeader.Read(chunk.Span).BaseOffset));
        if (_query.IsBackward && reached < end)
        {
            return false;
        }

        for (int i = 0; i < starts.Count && !IsFull; i++)
        {
            var batch = new RecordBatch(chunk[starts[_query.IsBackward ? ^(i + 1) : i]..]);

            // The first batch may begin below the chunk's offset, and the latest keys are known only from there.
            long low = Math.Max(batch.BaseOffset, _query.IsBackward && _keys is null ? range.Bound : from), high = Math.Min(batch.NextOffset, end);
            if (low < high)
            {
                Take(batch, low, high);
            }
        }

        range.Position = IsFull ? range.Position : _query.IsBackward ? Math.Min(range.Position, from) : Math.Min(reached, end);
        return true;
    }

    /// <summary>Adds the rows of a batch's offsets from <paramref name="low"/> to below <paramref name="high"/>, as far as there is room.</summary>
    private void Take(in RecordBatch stored, long low, long high)
    {
        RecordStates states = log.StatesOf(stored.Header);
        bool isSkipped = states == RecordStates.Marker
            ? _query.IsCommitted || _query.IsLatest || _query.Format != RowFormat.List || !scan.Filter.IsEmpty
            : (states & RecordStates.Aborted) != 0 && (_query.IsCommitted || _query.IsLatest);
        try
        {
            RecordBatch batch = isSkipped ? default : scan.Buffer.Open(stored);
            range.Position = _query.IsBackward ? low : high;
            if (!isSkipped && FindHits(batch, low, high))
            {
                AddHits(batch, states);
            }
        }
        catch (WireFormatException e)
        {
            AddProblem(low, high, $"The batch with the offsets {stored.BaseOffset} to {stored.LastOffset} cannot be read. {e.Message}");
        }
    }

    private bool FindHits(in RecordBatch batch, long low, long high)
    {
        _hits.Clear();
        foreach (Record record in batch.Records())
        {
            // One hit more than fits tells where the next step begins.
            if (record.Offset >= high || (!_query.IsBackward && _hits.Count / 2 > _quota))
            {
                break;
            }

            if (record.Offset >= low && (_keys?.IsLatest(record) ?? true) && scan.Matches(record))
            {
                _hits.Add(record.Offset);
                _hits.Add(scan.SizeOfRow(record));
            }
        }

        return _hits.Count > 0;
    }

    private void AddHits(in RecordBatch batch, RecordStates states)
    {
        int hits = _hits.Count / 2, count = 0;
        for (; count < hits && Rows.Count + count < _quota && _bytesLeft > 0; count++)
        {
            _bytesLeft -= _hits[(2 * (_query.IsBackward ? hits - 1 - count : count)) + 1];
        }

        int first = _query.IsBackward ? hits - count : 0, done = 0;
        var rows = new Row[count];
        foreach (Record record in batch.Records())
        {
            if (record.Offset == _hits[2 * (first + done)])
            {
                rows[_query.IsBackward ? count - 1 - done : done] = scan.RowOf(record, range.Partition, states, log.DueMsOf(batch.Header));
                if (++done == count)
                {
                    break;
                }
            }
        }

        Array.ForEach(rows, Rows.Enqueue);
        range.Position = count < hits ? _query.After(rows[^1].Offset) : range.Position;
    }

    private void AddProblem(long low, long high, string problem)
    {
        // The row is at the end that is passed last, so that no cursor can point into the rest.
        Rows.Enqueue(scan.RowOf(range.Partition, _query.IsBackward ? low : high - 1, problem));
        range.Position = _query.IsBackward ? low : high;
    }
}
