using System.Runtime.InteropServices;
using System.Text;

namespace Compat.Platform.Processes;

/// <summary>The standard handles of a Windows process. The code page stays unchanged, because the shell and its other programs share it.</summary>
internal static partial class WindowsConsole
{
    private const int Input = 0;
    private const int Output = 1;
    private const int Error = 2;

    // STD_INPUT_HANDLE. Those of output and error are -11 and -12.
    private const int FirstHandle = -10;

    // ENABLE_PROCESSED_OUTPUT and ENABLE_VIRTUAL_TERMINAL_PROCESSING.
    private const int EscapeModes = 0x1 | 0x4;

    public static bool InterpretsEscapes => (ModeOf(Output) & EscapeModes) == EscapeModes;

    /// <summary>Makes <see cref="Console"/> write Unicode, and enables escape sequences until the process exits.</summary>
    public static void Prepare()
    {
        Console.SetOut(WriterOf(Output, Console.OpenStandardOutput));
        Console.SetError(WriterOf(Error, Console.OpenStandardError));
        if (ModeOf(Output) is { } mode && SetMode(HandleOf(Output), mode | EscapeModes) != 0)
        {
            AppDomain.CurrentDomain.ProcessExit += (sender, arguments) => _ = SetMode(HandleOf(Output), mode);
        }
    }

    public static Stream Open(int descriptor)
    {
        if (ModeOf(descriptor) is not null)
        {
            return new WindowsConsoleStream(HandleOf(descriptor), isForWriting: descriptor != Input);
        }

        return descriptor == Input ? Console.OpenStandardInput() : new WindowsOutputStream(HandleOf(descriptor));
    }

    // As on Unix, these writers ignore a broken pipe, so that a broker outlives the reader of its log.
    private static StreamWriter WriterOf(int descriptor, Func<Stream> openRedirected) =>
        new(ModeOf(descriptor) is null ? openRedirected() : Open(descriptor), new UTF8Encoding()) { AutoFlush = true };

    private static nint HandleOf(int descriptor) => GetStandardHandle(FirstHandle - descriptor);

    /// <summary>Null for a file or a pipe.</summary>
    private static int? ModeOf(int descriptor) => GetMode(HandleOf(descriptor), out int mode) != 0 ? mode : null;

    [LibraryImport("kernel32", EntryPoint = "GetStdHandle")]
    private static partial nint GetStandardHandle(int kind);

    [LibraryImport("kernel32", EntryPoint = "GetConsoleMode")]
    private static partial int GetMode(nint handle, out int mode);

    [LibraryImport("kernel32", EntryPoint = "SetConsoleMode")]
    private static partial int SetMode(nint handle, int mode);
}
