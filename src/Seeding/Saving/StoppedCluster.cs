using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Log;
using Compat.Log.Saving;
using Compat.Log.Storage;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;

namespace Compat.Seeding.Saving;

/// <summary>The directories of a stopped broker, or of all brokers of <c>--brokers N</c>. No broker can start on them until this is disposed.</summary>
public sealed class StoppedCluster : IDisposable
{
    private readonly IStorage _storage;
    private readonly List<string> _directories;
    private readonly List<IDisposable> _locks = [];

    private StoppedCluster(IStorage storage, List<string> directories) => (_storage, _directories) = (storage, directories);

    /// <summary>Whether no broker has ever used the directories.</summary>
    public bool IsUnused => !_directories.Exists(directory => IsUsed(_storage, directory));

    /// <summary>Locks the directories; null if a broker or another command has one of them.</summary>
    /// <param name="storage">The files.</param>
    /// <param name="configs">The brokers' settings. Those of a single broker also find the directories of <c>--brokers N</c>, if it has none itself.</param>
    public static StoppedCluster? TryLock(IStorage storage, IReadOnlyList<BrokerConfig> configs)
    {
        List<string> directories = [];
        foreach (string directory in configs.SelectMany(config => config.Storage.LogDirs.Append(config.Storage.MetadataLogDir)).OfType<string>().Select(Path.GetFullPath).Distinct())
        {
            string[] ofBrokers = IsUsed(storage, directory) ? [] : [.. storage.List(directory)
                .Where(entry => entry.IsDirectory && !entry.Name.AsSpan().ContainsAnyExceptInRange('0', '9'))
                .Select(entry => Path.Combine(directory, entry.Name))
                .Where(path => IsUsed(storage, path))];
            directories.AddRange(ofBrokers.Length > 0 ? ofBrokers : storage.DirectoryExists(directory) ? [directory] : []);
        }

        var cluster = new StoppedCluster(storage, directories);
        try
        {
            foreach (string directory in directories)
            {
                if (StoredLogs.TryLock(storage, directory) is not { } held)
                {
                    cluster.Dispose();
                    return null;
                }

                cluster._locks.Add(held);
            }

            return cluster;
        }
        catch
        {
            cluster.Dispose();
            throw;
        }
    }

    /// <summary>What the next start would serve.</summary>
    /// <exception cref="IOException">The metadata is missing or damaged, or the cluster has other nodes.</exception>
    public FrozenCluster Freeze()
    {
        MetadataImage? image = null;
        List<FrozenLog> logs = [];
        HashSet<int> nodeIds = [];
        HashSet<string> unfinished = [];
        try
        {
            foreach (string directory in _directories)
            {
                if (MetaProperties.Read(_storage, directory)?.NodeId is { } nodeId)
                {
                    nodeIds.Add(nodeId);
                    unfinished.UnionWith(_storage.ReadAllText(Path.Combine(directory, SeedHost.MarksFile))?.Split('\n') ?? []);
                    List<FrozenLog> found = StoredLogs.Read(_storage, directory, nodeId);
                    logs.AddRange(found);
                    if (found.Find(log => log.Partition.Topic == TopicName.ClusterMetadata) is { } metadata)
                    {
                        image = FrozenCluster.Newer(image ?? MetadataImage.Empty, StoredMetadata.Read(_storage, Path.Combine(directory, LogDirectoryName.Of(metadata.Partition)), metadata));
                    }
                }
            }
        }
        catch (Exception e) when (e is MetadataException or LogDirectoryException)
        {
            throw new IOException(e.Message, e);
        }

        image ??= logs.Count == 0 ? MetadataImage.Empty : throw new IOException($"{_directories[0]} has no metadata log. Give the same log.dirs and metadata.log.dir as to the broker.");
        FrozenCluster.DemandWhole(image, nodeIds);
        var cluster = new FrozenCluster(image, logs);
        cluster.SkippedTopics.UnionWith(unfinished);
        return cluster;
    }

    /// <inheritdoc/>
    public void Dispose() => _locks.ForEach(held => held.Dispose());

    private static bool IsUsed(IStorage storage, string directory) => storage.FileExists(Path.Combine(directory, MetaProperties.FileName));
}
