using System.Runtime;
using System.Runtime.InteropServices;
using Compat.Platform;

namespace Compat.Server.Machine;

/// <summary>Keeps the memory of a long-running process flat.</summary>
internal static partial class ProcessMemory
{
    // M_ARENA_MAX.
    private const int ArenaMaxOption = -8;

    /// <summary>Call this before the process has many threads.</summary>
    public static void KeepFlat()
    {
        // Without its background thread, the collector ignores the older generations until they are large, and a busy broker
        // accumulates megabytes of garbage over hours. In this mode it also collects them periodically.
        GCSettings.LatencyMode = GCLatencyMode.Interactive;
        if (Capabilities.CanLimitNativeArenas)
        {
            ShareNativeHeap();
        }
    }

    // The C library gives each thread its own arena, which grows to that thread's peak use, for example during JIT compilation.
    // Managed code allocates so little native memory that one arena is enough.
    private static void ShareNativeHeap()
    {
        try
        {
            _ = SetHeapOption(ArenaMaxOption, 1);
        }
        catch (EntryPointNotFoundException)
        {
            // Libraries such as musl already have one heap for all threads.
        }
    }

    [LibraryImport("libc", EntryPoint = "mallopt")]
    private static partial int SetHeapOption(int option, int value);
}
