namespace Compat.Platform.Files;

/// <summary>The bytes of one file of a <see cref="MemoryStorage"/>.</summary>
internal sealed class MemoryFile(TimeProvider time, MemorySpace space)
{
    private readonly Lock _lock = new();
    private PagedBytes _bytes = new();
    private MemorySpace? _space = space;
    private long _length;
    private long _lastModifiedMs = time.GetUtcNow().ToUnixTimeMilliseconds();

    public long Length
    {
        get
        {
            lock (_lock)
            {
                return _length;
            }
        }
    }

    public long LastModifiedMs
    {
        get
        {
            lock (_lock)
            {
                return _lastModifiedMs;
            }
        }
    }

    /// <summary>Whether it was deleted, so that only open handles still reach it.</summary>
    public bool IsDeleted { get; private set; }

    public void Delete()
    {
        IsDeleted = true;
        ReleaseSpace();
    }

    /// <summary>Stops counting the file, because it has lost its name.</summary>
    public void ReleaseSpace()
    {
        lock (_lock)
        {
            _space?.Add(-_length);
            _space?.Limit?.Release(_length);
            _space = null;
        }
    }

    public MemoryFile CopyTo(MemorySpace target)
    {
        lock (_lock)
        {
            target.Add(_length);
            return new MemoryFile(time, target)
            {
                _bytes = _bytes.Copy(),
                _length = _length,
                _lastModifiedMs = _lastModifiedMs,
            };
        }
    }

    public int Read(Span<byte> destination, long position)
    {
        lock (_lock)
        {
            int count = (int)Math.Clamp(_length - position, 0, destination.Length);
            _bytes.Read(destination[..count], position);
            return count;
        }
    }

    public void Write(string path, ReadOnlySpan<byte> source, long position)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(position);
        lock (_lock)
        {
            long growth = Math.Max(0, position + source.Length - _length);
            _space?.Take(path, growth);
            try
            {
                _bytes.Write(source, position);
            }
            catch (OutOfMemoryException exception)
            {
                _bytes.DiscardFrom(_length);
                _space?.Add(-growth);
                throw _space?.Limit?.ReportOutOfMemory() ?? new StorageFullException($"The process has no memory left for {path}.", exception);
            }

            _length += growth;
            _lastModifiedMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        }
    }

    public void Truncate(string path, long length)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        lock (_lock)
        {
            if (length < _length)
            {
                _bytes.DiscardFrom(length);
                _space?.Add(length - _length);
            }
            else
            {
                _space?.Take(path, length - _length);
            }

            _length = length;
            _lastModifiedMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        }
    }
}

/// <summary>An open handle on a <see cref="MemoryFile"/>: it keeps reading a file that was renamed or deleted.</summary>
internal sealed class MemoryFileHandle(MemoryFile file, string path) : IStorageFile
{
    private bool _disposed;

    public long Length => Open.Length;

    public bool IsDeleted => Open.IsDeleted;

    private MemoryFile Open
    {
        get
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            return file;
        }
    }

    public int Read(Span<byte> destination, long position) => Open.Read(destination, position);

    public void Write(ReadOnlySpan<byte> source, long position) => Open.Write(path, source, position);

    public void Truncate(long length) => Open.Truncate(path, length);

    public void Flush() => ObjectDisposedException.ThrowIf(_disposed, this);

    public void Dispose() => _disposed = true;
}
