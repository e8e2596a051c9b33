using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Compat.Platform.Files;

/// <summary>Linux's <c>O_TMPFILE</c>: a file that disappears with its process, unless it has been given a name.</summary>
internal static partial class NamelessFile
{
    private const int ReadWrite = 0x2;
    private const int CloseOnExec = 0x80000;
    private const int WorkingDirectory = -100;
    private const int FollowLink = 0x400;

    // O_TMPFILE includes O_DIRECTORY, whose value depends on the architecture.
    private static int? TemporaryFlag => RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => 0x410000,
        Architecture.Arm64 => 0x404000,
        _ => null,
    };

    /// <summary>Creates a file; null if that fails, as on other systems and on NFS.</summary>
    public static SafeFileHandle? TryCreate(string directory, UnixFileMode mode)
    {
        if (!Capabilities.HasNamelessFiles || TemporaryFlag is not { } temporary)
        {
            return null;
        }

        int descriptor = Open(directory, temporary | ReadWrite | CloseOnExec, (int)mode);
        return descriptor < 0 ? null : new SafeFileHandle(descriptor, ownsHandle: true);
    }

    /// <summary>Gives the file an unused name; false if that fails, as without /proc.</summary>
    public static bool TryLink(SafeFileHandle file, string path) =>
        Link(WorkingDirectory, $"/proc/self/fd/{file.DangerousGetHandle()}", WorkingDirectory, path, FollowLink) == 0;

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags, int permissions);

    [LibraryImport("libc", EntryPoint = "linkat", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Link(int fromDirectory, string from, int toDirectory, string to, int flags);
}
