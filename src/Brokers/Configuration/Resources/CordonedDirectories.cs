using Compat.Log;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration.Resources;

/// <summary>
/// Reads and checks cordoned.log.dirs (KIP-1066). Only the broker itself knows its log directories, so it checks a change before it forwards it.
/// </summary>
internal static class CordonedDirectories
{
    private const string Name = StorageConfig.CordonedSetting;
    private const string All = "*";

    /// <summary>The log directories that the entries name. Other entries are ignored: a stored value may outlive a directory.</summary>
    public static string[] Select(StorageConfig storage) =>
        storage.CordonedEntries.Count == 0 ? [] : [.. storage.LogDirs.Where(directory => storage.CordonedEntries.Any(entry => entry == All || Names(entry, directory)))];

    /// <summary>Checks the value that the broker starts with.</summary>
    /// <exception cref="ConfigException">An entry is not a log directory.</exception>
    public static void Check(IReadOnlyList<string> logDirs, IReadOnlyList<string> entries)
    {
        if (FindProblem(logDirs, entries) is { } problem)
        {
            throw new ConfigException(Name, string.Join(',', entries), problem);
        }
    }

    /// <summary>The problem with a dynamic change, or null.</summary>
    /// <param name="logDirs">The log directories of this broker.</param>
    /// <param name="changes">The settings that the change sets or appends to.</param>
    public static ConfigProblem? CheckChange(IReadOnlyList<string> logDirs, IEnumerable<(string Name, string? Value)> changes)
    {
        string value = changes.FirstOrDefault(change => change.Name == Name).Value ?? "";
        return FindProblem(logDirs, value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)) is { } problem
            ? ConfigProblem.Request(new ConfigException(Name, value, problem).Message)
            : null;
    }

    private static string? FindProblem(IReadOnlyList<string> logDirs, IReadOnlyList<string> entries)
    {
        if (entries.Contains(All))
        {
            return entries.Count == 1 ? null : $"{All} stands for all log directories and must be the only entry";
        }

        string[] unknown = [.. entries.Where(entry => !logDirs.Any(directory => Names(entry, directory)))];
        return unknown.Length == 0 ? null : $"{string.Join(", ", unknown)} is not among the log directories of this broker: {string.Join(", ", logDirs)}";
    }

    private static bool Names(string entry, string directory) =>
        entry.Length > 0
        && !entry.Contains('\0', StringComparison.Ordinal)
        && Path.TrimEndingDirectorySeparator(Path.GetFullPath(entry)) == Path.TrimEndingDirectorySeparator(directory);
}
