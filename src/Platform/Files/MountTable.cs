// The kernel's table is no file of the product.
#pragma warning disable RS0030

namespace Compat.Platform.Files;

/// <summary>Linux's table of mounts. Each line has the form <c>ID PARENT MAJOR:MINOR ROOT PATH OPTIONS... - TYPE SOURCE OPTIONS</c>.</summary>
internal static class MountTable
{
    /// <summary>The table's text; empty where /proc is not mounted.</summary>
    public static string Read()
    {
        try
        {
            return File.ReadAllText("/proc/self/mountinfo");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    /// <summary>Whether a device keeps its files in memory, or is an overlay that ignores flushes.</summary>
    /// <param name="table">The table's text.</param>
    /// <param name="device">MAJOR:MINOR.</param>
    public static bool IsVolatile(string table, string device) => Find(table, device) is var (type, options)
        && (type is "tmpfs" or "ramfs" or "devtmpfs" or "rootfs"
            || (type == "overlay" && Array.Exists(options.Split(','), option => option is "volatile" or "fsync=volatile")));

    /// <summary>Whether a device has a file system that overwrites in place, and must commit its journal to flush a new size.</summary>
    public static bool OverwritesFaster(string table, string device) => Find(table, device)?.Type is "ext4" or "xfs";

    private static (string Type, string Options)? Find(string table, string device)
    {
        foreach (string line in table.Split('\n'))
        {
            if (line.Split(' ') is [_, _, var number, .., "-", var type, _, var options] && number == device)
            {
                return (type, options);
            }
        }

        return null;
    }
}
