using System.Globalization;

namespace Compat.Platform.Processes;

/// <summary>The members of process groups, from Linux's process table.</summary>
internal static class ProcessGroups
{
    private const string Zombie = "Z";

#pragma warning disable RS0030 // The process table is a folder of the operating system.
    /// <summary>The live members whose parent is not a member; null on a system without that table.</summary>
    public static List<int>? RootsOf(int group)
    {
        if (!File.Exists("/proc/self/stat"))
        {
            return null;
        }

        Dictionary<int, int> parents = [];
        foreach (string folder in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(folder), out int id) || ProcessCounters.TryRead(Path.Combine(folder, "stat")) is not { } line)
            {
                continue;
            }

            // The fields follow the program's name, which may contain spaces and parentheses.
            string[] fields = line[(line.LastIndexOf(')') + 1)..].Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (fields is [not Zombie, var parent, var itsGroup, ..] && itsGroup == $"{group}")
            {
                parents[id] = int.Parse(parent, CultureInfo.InvariantCulture);
            }
        }

        return [.. parents.Keys.Where(id => !parents.ContainsKey(parents[id]))];
    }
#pragma warning restore RS0030
}
