// The one place of the product that talks to the file system.
#pragma warning disable RS0030

using System.IO.Enumeration;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Compat.Platform.Files;

/// <summary>The operating system's file system.</summary>
public sealed partial class FileSystemStorage : IStorage
{
    // The lengths are wanted for the segments and cost one stat a name.
    private static readonly EnumerationOptions AllEntries = new()
    {
        AttributesToSkip = 0,
        IgnoreInaccessible = false,
        RecurseSubdirectories = false,
    };

    // F_FULLFSYNC. On macOS fsync leaves what it writes in the cache of the device.
    private const int MacFullFlush = 51;

    /// <summary>
    /// Files with handles from this one on are closed again, as if there were none left: the operating system gives the lowest that is free, and
    /// a runtime that finds no handle for itself ends the process.
    /// </summary>
    public int HandleLimit { get; init; } = int.MaxValue;

    /// <inheritdoc/>
    public bool IsProcessMemory => false;

    /// <inheritdoc/>
    public IStorageFile Open(string path, StorageOpenMode mode, long preallocationBytes = 0)
    {
        // Space can be reserved only for a new file.
        long reserve = preallocationBytes > 0 && !File.Exists(path) ? preallocationBytes : 0;
        SafeFileHandle? handle = null;
        try
        {
            handle = OpenHandle(path, reserve > 0 ? FileMode.CreateNew : mode == StorageOpenMode.Existing ? FileMode.Open : FileMode.OpenOrCreate, reserve);
            if (handle.DangerousGetHandle() >= HandleLimit)
            {
                throw new TooManyOpenFilesException(path);
            }

            // ext4 starts a disk write when a truncated file is closed, even if the file was empty.
            if (mode == StorageOpenMode.Truncate && RandomAccess.GetLength(handle) > 0)
            {
                RandomAccess.SetLength(handle, 0);
            }

            var file = new FileSystemFile(handle, path);
            handle = null;
            return file;
        }
        catch (IOException exception) when (reserve > 0 && exception is not TooManyOpenFilesException)
        {
            // There may still be room for less. The runtime deletes the file, and does not say which error it was.
            return Open(path, mode);
        }
        catch (IOException exception) when (IsFull(exception))
        {
            throw Full(path, exception);
        }
        finally
        {
            handle?.Dispose();
        }
    }

    /// <inheritdoc/>
    public bool FileExists(string path) => File.Exists(path);

    /// <inheritdoc/>
    public bool DirectoryExists(string path) => Directory.Exists(path);

    /// <inheritdoc/>
    public void CreateDirectory(string path)
    {
        try
        {
            Directory.CreateDirectory(path);
        }
        catch (IOException exception) when (IsFull(exception))
        {
            throw Full(path, exception);
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<StorageEntry> List(string directory) => List(directory, "");

    /// <inheritdoc/>
    public IReadOnlyList<StorageEntry> List(string directory, string prefix)
    {
        try
        {
            return [.. new FileSystemEnumerable<StorageEntry>(
                directory,
                static (ref FileSystemEntry entry) =>
                    new StorageEntry(entry.FileName.ToString(), entry.IsDirectory, entry.IsDirectory ? 0 : entry.Length),
                AllEntries)
            {
                ShouldIncludePredicate = (ref FileSystemEntry entry) => entry.FileName.StartsWith(prefix, StringComparison.Ordinal),
            }];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
        catch (IOException exception) when (IsFull(exception))
        {
            throw Full(directory, exception);
        }
    }

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
        if (Directory.Exists(from))
        {
            Directory.Move(from, to);
        }
        else
        {
            File.Move(from, to, overwrite: true);
        }
    }

    /// <inheritdoc/>
    public bool DeleteFile(string path)
    {
        if (!File.Exists(path))
        {
            return false;
        }

        File.Delete(path);
        return true;
    }

    /// <inheritdoc/>
    public void DeleteDirectory(string path)
    {
        try
        {
            Directory.Delete(path, recursive: true);
        }
        catch (DirectoryNotFoundException)
        {
            // Gone already is what was asked for.
        }
        catch (IOException exception) when (IsFull(exception))
        {
            throw Full(path, exception);
        }
    }

    /// <inheritdoc/>
    public void FlushDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            FlushJournal(path);
        }
        else
        {
            Synchronize(path, SynchronizeFully);
        }
    }

    /// <inheritdoc/>
    public void WriteBackDirectory(string path)
    {
        if (new DirectoryInfo(path).LinkTarget is not null)
        {
            // A link may lead to another device than the one that the batch flushes.
            FlushDirectory(path);
            return;
        }

        // On Windows, the batch's one flush of the journal covers all directories.
        if (!OperatingSystem.IsWindows())
        {
            Synchronize(path, SynchronizeFile);
        }
    }

    /// <inheritdoc/>
    public bool SharesDeviceFlush(string directory) => OperatingSystem.IsMacOS() && new DirectoryInfo(directory).LinkTarget is null;

    /// <inheritdoc/>
    public bool IsVolatile(string directory) => FileStatus.DeviceOf(directory) is { } device && MountTable.IsVolatile(MountTable.Read(), device);

    /// <inheritdoc/>
    public long LastModifiedMs(string path)
    {
        FileInfo info = new(path);
        return info.Exists ? new DateTimeOffset(info.LastWriteTimeUtc).ToUnixTimeMilliseconds() : 0;
    }

    /// <inheritdoc/>
    public bool OverwritesFaster(string directory) =>
        Capabilities.HasDataFlush && FileStatus.DeviceOf(directory) is { } device && MountTable.OverwritesFaster(MountTable.Read(), device);

    /// <inheritdoc/>
    public StorageVolume Volume(string directory)
    {
        try
        {
            DriveInfo drive = new(Path.GetFullPath(directory));
            return new StorageVolume(drive.TotalSize, drive.AvailableFreeSpace);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return new StorageVolume(-1, -1);
        }
    }

    /// <inheritdoc/>
    public string? IdentityOf(string path) => FileStatus.IdentityOf(path) ?? (File.Exists(path) ? "" : null);

    /// <inheritdoc/>
    public IDisposable? TryLock(string path) => LockFile.TryTake(path);

    // The runtime adds three system calls for an advisory lock that no reader or writer of a log needs. It repeats a failed call to get its exception.
    private static SafeFileHandle OpenHandle(string path, FileMode mode, long reserve)
    {
        const int ReadWrite = 0x2, Create = 0x40, CloseOnExec = 0x80000;
        const int ReadWriteForAll = 0b110_110_110;
        if (Capabilities.HasDirectOpen && reserve == 0
            && OpenDescriptor(path, ReadWrite | CloseOnExec | (mode == FileMode.Open ? 0 : Create), ReadWriteForAll) is >= 0 and int descriptor)
        {
            return new SafeFileHandle(descriptor, ownsHandle: true);
        }

        // This sharing lets the file be renamed and deleted while it is open.
        return File.OpenHandle(path, mode, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete, FileOptions.None, reserve);
    }

    internal static bool IsFull(IOException exception)
    {
        const int WindowsDiskFull = unchecked((int)0x80070070);
        const int WindowsHandleDiskFull = unchecked((int)0x80070027);
        const int LinuxQuotaExceeded = 122;
        const int MacQuotaExceeded = 69;
        return exception.HResult is WindowsDiskFull or WindowsHandleDiskFull
            || (!OperatingSystem.IsWindows() && exception.HResult == Errno.NoSpace)
            || (OperatingSystem.IsMacOS() ? exception.HResult == MacQuotaExceeded : OperatingSystem.IsLinux() && exception.HResult == LinuxQuotaExceeded)
            || AreTooManyOpen(exception);
    }

    private static bool AreTooManyOpen(IOException exception)
    {
        const int WindowsTooManyOpenFiles = unchecked((int)0x80070004);
        const int TooManyFilesInSystem = 23;
        const int TooManyFilesInProcess = 24;
        return OperatingSystem.IsWindows() ? exception.HResult == WindowsTooManyOpenFiles : exception.HResult is TooManyFilesInSystem or TooManyFilesInProcess;
    }

    internal static StorageFullException Full(string path, IOException exception) => AreTooManyOpen(exception)
        ? new TooManyOpenFilesException(path, exception)
        : new StorageFullException($"No room left for {path}: {exception.Message}", exception);

    /// <summary>Makes a file durable. On Unix, the runtime's own flush hides errors.</summary>
    /// <returns>False if the file system cannot flush files.</returns>
    /// <exception cref="IOException">The flush failed, so the writes since the last flush may be lost.</exception>
    public static bool Flush(SafeFileHandle handle, string path)
    {
        if (!OperatingSystem.IsWindows())
        {
            // A new modification time alone would make a journalling file system commit its journal.
            return Synchronize(handle, path, Capabilities.HasDataFlush ? SynchronizeData : SynchronizeFully);
        }

        RandomAccess.FlushToDisk(handle);
        return true;
    }

    /// <summary>Calls <c>fsync</c>. On macOS, that leaves the data in the device's cache.</summary>
    /// <returns>False if the file system cannot flush files.</returns>
    internal static bool Synchronize(SafeFileHandle handle, string path) => Synchronize(handle, path, SynchronizeFile);

    /// <summary>Makes a flush call, which returns its error number, and repeats it after an interruption.</summary>
    /// <returns>False if the file system lacks the call. Many shared folders cannot flush a directory.</returns>
    /// <exception cref="IOException">The flush failed.</exception>
    internal static bool RunFlush(string path, Func<int> call)
    {
        int error = call();
        while (error == Errno.Interrupted)
        {
            error = call();
        }

        if (error != 0 && !Errno.IsUnsupported(error))
        {
            throw FlushFailure(path, error);
        }

        return error == 0;
    }

    /// <summary>
    /// A flush without space is a failure too, not a <see cref="StorageFullException"/>. The kernel may have dropped the pages, and
    /// a retry would succeed without them.
    /// </summary>
    internal static IOException FlushFailure(string path, int error) => new($"Cannot flush {path}: {Errno.Describe(error)}.");

    /// <summary>Has the device begin with a part of a file. An error is not looked at: the next flush has it too.</summary>
    internal static void StartFlush(SafeFileHandle handle, long position, long length)
    {
        const uint Write = 2;
        if (Capabilities.HasRangeFlush)
        {
            _ = SynchronizeRange(handle, position, length, Write);
        }
    }

    // Windows has no call for a directory. But NTFS writes what happens to names into one journal, in order, and a flushed file has it on the
    // device up to its own creation.
    private static void FlushJournal(string directory)
    {
        // Other storages and other processes may flush the same directory at the same time.
        string path = Path.Combine(directory, $".{Path.GetRandomFileName()}.tmp");
        using SafeFileHandle file = File.OpenHandle(path, FileMode.Create, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete, FileOptions.DeleteOnClose);
        RandomAccess.Write(file, [1], 0);
        RandomAccess.FlushToDisk(file);
    }

    private static int SynchronizeFully(int descriptor)
    {
        if (!OperatingSystem.IsMacOS())
        {
            return SynchronizeFile(descriptor);
        }

        // A whole batch depends on this call, so fsync must not hide its failure. Other errors mean that the file system lacks the call.
        int result = Control(descriptor, MacFullFlush);
        return Errno.Of(result) is 0 or Errno.Interrupted or Errno.InputOutput or Errno.NoSpace ? result : SynchronizeFile(descriptor);
    }

    private static bool Synchronize(SafeFileHandle handle, string path, Func<int, int> call)
    {
        bool isReferenced = false;
        handle.DangerousAddRef(ref isReferenced);
        try
        {
            return RunFlush(path, () => Errno.Of(call((int)handle.DangerousGetHandle())));
        }
        finally
        {
            handle.DangerousRelease();
        }
    }

    private static void Synchronize(string path, Func<int, int> call)
    {
        int descriptor = OpenDescriptor(path, 0, 0);
        if (descriptor < 0)
        {
            int error = Marshal.GetLastPInvokeError();
            IOException exception = new($"Cannot open the directory {path} to flush it: {Errno.Describe(error)}.", error);
            throw IsFull(exception) ? Full(path, exception) : exception;
        }

        try
        {
            RunFlush(path, () => Errno.Of(call(descriptor)));
        }
        finally
        {
            _ = CloseDescriptor(descriptor);
        }
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial int OpenDescriptor(string path, int flags, int permissions);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int SynchronizeFile(int descriptor);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int SynchronizeData(int descriptor);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(int descriptor, int command);

    [LibraryImport("libc", EntryPoint = "sync_file_range")]
    private static partial int SynchronizeRange(SafeFileHandle file, long offset, long length, uint flags);

    [LibraryImport("libc", EntryPoint = "close", SetLastError = true)]
    private static partial int CloseDescriptor(int descriptor);
}
