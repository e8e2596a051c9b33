using System.Collections.Concurrent;
using Compat.Platform.Files;

namespace Compat.Log.Tests.Faults;

/// <summary>What a storage is asked to do, by the names that <see cref="FaultyStorage"/> decides on.</summary>
internal enum StorageOperation
{
    Open,
    Read,
    Write,
    Truncate,
    Flush,
    FlushDirectory,
    CreateDirectory,
    List,
    Rename,
    Delete,
}

/// <summary>
/// The process was killed while it asked for something. To the code that still runs in the test it is a device that
/// fails, for ever.
/// </summary>
internal sealed class ProcessKilledException() : IOException("The process was killed here.");

/// <summary>
/// A storage that fails where a test or a seed says so: reads, writes and flushes with an error, writes torn at any
/// byte, a device without room, a device that is slow, and the end of the process at any change of a file or name.
/// A flush that throws, or at which the process is killed, has failed on a <see cref="SimulatedDisk"/> too.
/// </summary>
internal sealed class FaultyStorage(IStorage inner) : IStorage
{
    // EACCES.
    private const int AccessDenied = 13;

    private readonly Lock _lock = new();

    // The current path of each open file of a Windows folder.
    private readonly ConcurrentDictionary<FaultyFile, string> _open = new();
    private long _changes;
    private long _fullFlushes;
    private volatile bool _isKilled;

    /// <summary>Decides on an operation on a path: an exception fails it.</summary>
    public Func<StorageOperation, string, Exception?> Fault { get; set; } = (_, _) => null;

    /// <summary>Called before an operation; one that blocks makes the device slow.</summary>
    public Action<StorageOperation, string> Before { get; set; } = (_, _) => { };

    /// <summary>The paths whose flushes return without having flushed: a device that lies.</summary>
    public Func<string, bool> LiesAbout { get; set; } = _ => false;

    /// <summary>Changes what is written to a path on its way to the device; null for nothing.</summary>
    public Action<string, byte[]>? Distort { get; set; }

    /// <summary>Whether files keep their length when they are cut.</summary>
    public bool LiesAboutCutting { get; set; }

    /// <summary>Whether files report that their file system cannot flush them.</summary>
    public bool IsFlushUnsupported { get; set; }

    /// <summary>Whether a directory with an open file cannot be renamed, as in a folder of Windows that Linux has mounted.</summary>
    public bool IsWindowsFolder { get; init; }

    /// <summary>The parts of files with which the device was told to begin.</summary>
    public List<(long Position, long Length)> StartedFlushes { get; } = [];

    /// <summary>How many bytes of a failing write reach the file nevertheless.</summary>
    public int TornBytes { get; set; }

    /// <summary>The length to report for every file, for sizes that a test cannot write.</summary>
    public long? ReportedLength { get; set; }

    /// <summary>How many changes of files and names there were.</summary>
    public long Changes => Interlocked.Read(ref _changes);

    /// <summary>The number of the change at which the process is killed; a write is torn there after <see cref="TornBytes"/>.</summary>
    public long KilledAtChange { get; set; } = long.MaxValue;

    /// <summary>How many flushes have emptied the device's cache, which the writebacks of a batch do not.</summary>
    public long FullFlushes => Interlocked.Read(ref _fullFlushes);

    /// <summary>Fails each read, write and flush with an input/output error by chance, the same for the same seed.</summary>
    public void FailFromSeed(int seed, double readRate, double writeRate, double flushRate)
    {
        Random random = new(seed);
        Fault = (operation, path) =>
        {
            double rate = operation switch
            {
                StorageOperation.Read => readRate,
                StorageOperation.Write => writeRate,
                StorageOperation.Flush or StorageOperation.FlushDirectory => flushRate,
                _ => 0,
            };
            lock (_lock)
            {
                if (random.NextDouble() >= rate)
                {
                    return null;
                }

                TornBytes = random.Next(100);
                return new IOException($"Input/output error at {operation} of {path}");
            }
        };
    }

    /// <summary>Whether the process was killed.</summary>
    public bool IsKilled => _isKilled;

    /// <summary>Kills the process now.</summary>
    public void Kill() => _isKilled = true;

    /// <summary>Every operation succeeds from now on.</summary>
    public void Heal() => Fault = (_, _) => null;

    /// <summary>A path as <see cref="Fault"/> and <see cref="Before"/> receive it on every system: with slashes and without a drive.</summary>
    public static string AsUnix(string path) => OperatingSystem.IsWindows() ? path[(path.IndexOf(':') + 1)..].Replace('\\', '/') : path;

    public bool IsProcessMemory => inner.IsProcessMemory;

    public IStorageFile Open(string path, StorageOpenMode mode, long preallocationBytes = 0)
    {
        Check(StorageOperation.Open, path);
        if (mode == StorageOpenMode.Truncate || !inner.FileExists(path))
        {
            Count();
        }

        var file = new FaultyFile(this, inner.Open(path, mode, preallocationBytes), AsUnix(path));
        if (IsWindowsFolder)
        {
            _open[file] = AsUnix(path);
        }

        return file;
    }

    public bool FileExists(string path) => inner.FileExists(path);

    public bool DirectoryExists(string path) => inner.DirectoryExists(path);

    public void CreateDirectory(string path)
    {
        CheckChange(StorageOperation.CreateDirectory, path);
        inner.CreateDirectory(path);
    }

    public IReadOnlyList<StorageEntry> List(string directory)
    {
        Check(StorageOperation.List, directory);
        return inner.List(directory);
    }

    public long CurrentLength(string path, long listedLength) => ReportedLength ?? inner.CurrentLength(path, listedLength);

    public void Rename(string from, string to)
    {
        CheckChange(StorageOperation.Rename, from);
        if (_open.Values.Any(path => path.StartsWith($"{AsUnix(from)}/", StringComparison.Ordinal)))
        {
            throw new IOException($"Access to the path '{from}' is denied.", AccessDenied);
        }

        inner.Rename(from, to);
        foreach (FaultyFile file in _open.Keys)
        {
            _open.TryUpdate(file, AsUnix(to), AsUnix(from));
        }
    }

    public bool DeleteFile(string path)
    {
        if (!inner.FileExists(path))
        {
            return false;
        }

        CheckChange(StorageOperation.Delete, path);
        return inner.DeleteFile(path);
    }

    public void DeleteDirectory(string path)
    {
        CheckChange(StorageOperation.Delete, path);
        inner.DeleteDirectory(path);
    }

    public void FlushDirectory(string path) => FlushFully(StorageOperation.FlushDirectory, path, () => inner.FlushDirectory(path));

    public void WriteBackDirectory(string path) => Flush(StorageOperation.FlushDirectory, path, () => inner.WriteBackDirectory(path));

    public void FlushDevice(string directory) => FlushFully(StorageOperation.FlushDirectory, directory, () => inner.FlushDevice(directory));

    public long LastModifiedMs(string path) => inner.LastModifiedMs(path);

    public IDisposable? TryLock(string path) => inner.TryLock(path);

    public bool SharesDeviceFlush(string directory) => inner.SharesDeviceFlush(directory);

    public bool IsVolatile(string directory) => inner.IsVolatile(directory);

    public bool OverwritesFaster(string directory) => inner.OverwritesFaster(directory);

    public StorageVolume Volume(string directory) => inner.Volume(directory);

    private void FlushFully(StorageOperation operation, string path, Action flush)
    {
        Interlocked.Increment(ref _fullFlushes);
        Flush(operation, path, flush);
    }

    private void Flush(StorageOperation operation, string path, Action flush)
    {
        CheckChange(operation, path);
        if (!LiesAbout(path))
        {
            flush();
        }
    }

    private void CheckChange(StorageOperation operation, string path)
    {
        Check(operation, path);
        Count();
    }

    private void Check(StorageOperation operation, string path)
    {
        ThrowIfKilled();
        Before(operation, AsUnix(path));
        if (Fault(operation, AsUnix(path)) is { } exception)
        {
            throw exception;
        }
    }

    private void Count()
    {
        if (IsKilledNow())
        {
            throw new ProcessKilledException();
        }
    }

    private bool IsKilledNow()
    {
        ThrowIfKilled();
        _isKilled |= Interlocked.Increment(ref _changes) >= KilledAtChange;
        return _isKilled;
    }

    private void ThrowIfKilled()
    {
        if (_isKilled)
        {
            throw new ProcessKilledException();
        }
    }

    private sealed class FaultyFile(FaultyStorage storage, IStorageFile file, string path) : IStorageFile
    {
        public bool IsFlushUnsupported => storage.IsFlushUnsupported;

        public long Length => file.Length;

        public int Read(Span<byte> destination, long position)
        {
            storage.Check(StorageOperation.Read, path);
            return file.Read(destination, position);
        }

        public void Write(ReadOnlySpan<byte> source, long position)
        {
            storage.ThrowIfKilled();
            storage.Before(StorageOperation.Write, path);
            if (storage.Fault(StorageOperation.Write, path) is { } exception)
            {
                file.Write(source[..Math.Min(source.Length, storage.TornBytes)], position);
                throw exception;
            }

            if (storage.IsKilledNow())
            {
                file.Write(source[..Math.Min(source.Length, storage.TornBytes)], position);
                throw new ProcessKilledException();
            }

            if (storage.Distort is { } distort)
            {
                byte[] distorted = source.ToArray();
                distort(path, distorted);
                source = distorted;
            }

            file.Write(source, position);
        }

        public void Truncate(long length)
        {
            storage.CheckChange(StorageOperation.Truncate, path);
            if (!storage.LiesAboutCutting)
            {
                file.Truncate(length);
            }
        }

        public void StartFlush(long position, long length)
        {
            storage.StartedFlushes.Add((position, length));
            file.StartFlush(position, length);
        }

        public void Flush() => FlushOrFail(() => storage.FlushFully(StorageOperation.Flush, path, file.Flush));

        public void WriteBack() => FlushOrFail(() => storage.Flush(StorageOperation.Flush, path, file.WriteBack));

        public void Dispose()
        {
            storage._open.TryRemove(this, out _);
            file.Dispose();
        }

        private void FlushOrFail(Action flush)
        {
            storage.ThrowIfKilled();
            try
            {
                flush();
            }
            catch (IOException exception) when (exception is not StorageFullException)
            {
                SimulatedDisk.FailFlush(file);
                throw;
            }
        }
    }
}
