using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Compat.Cluster.Tests.Brokers;

/// <summary>
/// An ext4 file system on a loop device, which can lose its power. It is mounted in a private mount namespace, which ends with its last
/// process. The kernel then releases the mount and the device, even if the test's process is killed.
/// </summary>
internal sealed partial class LoopVolume : IDisposable
{
    private const long ImageBytes = 128 << 20;

    private readonly TemporaryDirectory _directory = new();
    private ChildProcess? _namespace;

    /// <summary>The mount point, as a process in the namespace sees it.</summary>
    public string Path => System.IO.Path.Combine(_directory.Path, "volume");

    /// <summary>The words before a command that runs in the namespace.</summary>
    public string[] Enter => ["nsenter", "--mount", "--target", _namespace!.Id.ToString(CultureInfo.InvariantCulture)];

    private string Image => System.IO.Path.Combine(_directory.Path, "image");

    /// <summary>Formats and mounts the volume. Skips the test if this process may not mount.</summary>
    public async Task CreateAsync()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess, "Only root on Linux may mount a loop device.");
        Programs.Require("unshare", "nsenter", "mount", "umount", "mkfs.ext4");
        Directory.CreateDirectory(Path);
        using (FileStream image = File.Create(Image))
        {
            image.SetLength(ImageBytes);
        }

        Assert.Null(await RunAsync(["mkfs.ext4", "-q", "-b", "4096", Image]));

        // The process ends when its standard input closes.
        bool isPrivate = false;
        _namespace = ChildProcess.Start("unshare", ["--mount", "--propagation", "private", "sh", "-c", "echo && exec cat"], _ => Volatile.Write(ref isPrivate, true));
        await Wait.UntilAsync(() => Volatile.Read(ref isPrivate) || _namespace.HasExited, "the mount namespace exists");
        Assert.SkipUnless(isPrivate, $"This process may not create a mount namespace: {_namespace.ErrorText}");
        string? refusal = await MountAsync();
        Assert.SkipUnless(refusal is null, $"This process may not mount a loop device: {refusal}");
    }

    /// <summary>Drops everything that is not on the device, and mounts the volume again. No process may have a file open on it.</summary>
    public async Task CutPowerAsync()
    {
        ShutDown();
        Assert.Null(await RunAsync([.. Enter, "umount", Path]));
        Assert.Null(await MountAsync());
    }

    public void Dispose()
    {
        _namespace?.Dispose();
        _directory.Dispose();
    }

    /// <summary>Returns the command's error, or null.</summary>
    private static async Task<string?> RunAsync(string[] command) =>
        await ChildProcess.RunAsync(command[0], command[1..]) is var result && result is { ExitCode: 0 } ? null : $"{string.Join(' ', command)}: {result}";

    // The journal commits only for a flush, so that no timer hides a missing one.
    private Task<string?> MountAsync() => RunAsync([.. Enter, "mount", "-o", "loop,commit=600", Image, Path]);

    private void ShutDown()
    {
        // EXT4_IOC_SHUTDOWN, with the flag that writes neither the journal nor the data.
        const nuint Shutdown = 0x8004587D;
        const int ReadOnlyCloseOnExec = 0x80000;
        uint withoutJournal = 2;
        int descriptor = Open($"/proc/{_namespace!.Id}/root{Path}", ReadOnlyCloseOnExec);
        Assert.True(descriptor >= 0, Marshal.GetLastPInvokeErrorMessage());
        using var root = new SafeFileHandle(descriptor, ownsHandle: true);
        Assert.True(Control(descriptor, Shutdown, ref withoutJournal) == 0, Marshal.GetLastPInvokeErrorMessage());
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Control(int descriptor, nuint request, ref uint argument);
}
