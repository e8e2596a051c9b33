using System.Runtime.InteropServices;

namespace Compat.Platform.Processes;

/// <summary>How the running program was started, and how it is ended.</summary>
public static class ThisProgram
{
    /// <summary>The command that starts this program again.</summary>
    public static string[] Command => Environment.ProcessPath is { } path && Path.GetFileNameWithoutExtension(path) == "dotnet"
        ? [path, Path.Combine(AppContext.BaseDirectory, "compat.dll")]
        : [Environment.ProcessPath ?? "compat"];

    /// <summary>The file name in argv[0]. .NET reports the target of a link instead, or compat.dll, so this asks the C library.</summary>
    public static string ReadName()
    {
        string symbol = OperatingSystem.IsMacOS() ? "__progname" : "program_invocation_name";
        string? path = !OperatingSystem.IsWindows() && NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), symbol, out nint variable)
            ? Marshal.PtrToStringUTF8(Marshal.ReadIntPtr(variable))
            : Environment.ProcessPath;
        return Path.GetFileName(path) ?? "";
    }

    /// <summary>Whether the system ends the process as soon as the handler of a signal returns.</summary>
    public static bool EndsAfterHandlerOf(PosixSignal signal) =>
        OperatingSystem.IsWindows() && signal is PosixSignal.SIGHUP or PosixSignal.SIGTERM;
}
