using System.Runtime.InteropServices;

namespace Compat.Server;

/// <summary>The name that the program was called by.</summary>
internal static class ProgramName
{
    /// <summary>The file name in argv[0]. .NET reports the target of a link instead, or compat.dll, so this asks the C library.</summary>
    public static string Read()
    {
        string symbol = OperatingSystem.IsMacOS() ? "__progname" : "program_invocation_name";
        string? path = !OperatingSystem.IsWindows() && NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), symbol, out nint variable)
            ? Marshal.PtrToStringUTF8(Marshal.ReadIntPtr(variable))
            : Environment.ProcessPath;
        return Path.GetFileName(path) ?? "";
    }

    /// <summary>"topics" for kafka-topics, kafka-topics.sh, kafka-topics.exe and kafka-topics.bat; null for a name without that prefix.</summary>
    public static string? ToolOf(string fileName)
    {
        const string Prefix = "kafka-";
        string name = fileName.ToLowerInvariant();
        return name.StartsWith(Prefix, StringComparison.Ordinal) ? name[Prefix.Length..(Path.GetExtension(name) is ".sh" or ".exe" or ".bat" ? name.LastIndexOf('.') : name.Length)] : null;
    }
}
