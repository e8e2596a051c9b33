using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Log;
using Compat.Log.Saving;
using Compat.Operations.States;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Seeding.Start;

namespace Compat.Seeding.Saving;

/// <summary>
/// The directories of a stopped broker, or of all brokers of <c>--brokers N</c>. No broker starts on them until this is disposed.
/// </summary>
public sealed class StoppedCluster : IDisposable
{
    private readonly IStorage _storage;
    private readonly List<IDisposable> _locks = [];

    private StoppedCluster(IStorage storage, List<string> directories)
    {
        _storage = storage;
        Directories = directories.FindAll(storage.DirectoryExists);

        // The user may have changed the order of log.dirs since the restore.
        Home = directories.Find(directory => storage.FileExists(Path.Combine(directory, RestoreFiles.MarkerName))) ?? directories[0];
    }

    /// <summary>The directory of the restore files.</summary>
    public string Home { get; }

    /// <summary>Whether no broker has ever used the directories.</summary>
    public bool IsUnused => !Directories.Exists(directory => SharedDirectory.IsUsed(_storage, directory));

    /// <summary>The directories that exist.</summary>
    internal List<string> Directories { get; }

    /// <summary>Locks the directories that a command means; null if a broker or another command has one of them.</summary>
    /// <param name="storage">The files.</param>
    /// <param name="configs">
    /// The brokers' settings. Those of a single broker without data find the directories of <c>--brokers N</c>.
    /// </param>
    public static StoppedCluster? TryFind(IStorage storage, IReadOnlyList<BrokerConfig> configs)
    {
        SharedDirectory.AssignRestoreFiles(storage, configs);
        List<string> named = DirectoriesOf(configs);
        bool hasOwnData = named.Exists(directory => SharedDirectory.IsUsed(storage, directory));
        bool hasCluster = named.Exists(directory => SharedDirectory.BrokersIn(storage, directory).Any());
        return hasCluster && !hasOwnData ? TryLockNumbered(storage, configs) : TryLock(storage, configs);
    }

    /// <summary>What the next start would serve.</summary>
    /// <exception cref="IOException">The metadata is missing or damaged, or the cluster has other nodes.</exception>
    public FrozenCluster Freeze()
    {
        try
        {
            return Read();
        }
        catch (Exception e) when (e is MetadataException or LogDirectoryException)
        {
            throw new IOException(e.Message, e);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _locks.ForEach(held => held.Dispose());

    /// <summary>Locks the directories of brokers that this process has just stopped.</summary>
    internal static StoppedCluster Lock(IStorage storage, IReadOnlyList<BrokerConfig> configs) =>
        TryLock(storage, configs) ?? throw new IOException("Another process has taken the data directory.");

    /// <summary>Locks the directories that the settings name.</summary>
    internal static StoppedCluster? TryLock(IStorage storage, IReadOnlyList<BrokerConfig> configs) =>
        TryLockDirectories(storage, DirectoriesOf(configs));

    /// <summary>Locks the directories of <c>--brokers N</c>, given their settings or those of the single broker beside them.</summary>
    internal static StoppedCluster? TryLockNumbered(IStorage storage, IReadOnlyList<BrokerConfig> configs) => configs.Count > 1
        ? TryLock(storage, configs)
        : TryLockDirectories(storage, [.. DirectoriesOf(configs).SelectMany(directory => SharedDirectory.BrokersIn(storage, directory))]);

    internal static StoppedCluster? TryLockDirectories(IStorage storage, List<string> directories)
    {
        var cluster = new StoppedCluster(storage, directories);
        try
        {
            foreach (string directory in cluster.Directories)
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

    /// <summary>Whether a state file is known to have exactly the data of these directories.</summary>
    internal bool IsSavedIn(string file, CancellationToken cancellation)
    {
        if (!_storage.FileExists(file))
        {
            return false;
        }

        try
        {
            using FrozenCluster frozen = Freeze();
            SavedState state = frozen.Describe(withPasswords: true, cancellation);

            // Startup defaults come from a command's options, and not from the data.
            state.TopicDefaults = StateReader.ReadState(() => SeedFiles.Open(file)).TopicDefaults;
            return StateComparison.IsCopy(() => SeedFiles.Open(file), state, cancellation);
        }
        catch (IOException)
        {
            // A caller that needs a copy writes a new one, and reports the error then.
            return false;
        }
    }

    /// <summary>Takes back a restore that has failed. Returns whether one was pending.</summary>
    internal bool RollBack(RestoreFiles files)
    {
        PurgeDeleted();
        files.Recover();
        if (files.Pending is null)
        {
            return false;
        }

        files.RollBack(allowsRedo: false);
        return true;
    }

    /// <summary>Frees the space of deleted logs, which a start would do only after it has written to the disk.</summary>
    internal void PurgeDeleted() => Directories.ForEach(directory => StoredLogs.PurgeDeleted(_storage, directory));

    private static List<string> DirectoriesOf(IReadOnlyList<BrokerConfig> configs) => [.. configs
        .SelectMany(config => config.Storage.LogDirs.Append(config.Storage.MetadataLogDir))
        .OfType<string>()
        .Select(Path.GetFullPath)
        .Distinct()];

    private static bool IsMetadata(FrozenLog log) => log.Partition.Topic == TopicName.ClusterMetadata;

    private FrozenCluster Read()
    {
        MetadataImage? image = null;
        string? clusterId = null;
        List<FrozenLog> logs = [];
        Dictionary<int, FrozenNode> nodes = [];
        HashSet<string> unfinished = [];
        foreach (string directory in Directories)
        {
            if (MetaProperties.Read(_storage, directory) is not { NodeId: { } nodeId } properties)
            {
                DemandNoLogs(directory);
                continue;
            }

            clusterId ??= properties.ClusterId;
            if (properties.ClusterId is not null && properties.ClusterId != clusterId)
            {
                throw new IOException(
                    $"{directory} belongs to another cluster. Give the same --brokers, node.id and log.dirs as to the broker.");
            }

            nodes.TryAdd(nodeId, new FrozenNode());
            nodes[nodeId].Directories.Add(properties.DirectoryId);
            nodes[nodeId].WithRecords.UnionWith(StoredLogs.ReadEndOffsets(_storage, directory).Keys);
            unfinished.UnionWith(_storage.ReadAllText(Path.Combine(directory, SeedHost.MarksFile))?.Split('\n') ?? []);
            List<FrozenLog> found = StoredLogs.Read(_storage, directory, nodeId, properties.DirectoryId);
            logs.AddRange(found);
            if (found.Find(IsMetadata) is { } metadata)
            {
                string folder = Path.Combine(directory, LogDirectoryName.Of(metadata.Partition));
                image = FrozenCluster.Newer(image ?? MetadataImage.Empty, StoredMetadata.Read(_storage, folder, metadata));
            }
        }

        if (image is null && logs.Count > 0)
        {
            throw new IOException($"{Home} has no metadata log. Give the same log.dirs and metadata.log.dir as to the broker.");
        }

        image ??= MetadataImage.Empty;
        FrozenCluster.DemandWhole(image, [.. nodes.Keys]);
        var cluster = new FrozenCluster(image, logs, nodes);
        cluster.SkippedTopics.UnionWith(unfinished);
        return cluster;
    }

    // A start would adopt such logs, and a restore would then remove them without a copy.
    private void DemandNoLogs(string directory)
    {
        if (!StoredLogs.Read(_storage, directory, nodeId: -1).TrueForAll(IsMetadata))
        {
            throw new IOException(
                $"{directory} has logs but no {MetaProperties.FileName}. Start the broker once, which writes that file again.");
        }
    }
}
