using Compat.Log.Configuration;
using Compat.Platform.Files;
using Compat.Platform.Network;

namespace Compat.Log.Segments;

/// <summary>
/// The <c>.log</c> file of a segment, as bytes. It is opened on use and closed when too many files are open. The log's lock covers every
/// change; reading needs no lock.
/// </summary>
/// <remarks>
/// A response that waits for its client holds no file open, because the partitions of slow clients' responses can exceed the
/// limit of open files. The response is counted here instead, and can still read after the segment has left the log.
/// </remarks>
internal sealed partial class RecordFile(LogContext context, SegmentFiles files, int size)
{
    /// <summary>The minimum number of bytes for which a writeback is started.</summary>
    private const int MinWritebackBytes = 4 << 20;

    private static readonly TimeSpan NameCheckInterval = TimeSpan.FromMilliseconds(10);

    private int _size = size;
    private int _flushStartedUpTo;
    private long _lastNameCheck;
    private SharedFile? _file;
    private LinkedListNode<RecordFile>? _open;
    private bool _isUsed;
    private volatile bool _isClosed;
    private bool _wasOpened;
    private int _answers;
    private ZerosAhead? _zeros;
    private int _trims;
    private int _flushedTrims;

    // The file of a closed segment, kept open for the responses that started earlier.
    private SharedFile? _kept;

    /// <summary>The bytes of whole batches. Readers see an append once this is set.</summary>
    public int Size
    {
        get => Volatile.Read(ref _size);
        set => Volatile.Write(ref _size, value);
    }

    /// <summary>Whether the file may have preallocated space beyond its records.</summary>
    public bool IsPreallocated { get; set; }

    /// <summary>Whether the device may have zeros after the records, although the file no longer shows them.</summary>
    public bool HasUnflushedTrim => Volatile.Read(ref _trims) != Volatile.Read(ref _flushedTrims);

    /// <summary>Creates the file before any write, so that the next start finds the log's next offset in its name.</summary>
    public void Create(LogConfig config) => AcquireToWrite(config).Dispose();

    /// <summary>
    /// Creates the empty files of a new log and keeps none open, because Kafka's tools expect a segment in every partition. A
    /// preallocated file is left to the first append, because space is reserved only when a file is created.
    /// </summary>
    public void CreateEmpty(LogConfig config)
    {
        if (!config.Preallocate)
        {
            files.OpenOrCreate(LogFileNames.LogSuffix).Dispose();
            files.CreateIndexFiles();
        }
    }

    /// <summary>Returns the open file with a new reference, which the caller must dispose.</summary>
    /// <param name="preallocationBytes">Bytes to reserve if this call creates the file.</param>
    /// <exception cref="ObjectDisposedException">The segment was closed.</exception>
    public SharedFile Acquire(long preallocationBytes = 0)
    {
        SharedFile? file = Volatile.Read(ref _file);
        if (file is null || !file.TryAcquire())
        {
            file = AcquireOpened(preallocationBytes);
        }

        // The flag is nearly always set, and skipping the write keeps its cache line shared among the reading CPUs.
        if (!_isUsed)
        {
            _isUsed = true;
        }

        return file;
    }

    /// <summary>Writes batches at the end of the records. <see cref="Size"/> stays as it is.</summary>
    public void Write(ReadOnlySpan<byte> batches, int position, LogConfig config)
    {
        using SharedFile file = AcquireToWrite(config);
        try
        {
            WriteAt(file.File, batches, position, config);
            ThrowIfDeleted(file);
        }
        catch (StorageFullException)
        {
            _zeros?.Forget();

            // A partial write takes disk space and would be a torn end after a crash.
            bool isPartial = file.File.Length > position;
            file.File.Truncate(position);
            if (isPartial)
            {
                // No later flush may cover this file, and recovery does not look for a torn end in a flushed segment.
                file.File.Flush();
            }

            throw;
        }
    }

    /// <summary>Makes the records durable, at once or with a batch.</summary>
    public void Flush(FlushBatch? batch = null)
    {
        using SharedFile file = Acquire();
        if (batch is null)
        {
            int trims = Volatile.Read(ref _trims);
            int size = Size;
            file.File.Flush();
            Volatile.Write(ref _flushedTrims, trims);
            _zeros?.OnFlushed(size);
        }
        else
        {
            batch.Add(file.File);
        }

        if (file.File.IsFlushUnsupported)
        {
            context.WarnOfUnsupportedFlush(files.PathOf(LogFileNames.LogSuffix));
        }
    }

    /// <summary>Starts the writeback of the records that were appended since the last call, once there are enough of them.</summary>
    public void StartFlush()
    {
        int end = Size;
        // Less than before: the file was truncated.
        int from = end < _flushStartedUpTo ? 0 : _flushStartedUpTo;
        if (end - from >= MinWritebackBytes)
        {
            using SharedFile file = Acquire();
            file.File.StartFlush(from, end - from);
            _flushStartedUpTo = end;
        }
    }

    /// <summary>Copies the file from a position onward to another file, and flushes the copy.</summary>
    public void CopyTo(string path, int position)
    {
        using SharedFile file = Acquire();
        byte[] buffer = new byte[BatchReader.ChunkBytes];
        using IStorageFile copy = context.Storage.Open(path, StorageOpenMode.Truncate);
        for (int at = position; at < _size;)
        {
            int read = file.File.Read(buffer.AsSpan(0, Math.Min(buffer.Length, _size - at)), at);
            copy.Write(buffer.AsSpan(0, read), at - position);
            at += read == 0 ? _size : read;
        }

        copy.Flush();
    }

    /// <inheritdoc cref="SegmentFiles.ReportUnreadable"/>
    public void ReportUnreadable() => files.ReportUnreadable();

    /// <summary>Sets <see cref="HasUnflushedTrim"/>.</summary>
    public void NoteUnflushedTrim() => Interlocked.Increment(ref _trims);

    /// <summary>Durably removes the zeros. Apache Kafka fails at them after a clean stop, and deletes all later segments after a crash.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void RemoveZeros()
    {
        TrimZeros();
        if (HasUnflushedTrim)
        {
            Flush();
        }
    }

    /// <summary>Removes the zeros without a flush.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void TrimZeros() => _zeros?.Trim();

    /// <summary>Flushes the file after it was closed.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void FlushClosed() => context.Storage.FlushFile(files.PathOf(LogFileNames.LogSuffix));

    /// <summary>Releases the preallocated space after the last record.</summary>
    public void ReleasePreallocation()
    {
        if (!IsPreallocated)
        {
            return;
        }

        using SharedFile file = Acquire();
        // Truncating to the current length also frees the preallocated blocks after it.
        file.File.Truncate(_size);
        IsPreallocated = false;
    }

    /// <summary>Closes the file once its last reader has finished. Nothing is written.</summary>
    public void Close()
    {
        lock (files.Lock)
        {
            if (_isClosed)
            {
                return;
            }

            _isClosed = true;
            _zeros?.Forget();
            SharedFile? file = Interlocked.Exchange(ref _file, null);
            context.OpenSegments.Remove(_open);
            KeepForResponses(file);
        }
    }

    /// <summary>Makes the next use open the file again, because a copy has taken its place.</summary>
    public void Reopen()
    {
        lock (files.Lock)
        {
            _zeros?.Forget();
            SharedFile? former = _file;
            Volatile.Write(ref _file, null);
            former?.Dispose();
            context.OpenSegments.Remove(_open);
            IsPreallocated = false;
        }
    }

    /// <summary>Closes the file until its next use; false when it is in use.</summary>
    public bool TryCloseIdle()
    {
        lock (files.Lock)
        {
            if (_file is not { } file)
            {
                return true;
            }

            if (file.TryCloseUnused())
            {
                Volatile.Write(ref _file, null);
                return true;
            }

            _open = context.OpenSegments.Add(this);
            return false;
        }
    }

    /// <summary>Whether the file was used since the last call.</summary>
    public bool TakeUsed()
    {
        bool isUsed = _isUsed;
        _isUsed = false;
        return isUsed;
    }

    /// <summary>Keeps the records readable until <see cref="RemoveResponse"/>.</summary>
    /// <exception cref="ObjectDisposedException">The segment was closed.</exception>
    public void AddResponse()
    {
        // Increment first: either Close sees the response, or the response sees that the segment is closed.
        Interlocked.Increment(ref _answers);
        if (_isClosed)
        {
            RemoveResponse();
            throw new ObjectDisposedException(nameof(RecordFile));
        }
    }

    /// <summary>Called when a response was sent or dropped.</summary>
    public void RemoveResponse()
    {
        if (Interlocked.Decrement(ref _answers) == 0 && _isClosed)
        {
            lock (files.Lock)
            {
                ReleaseKeptFile();
            }
        }
    }

    /// <summary>Reads for a response, even if the segment has left the log meanwhile.</summary>
    /// <returns>The bytes read; fewer than asked for at the end of the file.</returns>
    /// <exception cref="IOException">The device fails, or the records are gone.</exception>
    public int ReadForResponse(Span<byte> destination, long position)
    {
        using SharedFile file = AcquireForResponse();
        return file.File.Read(destination, position);
    }

    /// <summary>Like <see cref="ReadForResponse"/>, but sends the bytes; see <see cref="IFileRecords.TrySend"/>.</summary>
    public int TrySendForResponse(IFileSender sender, long position, int count)
    {
        using SharedFile file = AcquireForResponse();
        return file.File.Handle is { } handle ? sender.TrySend(handle, position, count) : IByteChannel.Failed;
    }

    /// <summary>Like <see cref="Acquire"/>, even if the segment has left the log since <see cref="AddResponse"/>.</summary>
    public SharedFile AcquireForResponse()
    {
        try
        {
            return Acquire();
        }
        catch (ObjectDisposedException)
        {
            lock (files.Lock)
            {
                return _kept?.TryAcquire() == true ? _kept : throw new RecordsGoneException($"{files} was deleted while a part of it was being sent");
            }
        }
    }

    private void WriteAt(IStorageFile file, ReadOnlySpan<byte> batches, int position, LogConfig config)
    {
        if (_zeros is null && config.FlushMessages != long.MaxValue && !config.Preallocate)
        {
            _zeros = new ZerosAhead(this, context, Path.GetDirectoryName(Path.GetDirectoryName(files.PathOf(LogFileNames.LogSuffix)))!);
        }

        if (_zeros is null)
        {
            file.Write(batches, position);
            return;
        }

        _zeros.Write(file, batches, position, config.RollBytes);
    }

    private SharedFile AcquireToWrite(LogConfig config) => Acquire(config.Preallocate ? config.RollBytes : 0);

    // Records in a deleted file must not be acknowledged. The check takes a system call, so a busy log makes it only at intervals.
    private void ThrowIfDeleted(SharedFile file)
    {
        if (context.Time.GetElapsedTime(_lastNameCheck) < NameCheckInterval)
        {
            return;
        }

        _lastNameCheck = context.Time.GetTimestamp();
        if (file.File.IsDeleted)
        {
            throw new IOException($"{files} was deleted while the broker was using it.");
        }
    }

    private SharedFile AcquireOpened(long preallocationBytes)
    {
        while (true)
        {
            try
            {
                SharedFile file = AcquireUnderLock(preallocationBytes);
                context.OpenSegments.CloseIdle();
                return file;
            }
            catch (TooManyOpenFilesException) when (context.OpenSegments.TryCloseOne())
            {
                // The process has more files open than expected. Closing another segment's file freed a handle.
            }
        }
    }

    private SharedFile AcquireUnderLock(long preallocationBytes)
    {
        lock (files.Lock)
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            SharedFile? file = _file;
            if (file is not null && file.TryAcquire())
            {
                return file;
            }

            file = Open(preallocationBytes);
            file.TryAcquire();
            Volatile.Write(ref _file, file);
            _open = context.OpenSegments.Add(this);
            return file;
        }
    }

    // Neither a read nor an append may recreate a file that was deleted. Both must fail.
    private SharedFile Open(long preallocationBytes)
    {
        if (_size > 0 || _wasOpened)
        {
            return new(files.Open(LogFileNames.LogSuffix));
        }

        // The records' file comes first. After a crash, an offset index without it would look like a lost segment.
        IStorageFile file = files.OpenOrCreate(LogFileNames.LogSuffix, preallocationBytes);
        IsPreallocated |= preallocationBytes > 0;
        try
        {
            files.CreateIndexFiles();
        }
        catch
        {
            file.Dispose();
            throw;
        }

        _wasOpened = true;
        return new SharedFile(file);
    }

    // The segment is closed, and its files may be deleted next. Above the limit of kept files, responses fail with their connections, and clients retry.
    private void KeepForResponses(SharedFile? file)
    {
        if (Volatile.Read(ref _answers) > 0 && context.OpenSegments.TryKeep())
        {
            try
            {
                _kept = file ?? new(files.Open(LogFileNames.LogSuffix));
                return;
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                context.OpenSegments.ReleaseKept();
            }
        }

        file?.Dispose();
    }

    private void ReleaseKeptFile()
    {
        if (_answers == 0 && _kept is { } kept)
        {
            _kept = null;
            kept.Dispose();
            context.OpenSegments.ReleaseKept();
        }
    }
}
