using System.Globalization;

namespace Compat.Platform.Processes;

/// <summary>Linux's own counters for this process, which cost the broker nothing to maintain. Null on other systems.</summary>
public static class ProcessCounters
{
    private const string Tasks = "/proc/self/task";

#pragma warning disable RS0030 // The counters are files of the operating system.
    /// <summary>The bytes that this process has read from and written to storage devices.</summary>
    public static (long Read, long Written)? DiskBytes() => TryRead("/proc/self/io") is { } text
        && Field(text, "read_bytes: ") is { } read && Field(text, "write_bytes: ") is { } written
        ? (read, written)
        : null;

    /// <summary>The number of threads with this name prefix, and their total CPU time.</summary>
    public static (int Count, TimeSpan ProcessorTime)? ThreadsNamed(string prefix)
    {
        if (!Directory.Exists(Tasks))
        {
            return null;
        }

        int count = 0;
        long nanoseconds = 0;
        foreach (string task in Directory.EnumerateDirectories(Tasks))
        {
            // The first number of schedstat is the time on a processor. A thread may end meanwhile.
            if (TryRead(Path.Combine(task, "comm"))?.StartsWith(prefix, StringComparison.Ordinal) == true
                && TryRead(Path.Combine(task, "schedstat")) is { } times
                && long.TryParse(times.AsSpan(0, times.IndexOf(' ', StringComparison.Ordinal)), NumberStyles.None, CultureInfo.InvariantCulture, out long time))
            {
                count++;
                nanoseconds += time;
            }
        }

        return count == 0 ? null : (count, TimeSpan.FromTicks(nanoseconds / TimeSpan.NanosecondsPerTick));
    }

    internal static string? TryRead(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
#pragma warning restore RS0030

    private static long? Field(string text, string name) =>
        text.Split('\n').FirstOrDefault(line => line.StartsWith(name, StringComparison.Ordinal)) is { } found
        && long.TryParse(found.AsSpan(name.Length), NumberStyles.None, CultureInfo.InvariantCulture, out long value) ? value : null;
}
