using System.Runtime.InteropServices;

namespace Compat.Platform.Files;

/// <summary>The error numbers of system calls. The constants have Linux's values.</summary>
public static class Errno
{
    internal const int NotPermitted = 1;
    internal const int Interrupted = 4;
    internal const int InputOutput = 5;
    internal const int WouldBlock = 11;
    internal const int AccessDenied = 13;
    internal const int Busy = 16;
    internal const int InvalidArgument = 22;
    internal const int NoSpace = 28;
    internal const int NotImplemented = 38;
    internal const int NotEmpty = 39;
    internal const int NotSupported = 95;

    private const int MacNotSupported = 45;
    private const int MacNotEmpty = 66;

    /// <summary>The error of the call that has just returned a result; 0 if it succeeded.</summary>
    public static int Of(int result) => result == 0 ? 0 : Marshal.GetLastPInvokeError();

    /// <summary>Whether the kernel or the file system lacks the call.</summary>
    public static bool IsUnsupported(int error) => OperatingSystem.IsMacOS()
        ? error is InvalidArgument or MacNotSupported
        : error is InvalidArgument or NotImplemented or NotSupported;

    /// <summary>Whether a directory could not be deleted because a file in it is still open, or was just created.</summary>
    public static bool IsDirectoryInUse(int error) => error == Busy || error == (OperatingSystem.IsMacOS() ? MacNotEmpty : NotEmpty);

    /// <summary>The system's text for an error, and its number.</summary>
    public static string Describe(int error) => $"{Marshal.GetPInvokeErrorMessage(error).ToLowerInvariant()} (error {error})";
}
