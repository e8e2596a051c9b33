using System.Diagnostics;
using System.Globalization;

namespace Compat.Load.Measure;

internal static class Signals
{
    /// <summary>Sends a signal such as <c>-TERM</c>. It uses the shell's built-in command, because minimal systems have no /bin/kill.</summary>
    public static void Send(int processId, string signal)
    {
        using var kill = Process.Start("sh", ["-c", "kill \"$@\"", "sh", signal, processId.ToString(CultureInfo.InvariantCulture)]);
        kill.WaitForExit();
    }
}
