using System.Runtime;
using System.Runtime.InteropServices;

namespace Compat.Server;

/// <summary>Keeps the memory of a process flat that goes on for months.</summary>
internal static partial class ProcessMemory
{
    // M_ARENA_MAX.
    private const int MostArenas = -8;

    /// <summary>To be called before the process has many threads.</summary>
    public static void KeepFlat()
    {
        // Without its background thread the collector leaves the older generations alone until they are large, and a busy broker
        // gathers megabytes of garbage over the hours. In this mode it also looks at them as time goes by.
        GCSettings.LatencyMode = GCLatencyMode.Interactive;
        if (OperatingSystem.IsLinux())
        {
            ShareNativeHeap();
        }
    }

    /// <summary>Unmaps the code and constants that the start has read. Only the native binary for Linux has the function (Advice.c).</summary>
    public static unsafe void ReleaseStartPages()
    {
        if (OperatingSystem.IsLinux() && NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "compat_release_start_pages", out nint release))
        {
            ((delegate* unmanaged<void>)release)();
        }
    }

    // The C library gives each thread a heap of its own, and each grows to the most that its thread has ever needed at once, as when it
    // had a method compiled. Managed code asks for so little of it that one will do for all.
    private static void ShareNativeHeap()
    {
        try
        {
            _ = SetHeapOption(MostArenas, 1);
        }
        catch (EntryPointNotFoundException)
        {
            // A library like musl has one heap for all threads anyway.
        }
    }

    [LibraryImport("libc", EntryPoint = "mallopt")]
    private static partial int SetHeapOption(int option, int value);
}
