using System.Runtime.InteropServices;
using Compat.Platform.Files;
using Microsoft.Win32.SafeHandles;

namespace Compat.Platform.Tests.Files;

/// <summary>Locks and flushes under the rules of Linux's network file systems.</summary>
public sealed class NetworkFileSystemTests : IDisposable
{
    private const int SetProcessLock = 6;
    private const int SetOpenFileLock = 37;
    private const int DeviceError = 5;
    private const int NoSpace = 28;

    private readonly FileSystemStorage _storage = new();
    private readonly string _path = Path.Combine(Path.GetTempPath(), $"compat-lock-{Guid.NewGuid():N}");

    public NetworkFileSystemTests() => Assert.SkipUnless(OperatingSystem.IsLinux(), "The calls and error numbers are Linux's.");

    public void Dispose() => File.Delete(_path);

    [Fact]
    public void A_lock_is_taken_where_flock_is_a_byte_range_lock()
    {
        using IStorageFile file = _storage.Open(_path, StorageOpenMode.OpenOrCreate);
        Assert.True(TryLock(file, SetOpenFileLock));

        using LockFile? held = LockFile.TryAddRangeLock(file.Handle!, _path);

        Assert.NotNull(held);
        Assert.Null(_storage.TryLock(_path));
    }

    [Fact]
    public void A_lock_and_that_of_Kafka_exclude_each_other_even_after_a_second_attempt()
    {
        Assert.SkipUnless(Capabilities.HasDirectOpen, "The test needs a handle without the runtime's advisory lock, as Kafka has.");
        using IStorageFile ofKafka = _storage.Open(_path, StorageOpenMode.OpenOrCreate);
        using (_storage.TryLock(_path))
        {
            Assert.Null(_storage.TryLock(_path));
            Assert.False(TryLock(ofKafka, SetProcessLock));
        }

        Assert.True(TryLock(ofKafka, SetProcessLock));
        Assert.Null(_storage.TryLock(_path));
    }

    [Fact]
    public void A_lock_keeps_systemd_from_cleaning_its_directory()
    {
        const int ReadOnlyAndCloseOnExec = 0x80000;
        const int ExclusiveWithoutWaiting = 2 | 4;
        using var folder = new TemporaryDirectory();
        using var ofSystemd = new SafeFileHandle(FileSystemStorage.OpenDescriptor(folder.Path, ReadOnlyAndCloseOnExec, 0), ownsHandle: true);
        using (_storage.TryLock(Path.Combine(folder.Path, ".lock")))
        {
            Assert.NotEqual(0, Flock(ofSystemd, ExclusiveWithoutWaiting));
        }

        Eventually.Holds(() => Flock(ofSystemd, ExclusiveWithoutWaiting) == 0);
    }

    [Fact]
    public void FlushDirectory_succeeds_on_a_file_system_without_that_call() =>
        Assert.Null(Xunit.Record.Exception(() => _storage.FlushDirectory("/proc/self")));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_file_reports_whether_its_flush_is_unsupported(bool isUnsupported)
    {
        using IStorageFile file = _storage.Open(isUnsupported ? "/dev/null" : _path, StorageOpenMode.OpenOrCreate);

        file.Flush();

        Assert.Equal(isUnsupported, file.IsFlushUnsupported);
    }

    [Fact]
    public void A_flush_is_repeated_after_an_interruption_but_fails_without_space()
    {
        var errors = new Queue<int>([Errno.Interrupted, Errno.Interrupted, NoSpace, 0]);

        IOException failure = Assert.Throws<IOException>(() => FileSystemStorage.RunFlush(_path, errors.Dequeue));

        Assert.Contains("no space", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Errno.Interrupted, true)]
    [InlineData(Errno.NotImplemented, true)]
    [InlineData(DeviceError, false)]
    [InlineData(NoSpace, false)]
    public void SlicedFlush_leaves_the_rest_to_fsync_unless_a_write_was_lost(int error, bool canFallBack) =>
        Assert.Equal(canFallBack, SlicedFlush.CanFallBack(error));

    // The array is a struct flock for a write lock on the whole file.
    private static bool TryLock(IStorageFile file, int command) => Control(file.Handle!, command, [1, 0, 0, 0]) == 0;

    [DllImport("libc", EntryPoint = "flock")]
    private static extern int Flock(SafeFileHandle file, int operation);

    [DllImport("libc", EntryPoint = "fcntl")]
    private static extern int Control(SafeFileHandle file, int command, long[] range);
}
