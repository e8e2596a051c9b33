// The storage layer is the one place of the product that talks to the file system.
#pragma warning disable RS0030

using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Compat.Platform.Files;

/// <summary>
/// An exclusive lock on a file. On Linux it has two parts: the runtime's <c>flock</c>, and a byte-range lock, which is the only kind
/// that Apache Kafka sees. On Windows and macOS, the runtime's lock also excludes byte-range locks.
/// </summary>
/// <remarks>
/// The byte-range lock belongs to the open file, not to the process. NFS and 9p implement <c>flock</c> as such a lock, so it conflicts
/// with one of the process. A process also loses its locks when it closes any other handle of the file.
/// The file's directory gets a shared <c>flock</c>, which keeps systemd-tmpfiles from deleting old files in it (tmpfiles.d(5)).
/// </remarks>
internal sealed partial class LockFile : IDisposable
{
    // Commands and lock types of fcntl, and LOCK_UN of flock.
    private const int SetProcessLock = 6;
    private const int SetOpenFileLock = 37;
    private const short Exclusive = 1;
    private const short Unlocked = 2;
    private const int ReleaseFlock = 8;

    private readonly SafeFileHandle _file;
    private readonly SafeFileHandle? _directory;

    private LockFile(SafeFileHandle file, SafeFileHandle? directory = null)
    {
        _file = file;
        _directory = directory;
    }

    /// <summary>Locks a file, which is created if it is missing; null if it is locked already.</summary>
    /// <exception cref="IOException">The file cannot be opened, or its file system has no locks.</exception>
    public static LockFile? TryTake(string path)
    {
        SafeFileHandle file;
        try
        {
            file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException exception) when (IsInUse(exception))
        {
            return null;
        }

        return OperatingSystem.IsLinux() ? TryAddRangeLock(file, path) : new LockFile(file);
    }

    /// <summary>Releases the lock.</summary>
    public void Dispose()
    {
        // Closing is not enough, because a child process shares the open file between fork and exec.
        if (OperatingSystem.IsLinux() && !_file.IsClosed)
        {
            _ = SetRangeLock(_file, Unlocked);
        }

        _file.Dispose();
        _directory?.Dispose();
    }

    /// <summary>Adds the byte-range lock to a file that has the <c>flock</c>. It closes the file if that fails.</summary>
    internal static LockFile? TryAddRangeLock(SafeFileHandle file, string path)
    {
        int error = SetRangeLock(file, Exclusive);
        if (IsConflict(error))
        {
            // Some servers let the two locks of one open file conflict. There the byte-range lock alone excludes both kinds.
            _ = Flock(file, ReleaseFlock);
            error = SetRangeLock(file, Exclusive);
        }

        if (error == 0)
        {
            return new LockFile(file, TryShareDirectoryOf(path));
        }

        file.Dispose();
        if (IsConflict(error))
        {
            return null;
        }

        throw new IOException($"{path} cannot be locked: {Errno.Describe(error)}. A network file system needs its lock service.");
    }

    // The file's lock works without this one, so errors are ignored.
    private static SafeFileHandle? TryShareDirectoryOf(string path)
    {
        const int ReadOnlyAndCloseOnExec = 0x80000;
        const int SharedWithoutWaiting = 1 | 4;
        int descriptor = FileSystemStorage.OpenDescriptor(Path.GetDirectoryName(Path.GetFullPath(path))!, ReadOnlyAndCloseOnExec, 0);
        if (descriptor < 0)
        {
            return null;
        }

        var directory = new SafeFileHandle(descriptor, ownsHandle: true);
        _ = Flock(directory, SharedWithoutWaiting);
        return directory;
    }

    private static bool IsConflict(int error) => error is Errno.WouldBlock or Errno.AccessDenied;

    private static int SetRangeLock(SafeFileHandle file, short type)
    {
        var wholeFile = new LockRange { Type = type };
        int error = Errno.Of(Control(file, SetOpenFileLock, ref wholeFile));
        if (Errno.IsUnsupported(error))
        {
            // Some sandboxes have only the locks of a process.
            error = Errno.Of(Control(file, SetProcessLock, ref wholeFile));
        }

        return error;
    }

    // Any other error, such as that of a read-only device, is a failure.
    private static bool IsInUse(IOException exception)
    {
        const int WindowsSharingViolation = unchecked((int)0x80070020);
        const int MacWouldBlock = 35;
        if (OperatingSystem.IsWindows())
        {
            return exception.HResult == WindowsSharingViolation;
        }

        return exception.HResult == (OperatingSystem.IsMacOS() ? MacWouldBlock : Errno.WouldBlock);
    }

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, int command, ref LockRange range);

    [LibraryImport("libc", EntryPoint = "flock")]
    private static partial int Flock(SafeFileHandle file, int operation);

    /// <summary>Linux's <c>struct flock</c>. A start and length of zero select the whole file.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct LockRange
    {
        public short Type;
        public short Whence;
        public long Start;
        public long Length;
        public int ProcessId;
    }
}
