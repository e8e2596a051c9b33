using System.Runtime.InteropServices;

namespace Compat.Server.Commands;

/// <summary>The name that the program was called by.</summary>
internal static class ProgramName
{
    /// <summary>The command that starts this program again.</summary>
    public static string[] Command => Environment.ProcessPath is { } path && Path.GetFileNameWithoutExtension(path) == "dotnet"
        ? [path, Path.Combine(AppContext.BaseDirectory, "compat.dll")]
        : [Environment.ProcessPath ?? "compat"];

    /// <summary>Puts the name of a link before the arguments if it is one of Redpanda's programs.</summary>
    public static string[] WithCommand(string name, string[] arguments) => name is "redpanda" or "rpk" ? [name, .. arguments] : arguments;

    /// <summary>The file name in argv[0]. .NET reports the target of a link instead, or compat.dll, so this asks the C library.</summary>
    public static string Read()
    {
        string symbol = OperatingSystem.IsMacOS() ? "__progname" : "program_invocation_name";
        string? path = !OperatingSystem.IsWindows() && NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), symbol, out nint variable)
            ? Marshal.PtrToStringUTF8(Marshal.ReadIntPtr(variable))
            : Environment.ProcessPath;
        return Path.GetFileName(path) ?? "";
    }
}
