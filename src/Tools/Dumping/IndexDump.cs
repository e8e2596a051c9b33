using System.Buffers.Binary;
using Compat.Log.Segments;
using Compat.Tools.Framework;
using Compat.Wire.Records;

namespace Compat.Tools.Dumping;

/// <summary>Prints an offset or time index, and compares its entries with the segment.</summary>
internal sealed class IndexDump(ToolRun run, Findings findings, string path, long baseOffset)
{
    private const int OffsetEntryBytes = 8;
    private const int TimeEntryBytes = 12;

    private readonly bool _isTimeIndex = path.EndsWith(LogFileNames.TimeIndexSuffix, StringComparison.Ordinal);
    private readonly int _maxBatchBytes = run.Arguments.Int("max-message-size")!.Value;
    private readonly string _fullPath = run.Files.FullPath(path);

    // Entries of a time index ascend, so the search for each continues where the last one ended.
    private long _position;
    private long _lastOffset;
    private long _lastTimestamp = RecordBatch.NoTimestamp;

    public void Print()
    {
        using Stream index = run.Files.OpenRead(path);
        using var log = new SegmentFile(run.Files.OpenRead(Path.ChangeExtension(path, LogFileNames.LogSuffix)));
        byte[] entry = new byte[_isTimeIndex ? TimeEntryBytes : OffsetEntryBytes];
        if (index.Length == 0 && !_isTimeIndex)
        {
            run.Out.WriteLine($"{path} is empty.");
        }
        else if (run.Arguments.Has("index-sanity-check"))
        {
            CheckSanity(index, entry);
            run.Out.WriteLine($"{path} passed sanity check.");
        }
        else
        {
            // Kafka fills the unused end of an active index with zeros.
            bool prints = !run.Arguments.Has("verify-index-only");
            for (long i = 0; TryRead(index, entry) && (i == 0 || OffsetOf(entry) != baseOffset); i++)
            {
                Dictionary<string, object?> fields = _isTimeIndex ? VerifyTime(entry, log) : VerifyOffset(entry, log);
                if (prints)
                {
                    run.PrintEntry(fields);
                }
            }
        }
    }

    private static bool TryRead(Stream index, byte[] entry) => index.ReadAtLeast(entry, entry.Length, throwOnEndOfStream: false) == entry.Length;

    private long OffsetOf(byte[] entry) => baseOffset + BinaryPrimitives.ReadInt32BigEndian(entry.AsSpan(_isTimeIndex ? sizeof(long) : 0));

    private void CheckSanity(Stream index, byte[] entry)
    {
        if (index.Length % entry.Length != 0)
        {
            throw Corrupt($"Index file {_fullPath} is corrupt, found {index.Length} bytes which is neither positive nor a multiple of {entry.Length}.");
        }

        if (!TryRead(index, entry))
        {
            return;
        }

        long firstTimestamp = BinaryPrimitives.ReadInt64BigEndian(entry);
        index.Position = index.Length - entry.Length;
        index.ReadExactly(entry);
        if (OffsetOf(entry) < baseOffset || (_isTimeIndex && BinaryPrimitives.ReadInt64BigEndian(entry) < firstTimestamp))
        {
            throw Corrupt($"Corrupt index found, the last entry of {_fullPath} is below its first entry or the base offset {baseOffset}.");
        }

        static ToolException Corrupt(string message) => new(message, "org.apache.kafka.storage.internals.log.CorruptIndexException");
    }

    private Dictionary<string, object?> VerifyOffset(byte[] entry, SegmentFile log)
    {
        (long offset, long position) = (OffsetOf(entry), BinaryPrimitives.ReadInt32BigEndian(entry.AsSpan(sizeof(int))));
        long found = log.TryReadHeader(position, position + _maxBatchBytes, out RecordBatchHeader header) ? header.LastOffset : -1;
        if (found != offset)
        {
            findings.Add($"Mismatches in :{_fullPath}", $"  Index offset: {offset}, log offset: {found}");
        }

        return new() { ["offset"] = offset, ["position"] = position };
    }

    private Dictionary<string, object?> VerifyTime(byte[] entry, SegmentFile log)
    {
        (long offset, long timestamp) = (OffsetOf(entry), BinaryPrimitives.ReadInt64BigEndian(entry));
        _position = offset < _lastOffset ? 0 : _position;
        bool isFound;
        RecordBatchHeader header;
        while ((isFound = log.TryReadHeader(_position, log.Length, out header)) && header.LastOffset < offset)
        {
            _position += header.SizeInBytes;
        }

        if (!isFound || header.LastOffset != offset)
        {
            findings.Add("The following indexed offsets are not found in the log.", $"Indexed offset: {offset}, found log offset: {(isFound ? header.LastOffset : -1)}");
        }
        else if (header.MaxTimestamp != timestamp)
        {
            findings.Add($"Found timestamp mismatch in :{_fullPath}", $"  Index timestamp: {timestamp}, log timestamp: {header.MaxTimestamp}");
        }

        if (_lastTimestamp >= timestamp)
        {
            findings.Add($"Found out of order timestamp in :{_fullPath}", $"  Index timestamp: {timestamp}, Previously indexed timestamp: {_lastTimestamp}");
        }

        (_lastOffset, _lastTimestamp) = (offset, timestamp);
        return new() { ["timestamp"] = timestamp, ["offset"] = offset };
    }
}
