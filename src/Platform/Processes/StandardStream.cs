namespace Compat.Platform.Processes;

/// <summary>The standard streams. Text is UTF-8 on every system, and a write throws <see cref="IOException"/> if the reader is gone.</summary>
public static class StandardStream
{
    /// <summary>The message of that exception. It is the text of EPIPE.</summary>
    public const string BrokenPipe = "Broken pipe";

    /// <summary>Whether a terminal on standard output would interpret escape sequences. Old Windows consoles print them.</summary>
    public static bool InterpretsEscapes => !OperatingSystem.IsWindows() || WindowsConsole.InterpretsEscapes;

    /// <summary>Opens standard input (0), output (1) or error (2).</summary>
    public static Stream Open(int descriptor) =>
        OperatingSystem.IsWindows() ? WindowsConsole.Open(descriptor) : new UnixStandardStream(descriptor);
}
