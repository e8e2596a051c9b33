using System.Buffers;
using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Moving;

/// <summary>
/// A file-by-file copy of a log in another log directory, which keeps up with appends. Files that compaction, retention or a truncation has
/// changed are copied again. The copy is always a prefix of the log, so Apache Kafka can resume from it. Used by one thread at a time.
/// </summary>
internal sealed class LogCopy(IStorage storage, PartitionLog log, string path)
{
    private readonly Dictionary<Segment, CopiedSegment> _segments = [];
    private int _cuts = -1;

    /// <summary>The maximum number of bytes copied in one step.</summary>
    public const int MaxPieceBytes = 1024 * 1024;

    /// <summary>The directory of the copy.</summary>
    public string Path { get; } = path;

    /// <summary>The bytes of records in it.</summary>
    public long Size
    {
        get
        {
            lock (_segments)
            {
                return _segments.Values.Sum(segment => (long)segment.Bytes);
            }
        }
    }

    /// <summary>The bytes of records that remain to be copied.</summary>
    public long Missing
    {
        get
        {
            lock (_segments)
            {
                long missing = 0;
                foreach (Segment segment in log.Segments.AsSpan())
                {
                    missing += segment.Size - (_cuts == log.Cuts && _segments.TryGetValue(segment, out CopiedSegment? copied) ? copied.Bytes : 0);
                }

                return missing;
            }
        }
    }

    /// <summary>A lower bound for the copy's end offset. It advances at segment boundaries and when the copy catches up.</summary>
    public long EndOffset { get; private set; }

    /// <summary>Copies the next piece.</summary>
    /// <returns>The bytes copied; 0 when the copy has everything.</returns>
    /// <exception cref="IOException">A device fails.</exception>
    public int CopyPiece(int maxBytes = MaxPieceBytes)
    {
        if (_cuts != log.Cuts)
        {
            // A truncation may have replaced records that were already copied.
            Restart();
        }

        long end = log.LogEndOffset;
        SegmentList segments = log.Segments;
        DropDeletedSegments(segments);
        int total = 0;
        foreach (Segment segment in segments.AsSpan())
        {
            CopiedSegment copied = CopyOf(segment);
            int size = segment.Size;
            total += copied.Bytes < size ? CopyRecords(segment, copied, Math.Min(maxBytes - total, size - copied.Bytes)) : 0;
            if (copied.Bytes < size || total == maxBytes)
            {
                EndOffset = Math.Max(EndOffset, segment.BaseOffset);
                return Math.Max(total, 1);
            }

            if (segment != segments.Active && !copied.IsComplete)
            {
                Complete(segment, copied);
            }
        }

        EndOffset = end;
        return total;
    }

    /// <summary>Flushes the copy and copies the other files, so that <see cref="Finish"/> has little left to do.</summary>
    /// <exception cref="IOException">A device fails.</exception>
    public void Prepare()
    {
        Flush(log.Segments.Active.BaseOffset);
        CopyOtherFiles();
    }

    /// <summary>Copies the rest and flushes it, so that the copy equals the log. The caller holds the log's locks.</summary>
    /// <exception cref="IOException">A device fails.</exception>
    public void Finish()
    {
        while (CopyPiece() > 0)
        {
            // Little remains, or the caller would not have taken the locks.
        }

        Segment active = log.Segments.Active;
        Complete(active, CopyOf(active));
        CopyOtherFiles();
        storage.FlushDirectory(Path);
    }

    /// <summary>Creates the copy's directory with only its topic id, so that the next startup knows of the move.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void Mark()
    {
        storage.DeleteDirectory(Path);
        storage.CreateDirectory(Path);

        // Apache Kafka does not start without this file.
        CopyFile(LogFiles.TopicId.Name);
    }

    /// <summary>Deletes the copy; the next piece would restart it.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void Delete()
    {
        Forget();
        storage.DeleteDirectory(Path);
    }

    private void Restart()
    {
        int cuts = log.Cuts;
        Forget();
        Mark();
        _cuts = cuts;
    }

    private void Forget()
    {
        _cuts = -1;
        EndOffset = 0;
        lock (_segments)
        {
            _segments.Clear();
        }
    }

    private CopiedSegment CopyOf(Segment segment)
    {
        lock (_segments)
        {
            if (!_segments.TryGetValue(segment, out CopiedSegment? copied))
            {
                _segments[segment] = copied = new CopiedSegment();
                // Create the file at once: the name of an empty segment records the log end offset.
                storage.Open(FileOf(segment.BaseOffset, LogFileNames.LogSuffix), StorageOpenMode.Truncate).Dispose();
            }

            return copied;
        }
    }

    private void DropDeletedSegments(SegmentList segments)
    {
        HashSet<Segment> present = [.. segments.AsSpan()];
        lock (_segments)
        {
            foreach (Segment gone in _segments.Keys.Where(segment => !present.Contains(segment)).ToList())
            {
                _segments.Remove(gone);
                foreach (string kind in SideFiles.Append(LogFileNames.LogSuffix))
                {
                    storage.DeleteFile(FileOf(gone.BaseOffset, kind));
                }
            }
        }
    }

    private int CopyRecords(Segment segment, CopiedSegment copied, int bytes)
    {
        SharedFile source;
        try
        {
            source = segment.Records.Acquire();
        }
        catch (ObjectDisposedException) when (!log.IsClosed)
        {
            // The segment was just removed from the log. The next step drops it from the copy.
            return 0;
        }

        using (source)
        {
            using IStorageFile target = storage.Open(FileOf(segment.BaseOffset, LogFileNames.LogSuffix), StorageOpenMode.OpenOrCreate);
            int read = Copy(source.File, target, copied.Bytes, bytes);
            copied.Bytes += read;
            copied.IsComplete = false;
            return read > 0 ? read : throw new IOException($"{segment} is shorter than its recorded size.");
        }
    }

    private void Complete(Segment segment, CopiedSegment copied)
    {
        foreach (string kind in SideFiles)
        {
            CopyFile(LogFileNames.Name(segment.BaseOffset, kind));
        }

        Flush(segment.BaseOffset);
        copied.IsComplete = true;
    }

    // Leader epochs, the topic id, the producer snapshot at the log start, and damaged records that recovery has set aside. The files of
    // each segment were copied with that segment.
    private void CopyOtherFiles()
    {
        string firstProducers = LogFileNames.Name(log.Segments.First.BaseOffset, LogFileNames.ProducerSnapshotSuffix);
        HashSet<string> copied = [.. storage.List(Path).Select(entry => entry.Name)];
        HashSet<string> wanted = [.. storage.List(log.DirectoryPath).Where(entry => !entry.IsDirectory && LogFiles.IsMoved(entry.Name)).Select(entry => entry.Name)];
        foreach (string name in copied.Except(wanted))
        {
            storage.DeleteFile(System.IO.Path.Combine(Path, name));
        }

        foreach (string name in wanted)
        {
            bool mayChange = name == firstProducers || !LogFileNames.TryParseOffset(name, out _);
            if ((mayChange || !copied.Contains(name)) && !name.EndsWith(LogFileNames.LogSuffix, StringComparison.Ordinal))
            {
                CopyFile(name);
            }
        }
    }

    private void CopyFile(string name)
    {
        using IStorageFile? source = storage.OpenIfExists(System.IO.Path.Combine(log.DirectoryPath, name));
        if (source is null)
        {
            return;
        }

        using IStorageFile target = storage.Open(System.IO.Path.Combine(Path, name), StorageOpenMode.Truncate);
        for (long position = 0; Copy(source, target, position, MaxPieceBytes) is > 0 and var copied; position += copied)
        {
            // Copy in pieces, because a file of damaged records may be as large as a segment.
        }

        target.Flush();
    }

    private static int Copy(IStorageFile source, IStorageFile target, long position, int maxBytes)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(maxBytes);
        try
        {
            int read = source.Read(buffer.AsSpan(0, maxBytes), position);
            target.Write(buffer.AsSpan(0, read), position);
            target.StartFlush(position, read);
            return read;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private void Flush(long baseOffset) => storage.FlushFile(FileOf(baseOffset, LogFileNames.LogSuffix));

    private string FileOf(long baseOffset, string kind) => System.IO.Path.Combine(Path, LogFileNames.Name(baseOffset, kind));

    private static readonly string[] SideFiles =
        [.. LogFileNames.SegmentSuffixes.Where(kind => kind != LogFileNames.LogSuffix), LogFileNames.ProducerSnapshotSuffix];

    private sealed class CopiedSegment
    {
        public int Bytes { get; set; }

        public bool IsComplete { get; set; }
    }
}
