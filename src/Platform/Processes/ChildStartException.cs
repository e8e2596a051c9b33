using System.Runtime.InteropServices;

namespace Compat.Platform.Processes;

/// <summary>A program cannot be started.</summary>
/// <param name="program">Its name.</param>
/// <param name="error">The operating system's error number.</param>
/// <param name="reason">Replaces the system's text for that number.</param>
public sealed class ChildStartException(string program, int error, string? reason = null)
    : IOException($"{program} cannot be started: {reason ?? Marshal.GetPInvokeErrorMessage(error)}")
{
    /// <summary>Both ENOENT and ERROR_FILE_NOT_FOUND.</summary>
    internal const int NotFound = 2;

    /// <summary>A shell's exit code for this failure: 127 for a missing program, and otherwise 126.</summary>
    public int ExitCode => error == NotFound ? 127 : 126;
}
