using Compat.Log.Configuration;
using Compat.Log.Storage;

namespace Compat.Log.Segments;

/// <summary>
/// The <c>.log</c> file of a segment, as bytes. It is opened on use and closed when too many files are open. The log's lock covers every
/// change; reading needs no lock.
/// </summary>
/// <remarks>
/// A response that waits for its client holds no file open: it may have more partitions than the process may have files, and there may be
/// many slow clients. It counts as an answer here instead, and can still read after the segment has left the log.
/// </remarks>
internal sealed class RecordFile(LogContext context, SegmentFiles files, int size)
{
    /// <summary>How many bytes are worth a request to the device.</summary>
    private const int StartedTogether = 4 << 20;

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
    private int _cuts;
    private long _lowestCut = long.MaxValue;

    // The file of a segment that is closed, for the answers that began before.
    private SharedFile? _kept;

    /// <summary>The bytes of whole batches. Readers see an append once this is set.</summary>
    public int Size
    {
        get => Volatile.Read(ref _size);
        set => Volatile.Write(ref _size, value);
    }

    /// <summary>Whether more room may be reserved on the device than the records take.</summary>
    public bool HasReserve { get; set; }

    /// <summary>How often the file was cut off.</summary>
    public int Cuts => Volatile.Read(ref _cuts);

    /// <summary>Whether the file may have been cut off before a position since <see cref="Cuts"/> was <paramref name="cuts"/>.</summary>
    public bool IsCutBelow(long position, int cuts) => Cuts != cuts && Volatile.Read(ref _lowestCut) < position;

    /// <summary>Puts the file in place even though nothing was written, so that a start knows where the log goes on.</summary>
    public void Create(LogConfig config) => AcquireToWrite(config).Dispose();

    /// <summary>
    /// Creates the empty files of a new log and keeps none open, because Kafka's tools expect a segment in every partition. A file that is to be
    /// preallocated is left to the first append: room is reserved only when a file is created.
    /// </summary>
    public void CreateEmpty(LogConfig config)
    {
        if (!config.Preallocate)
        {
            files.OpenOrCreate(LogFileNames.LogSuffix).Dispose();
            files.CreateIndexFiles();
        }
    }

    /// <summary>The open file with one more user, which has to dispose it.</summary>
    /// <param name="preallocationBytes">Bytes to reserve if the file is created by this.</param>
    /// <exception cref="ObjectDisposedException">The segment was closed.</exception>
    public SharedFile Acquire(long preallocationBytes = 0)
    {
        SharedFile? file = Volatile.Read(ref _file);
        if (file is null || !file.TryAcquire())
        {
            file = AcquireOpened(preallocationBytes);
        }

        // Nearly always set already, and then the line stays with all processors that read it.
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
            file.File.Write(batches, position);
            ThrowIfDeleted(file);
        }
        catch (StorageFullException)
        {
            // A partial write takes disk space and would be a torn end after a crash.
            file.File.Truncate(position);
            throw;
        }
    }

    /// <summary>Makes the records durable.</summary>
    public void Flush()
    {
        using SharedFile file = Acquire();
        file.File.Flush();
    }

    /// <summary>Starts the writeback of the records that were appended since the last call, once there are enough of them.</summary>
    public void StartFlush()
    {
        int end = Size;
        // Less than before: the file was truncated.
        int from = end < _flushStartedUpTo ? 0 : _flushStartedUpTo;
        if (end - from >= StartedTogether)
        {
            using SharedFile file = Acquire();
            file.File.StartFlush(from, end - from);
            _flushStartedUpTo = end;
        }
    }

    /// <summary>Truncates the file. Answers that include the removed bytes fail.</summary>
    public void CutAt(int position)
    {
        Size = position;
        using SharedFile file = Acquire();

        // The cut is counted first: a later read may return other bytes.
        Volatile.Write(ref _lowestCut, Math.Min(position, _lowestCut));
        Interlocked.Increment(ref _cuts);
        file.File.Truncate(position);
    }

    /// <summary>Copies the file from a position on to another one, and returns when the copy is on the device.</summary>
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

    /// <summary>Gives back what was reserved for records that will not come.</summary>
    public void ReleaseReserve()
    {
        if (!HasReserve)
        {
            return;
        }

        using SharedFile file = Acquire();
        // Also when that is its length already: a file system then lets go of what lies behind it.
        file.File.Truncate(_size);
        HasReserve = false;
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
            SharedFile? file = Interlocked.Exchange(ref _file, null);
            context.OpenSegments.Remove(_open);
            KeepForAnswers(file);
        }
    }

    /// <summary>Has the next use open the file where the log is now, whose bytes are the same.</summary>
    public void Reopen()
    {
        lock (files.Lock)
        {
            SharedFile? former = _file;
            Volatile.Write(ref _file, null);
            former?.Dispose();
            context.OpenSegments.Remove(_open);
            HasReserve = false;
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

    /// <summary>Whether the file was used since this was last asked.</summary>
    public bool TakeUsed()
    {
        bool isUsed = _isUsed;
        _isUsed = false;
        return isUsed;
    }

    /// <summary>Has records stay readable until <see cref="RemoveAnswer"/>.</summary>
    /// <exception cref="ObjectDisposedException">The segment was closed.</exception>
    public void AddAnswer()
    {
        // In this order: closing the segment sees the answer, or the answer sees that the segment is closed.
        Interlocked.Increment(ref _answers);
        if (_isClosed)
        {
            RemoveAnswer();
            throw new ObjectDisposedException(nameof(RecordFile));
        }
    }

    /// <summary>An answer was sent or dropped.</summary>
    public void RemoveAnswer()
    {
        if (Interlocked.Decrement(ref _answers) == 0 && _isClosed)
        {
            lock (files.Lock)
            {
                ReleaseKeptFile();
            }
        }
    }

    /// <summary>Reads for an answer, also when the segment has left the log meanwhile.</summary>
    /// <returns>The bytes read; fewer than asked for at the end of the file.</returns>
    /// <exception cref="IOException">The device fails, or the records are gone.</exception>
    public int ReadForAnswer(Span<byte> destination, long position)
    {
        using SharedFile file = AcquireForAnswer();
        return file.File.Read(destination, position);
    }

    private SharedFile AcquireToWrite(LogConfig config) => Acquire(config.Preallocate ? config.SegmentBytes : 0);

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
                // Others have more files open than they were expected to; another segment's makes room.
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

    // A read must not create a file that was just deleted, nor an append one that was deleted while it was closed: both have to fail.
    private SharedFile Open(long preallocationBytes)
    {
        if (_size > 0 || _wasOpened)
        {
            return new(files.Open(LogFileNames.LogSuffix));
        }

        files.CreateIndexFiles();
        SharedFile file = new(files.OpenOrCreate(LogFileNames.LogSuffix, preallocationBytes));
        HasReserve |= preallocationBytes > 0;
        _wasOpened = true;
        return file;
    }

    private SharedFile AcquireForAnswer()
    {
        try
        {
            return Acquire();
        }
        catch (ObjectDisposedException)
        {
            lock (files.Lock)
            {
                return _kept?.TryAcquire() == true ? _kept : throw new IOException($"{files} was deleted while a part of it was being sent.");
            }
        }
    }

    // The segment is closed, and its files may be deleted next. Beyond the limit answers end with their connections, and clients ask again.
    private void KeepForAnswers(SharedFile? file)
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
                context.OpenSegments.LetGo();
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
            context.OpenSegments.LetGo();
        }
    }
}
