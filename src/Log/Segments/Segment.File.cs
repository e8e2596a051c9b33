using Compat.Log.Configuration;
using Compat.Log.Storage;

namespace Compat.Log.Segments;

/// <summary>The segment's file: opened on use, closed when too many are open, and finally cut to the size of its records.</summary>
internal sealed partial class Segment
{
    private SharedFile? _file;
    private LinkedListNode<Segment>? _open;
    private bool _isUsed;
    private volatile bool _isClosed;
    private bool _wasOpened;

    /// <summary>Whether more room may be reserved on the device than the records take.</summary>
    public bool HasReserve { get; set; }

    /// <summary>Puts the file in place even though nothing was written, so that a start knows where the log goes on.</summary>
    public void CreateFile(LogConfig config) => Acquire(config.Preallocate ? config.SegmentBytes : 0).Release();

    /// <summary>
    /// Creates the empty files of a new log and keeps none open, because Kafka's tools expect a segment in every partition. A file that is to be
    /// preallocated is left to the first append: room is reserved only when a file is created.
    /// </summary>
    public void CreateEmptyFiles(LogConfig config)
    {
        if (!config.Preallocate)
        {
            _files.OpenOrCreate(LogFileNames.LogSuffix).Dispose();
            CreateIndexFiles();
        }
    }

    /// <summary>The open file with one more user, which has to release it.</summary>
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

    /// <summary>Gives back what was reserved for records that will not come.</summary>
    public void ReleaseReserve()
    {
        if (!HasReserve)
        {
            return;
        }

        SharedFile file = Acquire();
        try
        {
            // Also when that is its length already: a file system then lets go of what lies behind it.
            file.File.Truncate(_size);
            HasReserve = false;
        }
        finally
        {
            file.Release();
        }
    }

    /// <summary>Closes the file once its last reader has finished. Nothing is written.</summary>
    public void CloseFile()
    {
        lock (_files.Lock)
        {
            if (_isClosed)
            {
                return;
            }

            _isClosed = true;
            SharedFile? file = Interlocked.Exchange(ref _file, null);
            _context.OpenSegments.Remove(_open);
            KeepForAnswers(file);
        }
    }

    /// <summary>Has the next use open the file where the log is now, whose bytes are the same.</summary>
    public void ReopenFile()
    {
        lock (_files.Lock)
        {
            SharedFile? former = _file;
            Volatile.Write(ref _file, null);
            former?.Release();
            _context.OpenSegments.Remove(_open);
            HasReserve = false;
        }
    }

    /// <summary>Closes the file until its next use; false when it is in use.</summary>
    public bool TryCloseIdleFile()
    {
        lock (_files.Lock)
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

            _open = _context.OpenSegments.Add(this);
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

    private SharedFile AcquireOpened(long preallocationBytes)
    {
        while (true)
        {
            try
            {
                SharedFile file = AcquireUnderLock(preallocationBytes);
                _context.OpenSegments.CloseIdle();
                return file;
            }
            catch (TooManyOpenFilesException) when (_context.OpenSegments.TryCloseOne())
            {
                // Others have more files open than they were expected to; another segment's makes room.
            }
        }
    }

    private SharedFile AcquireUnderLock(long preallocationBytes)
    {
        lock (_files.Lock)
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
            _open = _context.OpenSegments.Add(this);
            return file;
        }
    }

    // A read must not create a file that was just deleted, nor an append one that was deleted while it was closed: both have to fail.
    private SharedFile Open(long preallocationBytes)
    {
        if (_size > 0 || _wasOpened)
        {
            return new(_files.Open(LogFileNames.LogSuffix));
        }

        CreateIndexFiles();
        SharedFile file = new(_files.OpenOrCreate(LogFileNames.LogSuffix, preallocationBytes));
        HasReserve |= preallocationBytes > 0;
        _wasOpened = true;
        return file;
    }
}
