using System.Runtime.InteropServices;

namespace Compat.Load.Measure;

/// <summary>The CPU time of other processes on Linux. /proc counts in steps of 10 ms, which is too coarse for a few requests.</summary>
internal static partial class ProcessClock
{
    /// <exception cref="IOException">The process does not exist, or this is not Linux.</exception>
    public static double Milliseconds(int processId)
    {
        if (!OperatingSystem.IsLinux() || FindClock(processId, out var clock) != 0 || Read(clock, out var time) != 0)
        {
            throw new IOException($"the CPU time of process {processId} cannot be read; it must run on this Linux machine");
        }

        return (time.Seconds * 1e3) + (time.Nanoseconds / 1e6);
    }

    [LibraryImport("libc", EntryPoint = "clock_getcpuclockid")]
    private static partial int FindClock(int processId, out int clock);

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int Read(int clock, out TimeSpec time);
}
