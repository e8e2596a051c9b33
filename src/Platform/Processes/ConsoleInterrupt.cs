using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Compat.Platform.Processes;

/// <summary>
/// Sends Ctrl+C to a Windows process that has its own console. The sender must attach to that console and would lose the user's, so a
/// second instance of this program sends it. Ctrl+Break would be simpler, but Java, Node.js and Python do not shut down cleanly on it.
/// </summary>
internal static partial class ConsoleInterrupt
{
    /// <summary>The argument that makes this program the sender.</summary>
    public const string Option = "--interrupt-console-of";

    private const int ControlC = 0;
    private static readonly TimeSpan SenderLimit = TimeSpan.FromSeconds(30);

    /// <summary>Stops ignoring Ctrl+C. Some launchers set that attribute, and children inherit it.</summary>
    public static void EnableForChildren() => _ = SetHandler(handler: 0, ignores: 0);

    /// <summary>Whether the processes of that console were sent the event.</summary>
    public static bool TrySend(int processId)
    {
        string[] program = ThisProgram.Command;
        var start = new ProcessStartInfo(program[0], [.. program[1..], Option, $"{processId}"]) { CreateNoWindow = true };
        try
        {
            using Process sender = Process.Start(start)!;
            if (sender.WaitForExit(SenderLimit))
            {
                return sender.ExitCode == 0;
            }

            sender.Kill();
            return false;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }

    /// <summary>The work of the second instance.</summary>
    public static bool RunSender(string processId)
    {
        _ = FreeConsole();
        return int.TryParse(processId, out int id)
            && AttachConsole(id) != 0
            && SetHandler(handler: 0, ignores: 1) != 0
            && GenerateEvent(ControlC, group: 0) != 0;
    }

    [LibraryImport("kernel32")]
    private static partial int FreeConsole();

    [LibraryImport("kernel32")]
    private static partial int AttachConsole(int processId);

    [LibraryImport("kernel32", EntryPoint = "SetConsoleCtrlHandler")]
    private static partial int SetHandler(nint handler, int ignores);

    [LibraryImport("kernel32", EntryPoint = "GenerateConsoleCtrlEvent")]
    private static partial int GenerateEvent(int kind, int group);
}
