using System.Runtime.InteropServices;

namespace Compat.Log.Storage;

/// <summary>The error numbers of system calls. The constants have Linux's values.</summary>
internal static class Errno
{
    public const int NotPermitted = 1;
    public const int Interrupted = 4;
    public const int WouldBlock = 11;
    public const int AccessDenied = 13;
    public const int Busy = 16;
    public const int InvalidArgument = 22;
    public const int NotImplemented = 38;
    public const int NotEmpty = 39;
    public const int NotSupported = 95;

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
