using System.Runtime.InteropServices;

namespace Compat.Platform.Processes;

/// <summary>
/// The process's limit of open files and sockets. Docker, systemd and most shells set a soft limit of 1,024 and a much higher
/// hard limit. CoreCLR raises the soft limit by itself; a native binary must do so explicitly.
/// </summary>
public static unsafe partial class OpenFiles
{
    /// <summary>OPEN_MAX of macOS, which every version accepts.</summary>
    private const uint MaxOnMac = 10_240;

    private const int RuntimeHandles = 16;

    /// <summary>The current limit; <see cref="int.MaxValue"/> if there is none.</summary>
    public static int Limit => TryRead(out ResourceLimit limit) ? (int)Math.Min(limit.Soft, int.MaxValue) : int.MaxValue;

    /// <summary>The first handle reserved for the runtime. Without a free handle, the runtime cannot load code and ends the process.</summary>
    public static int FirstOfRuntime =>
        OperatingSystem.IsLinux() && Limit is > 4 * RuntimeHandles and < int.MaxValue and var limit ? limit - RuntimeHandles : int.MaxValue;

    // RLIMIT_NOFILE.
    private static int Resource => OperatingSystem.IsLinux() ? 7 : 8;

    /// <summary>Raises the limit as far as the system allows, and returns it.</summary>
    public static int RaiseLimit()
    {
        if (!TryRead(out ResourceLimit limit))
        {
            return Limit;
        }

        ResourceLimit raised = limit with { Soft = OperatingSystem.IsMacOS() ? Math.Min(limit.Hard, ReadMacMaximum()) : limit.Hard };
        if (limit.Soft < raised.Soft && Write(Resource, &raised) != 0 && limit.Soft < MaxOnMac)
        {
            raised.Soft = MaxOnMac;
            _ = Write(Resource, &raised);
        }

        return Limit;
    }

    /// <summary>macOS reports an unlimited hard limit, but enforces this one.</summary>
    private static nuint ReadMacMaximum()
    {
        uint maximum = 0;
        nuint size = sizeof(uint);
        return ReadKernelValue("kern.maxfilesperproc", &maximum, &size, null, 0) == 0 ? maximum : MaxOnMac;
    }

    private static bool TryRead(out ResourceLimit limit)
    {
        limit = default;
        fixed (ResourceLimit* found = &limit)
        {
            return !OperatingSystem.IsWindows() && Read(Resource, found) == 0;
        }
    }

    [LibraryImport("libc", EntryPoint = "getrlimit")]
    private static partial int Read(int resource, ResourceLimit* limit);

    [LibraryImport("libc", EntryPoint = "setrlimit")]
    private static partial int Write(int resource, ResourceLimit* limit);

    [LibraryImport("libc", EntryPoint = "sysctlbyname", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ReadKernelValue(string name, void* value, nuint* size, void* newValue, nuint newSize);

    // struct rlimit. Its fields are pointer-sized on every system that .NET supports, except 32-bit musl.
    private struct ResourceLimit
    {
        public nuint Soft;
        public nuint Hard;
    }
}
