using Compat.Log;
using Compat.Platform.Files;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Storage;

/// <summary>kafka-storage info.</summary>
internal static class StorageInfo
{
    public static int Print(ToolRun run, NodeSettings node, IStorage storage)
    {
        List<string> found = [], problems = [];
        MetaProperties? first = null;
        foreach ((string path, string name) in node.Directories.OrderBy(directory => directory.Value, StringComparer.Ordinal))
        {
            bool exists = storage.DirectoryExists(path);
            (MetaProperties? meta, string? problem) = exists ? Read(storage, path, name) : (null, $"{name} {(storage.FileExists(path) ? "is not a directory" : "does not exist")}");
            first ??= meta;
            problem ??= meta!.ClusterId != first!.ClusterId ? "Mismatched cluster IDs between storage directories."
                : meta.NodeId != first.NodeId ? "Mismatched node IDs between storage directories."
                : null;
            found.AddRange(exists ? [name] : []);
            problems.AddRange(problem is null ? [] : [problem]);
            run.Print(text: null, new() { ["directory"] = name, ["clusterId"] = meta?.ClusterId, ["nodeId"] = meta?.NodeId, ["directoryId"] = meta?.DirectoryId, ["problem"] = problem });
        }

        if (!run.IsJson)
        {
            string id = first is null || first.DirectoryId == Uuid.Zero ? "" : $"directory.id={first.DirectoryId}, ";
            run.Out.Print(Section("Found log directory:", "Found log directories:", found)
                + (first is null ? "" : $"Found metadata: {{cluster.id={first.ClusterId}, {id}node.id={first.NodeId}, version=1}}\n\n")
                + Section("Found problem:", "Found problems:", problems));
        }

        return problems.Count == 0 ? 0 : 1;
    }

    private static (MetaProperties? Meta, string? Problem) Read(IStorage storage, string path, string name)
    {
        try
        {
            return MetaProperties.Read(storage, path) is { } meta ? (meta, null) : (null, $"{name} is not formatted.");
        }
        catch (Exception e) when (e is LogDirectoryException or IOException or UnauthorizedAccessException)
        {
            return (null, $"Error loading {Path.Combine(name, MetaProperties.FileName)}: {e.Message}");
        }
    }

    private static string Section(string singular, string plural, List<string> lines) =>
        lines.Count == 0 ? "" : $"{(lines.Count == 1 ? singular : plural)}\n{string.Concat(lines.Select(line => $"  {line}\n"))}\n";
}
