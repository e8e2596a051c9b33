using Compat.Brokers.Configuration;
using Compat.Log;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Seeding.Saving;

/// <summary>A data directory can hold a single broker, and beside it the brokers of <c>--brokers N</c> in numbered folders.</summary>
public static class SharedDirectory
{
    /// <summary>The directory that the user has named, or the default one.</summary>
    public static string RootOf(IReadOnlyList<BrokerConfig> configs)
    {
        string first = Path.GetFullPath(configs[0].Storage.LogDirs[0]);
        return configs.Count == 1 ? first : Path.GetDirectoryName(first)!;
    }

    /// <summary>Whether a broker has its data in the directory itself.</summary>
    public static bool IsUsed(IStorage storage, string directory) =>
        storage.FileExists(Path.Combine(directory, MetaProperties.FileName))
        || storage.DirectoryExists(Path.Combine(directory, LogDirectoryName.Of(new TopicPartition(TopicName.ClusterMetadata, 0))));

    /// <summary>The used folders of <c>--brokers N</c>, by ascending node id.</summary>
    public static IEnumerable<string> BrokersIn(IStorage storage, string directory) => storage.List(directory)
        .Where(entry => entry.IsDirectory && entry.Name.All(char.IsAsciiDigit))
        .OrderBy(entry => entry.Name.Length)
        .ThenBy(entry => entry.Name, StringComparer.Ordinal)
        .Select(entry => Path.Combine(directory, entry.Name))
        .Where(path => IsUsed(storage, path));

    /// <summary>
    /// Moves restore files that belong to the cluster from the root to its first broker. An earlier release kept them in the root, and
    /// so does a restore into an empty directory. The caller holds no lock.
    /// </summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static void AssignRestoreFiles(IStorage storage, IReadOnlyList<BrokerConfig> configs)
    {
        string root = RootOf(configs);
        string? first = configs.Count > 1 ? configs[0].Storage.LogDirs[0] : BrokersIn(storage, root).FirstOrDefault();
        if (first is null || Has(first, RestoreFiles.MarkerName))
        {
            return;
        }

        bool hasSingleBroker = IsUsed(storage, root);
        if (!Has(root, RestoreFiles.MarkerName))
        {
            if (!hasSingleBroker && IsUsed(storage, first) && Has(root, RestoreFiles.UndoName) && !Has(first, RestoreFiles.UndoName))
            {
                new RestoreFiles(storage, root).MoveTo(first);
            }

            return;
        }

        using StoppedCluster? single = StoppedCluster.TryLockDirectories(storage, [root]);
        using StoppedCluster? cluster = StoppedCluster.TryLockNumbered(storage, configs);
        if (single is null || cluster is null)
        {
            return;
        }

        var files = new RestoreFiles(storage, root);
        if (files.Phase is RestorePhase.Applying or RestorePhase.RollingBack)
        {
            // A single broker has begun it.
            return;
        }

        bool isOfEarlierRelease = files.Pending is not null && files.Phase == RestorePhase.Unknown;

        // An interrupted move may have taken the undo file already.
        string undo = Path.Combine(Has(root, RestoreFiles.UndoName) ? root : first, RestoreFiles.UndoName);
        if (!hasSingleBroker || (isOfEarlierRelease && cluster.IsSavedIn(undo, CancellationToken.None)))
        {
            storage.CreateDirectoryDurably(first);
            files.MoveTo(first);
        }

        bool Has(string directory, string name) => storage.FileExists(Path.Combine(directory, name));
    }
}
