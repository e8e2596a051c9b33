using Compat.Log.Checkpoints;
using Compat.Log.Configuration;
using Compat.Log.Files;
using Compat.Log.Loading;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log;

/// <summary>Opens the logs that are found at startup.</summary>
public sealed partial class LogManager
{
    private const string ClusterMetadataTopic = "__cluster_metadata";

    // Reading a smaller segment again costs less than rolling and flushing it.
    private const int MinRecoveredBytesToRoll = 4 << 20;

    /// <summary>
    /// Opens all logs that are not open yet. A log that belongs to no topic is moved aside and kept, unless its topic is known to be deleted.
    /// Deletions from before the last shutdown are completed.
    /// </summary>
    /// <param name="configOf">
    /// The settings of a log by its topic and id, or null when the metadata has no such partition for this broker.
    /// Called from several threads.
    /// </param>
    /// <param name="onlyCopies">
    /// The ids of the log directories that, by the metadata, have a partition that no other broker leads, each with one such partition.
    /// </param>
    /// <param name="isDeleted">Whether the metadata has the deletion of the topic with an id. Called from several threads.</param>
    /// <exception cref="IOException">The last directory that was online has failed.</exception>
    /// <exception cref="LogDirectoryException">Two directories have a log of the same partition.</exception>
    public void LoadLogs(Func<FoundLog, LogConfig?> configOf, IReadOnlyDictionary<Uuid, TopicPartition>? onlyCopies = null, Predicate<Uuid>? isDeleted = null)
    {
        foreach ((Uuid id, TopicPartition partition) in onlyCopies ?? new Dictionary<Uuid, TopicPartition>())
        {
            if (!Directories.Any(directory => directory.DirectoryId == id))
            {
                RefuseMountPoints(partition);
            }
        }

        List<(LogDirectory Directory, string Name)> found = [];
        foreach (LogDirectory directory in Directories)
        {
            if (directory.IsOnline)
            {
                found.AddRange(_context.Storage.List(directory.Path)
                    .Where(entry => entry.IsDirectory && !IsOfQuorum(entry.Name))
                    .Select(entry => (directory, FinishRemoval(directory, entry.Name))));
            }
        }

        found.ForEach(each =>
        {
            if (IsCurrentLog(each.Name, out TopicPartition partition))
            {
                each.Directory.Found(partition, each.Name);
            }
        });
        HashSet<FoundLog> outdated = [];
        HashSet<string> duplicates = found.Count > 1 ? FindDuplicates(found, configOf, outdated) : [];
        _hasStartedLoading = true;
        if (found.Count > 0)
        {
            LoadInParallel(found, duplicates, log => outdated.Contains(log) ? null : configOf(log), isDeleted ?? (_ => false));
        }

        found.ForEach(each => ForgetIfRemoved(each.Directory, each.Name));

        foreach ((LogDirectory directory, string name) in found)
        {
            if (directory.IsOnline && LogDirectoryName.TryParse(name, out TopicPartition partition, out LogDirectoryKind kind) && kind == LogDirectoryKind.Future)
            {
                Mover.Resume(directory, name, partition, configOf);
            }
        }

        if (!Directories.Any(directory => directory.IsOnline))
        {
            throw new IOException("No log directory is online.", Directories[0].Failure);
        }

        _hasLoaded = true;
        if (found.Count > 0)
        {
            RollLargeSegments();
        }
    }

    // The checkpointed offsets are those of the removed log. Its successor has lost none of them.
    private void ForgetIfRemoved(LogDirectory directory, string name)
    {
        if (!LogDirectoryName.TryParse(name, out TopicPartition partition, out LogDirectoryKind kind) || kind is not (LogDirectoryKind.Current or LogDirectoryKind.Deleted))
        {
            return;
        }

        bool isInUse = DirectoryOf(partition) == directory || _awaitingSpace.GetValueOrDefault(partition) == directory;
        if (!isInUse && directory.MayHaveCheckpointOf(partition))
        {
            directory.Forget(partition);
        }
    }

    // Recovery always reads the whole active segment. A rolled one is flushed in the background, so the next recovery skips it.
    // Kafka and earlier releases do not roll early, and their last segment would stay until the next append.
    private static bool NeedsRoll(PartitionLog log, LogDirectory directory)
    {
        int size = log.Segments.Active.Size;
        return size > log.Config.EarlyRollBytes || (!directory.WasCleanlyShutDown && size >= MinRecoveredBytesToRoll);
    }

    private void RollLargeSegments()
    {
        foreach (PartitionLog log in Logs)
        {
            if (DirectoryOf(log.TopicPartition) is not { } directory || !NeedsRoll(log, directory))
            {
                continue;
            }

            try
            {
                log.Roll();
            }
            catch (StorageFullException)
            {
                // The segment stays active, which only costs time at the next recovery.
            }
            catch (ObjectDisposedException) when (!directory.IsOnline)
            {
                // The flush of an earlier log has failed meanwhile.
            }
            catch (Exception exception) when (IsFailure(exception))
            {
                TakeOffline(directory, exception);
            }
        }
    }

    // Returns the name that a found directory has afterwards. A partly removed log must not be opened, even if the metadata has its partition.
    private string FinishRemoval(LogDirectory directory, string name)
    {
        string path = Path.Combine(directory.Path, name);
        if (!IsCurrentLog(name, out TopicPartition partition) || !DirectoryRemoval.WasInterrupted(_context.Storage, path))
        {
            return name;
        }

        string aside = directory.AsidePathOf(partition);
        try
        {
            _context.Storage.MoveAside(path, aside, LogFiles.TopicId.Name);
        }
        catch (Exception exception) when (IsFailure(exception))
        {
            TakeOffline(directory, exception);
        }

        return Path.GetFileName(aside);
    }

    // A separate method, so that a start without logs does not load the assembly of Parallel.
    private void LoadInParallel(
        List<(LogDirectory Directory, string Name)> found, HashSet<string> duplicates, Func<FoundLog, LogConfig?> configOf, Predicate<Uuid> isDeleted)
    {
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = Math.Max(1, RecoveryThreadsPerDataDir) * Directories.Count };
        Parallel.ForEach(found, parallel, each => Load(each.Directory, each.Name, duplicates.Contains(UsualName(each.Name)), configOf, isDeleted));
    }

    // Data written to an empty mount point would be hidden when the disk is mounted again.
    private void RefuseMountPoints(TopicPartition missing)
    {
        foreach (LogDirectory directory in Directories.Where(directory => directory.IsOnline && directory.IsUnknown))
        {
            if (Directories.Any(other => other.IsOnline && !other.IsUnknown) && !MetadataPlace.HasLogs(_context.Storage, directory.Path))
            {
                directory.DeleteMetaProperties();
                TakeOffline(directory, new IOException(
                    $"{directory.Path} is empty, and the log directory that had the only copy of {missing} is missing: is the disk mounted? If it is lost, delete the topics that were on it."));
            }
        }
    }

    // Duplicates arise when a disk was missing and its partitions were recreated on another. The metadata decides which log counts. If it names no
    // directory, the log with the topic id counts, because a power loss can leave a deleted log without its id. Otherwise an operator decides.
    private HashSet<string> FindDuplicates(List<(LogDirectory Directory, string Name)> found, Func<FoundLog, LogConfig?> configOf, HashSet<FoundLog> outdated)
    {
        HashSet<string> duplicates = [];
        foreach (IGrouping<string, (LogDirectory Directory, string Name)> same in found.GroupBy(each => UsualName(each.Name)).Where(same => same.Skip(1).Any()))
        {
            if (!IsCurrentLog(same.Key, out TopicPartition partition))
            {
                continue;
            }

            // The other copy is moved aside, like any log that belongs to no topic.
            duplicates.Add(same.Key);
            List<(string Path, FoundLog Log)> claimed =
                [.. same.Select(each => (each.Directory.Path, Log: Found(each.Directory, partition, isDuplicate: true))).Where(each => configOf(each.Log) is not null)];
            if (claimed.Exists(each => each.Log.TopicId != Uuid.Zero))
            {
                outdated.UnionWith(claimed.Select(each => each.Log).Where(log => log.TopicId == Uuid.Zero));
                claimed.RemoveAll(each => outdated.Contains(each.Log));
            }

            if (claimed.Count > 1)
            {
                throw new LogDirectoryException($"The log of {partition} is both in {claimed[0].Path} and in {claimed[1].Path}: move the outdated copy out of its log directory.");
            }
        }

        return duplicates;
    }

    /// <summary>Whether a directory has the log of the metadata quorum, which opens it itself.</summary>
    private static bool IsOfQuorum(string name) => IsCurrentLog(name, out TopicPartition partition) && partition.Topic == ClusterMetadataTopic;

    private static string UsualName(string name) => IsCurrentLog(name, out TopicPartition partition) ? LogDirectoryName.Of(partition) : name;

    private static bool IsCurrentLog(string name, out TopicPartition partition) =>
        LogDirectoryName.TryParse(name, out partition, out LogDirectoryKind kind) && kind == LogDirectoryKind.Current;

    private FoundLog Found(LogDirectory directory, TopicPartition partition, bool isDuplicate)
    {
        string path = directory.PathOfLog(partition);
        Uuid topicId = PartitionMetadataFile.Read(_context.Storage, Path.Combine(path, LogFiles.TopicId.Name));
        if (FindDamagedTopicId(partition, topicId) is { } right)
        {
            LogMessages.TopicIdCorrected(_context.Logger, path, topicId, right);
            PartitionMetadataFile.Replace(_context.Storage, Path.Combine(path, LogFiles.TopicId.Name), right);
            topicId = right;
        }

        return new FoundLog(partition, topicId, isDuplicate ? directory.DirectoryId : Uuid.Zero)
        {
            LeaderEpochWithoutId = topicId == Uuid.Zero ? LostTopicId.FindLeaderEpoch(_context.Storage, path) : null,
        };
    }

    private void Load(LogDirectory directory, string name, bool isDuplicate, Func<FoundLog, LogConfig?> configOf, Predicate<Uuid> isDeleted)
    {
        if (!LogDirectoryName.TryParse(name, out TopicPartition partition, out LogDirectoryKind kind))
        {
            if (!IsExpectedFolder(directory, name))
            {
                LogMessages.UnknownDirectory(_context.Logger, directory.Path, name);
            }

            return;
        }

        switch (kind)
        {
            case LogDirectoryKind.Deleted:
                directory.HasUnflushedRemoval = true;
                _context.DeleteLater(TimeSpan.Zero, Path.Combine(directory.Path, name));
                break;
            case LogDirectoryKind.Current when _directoryOf.GetValueOrDefault(partition) != directory && directory.IsOnline:
                LoadCurrent(directory, partition, isDuplicate, configOf, isDeleted);
                break;
            case LogDirectoryKind.Stray:
                LogMessages.DirectoryLeftAlone(_context.Logger, directory.Path, name);
                break;
        }
    }

    // File systems create the named folders at the root of a volume. Each broker of --brokers has a log directory inside this one.
    private bool IsExpectedFolder(LogDirectory directory, string name) =>
        name is "lost+found" or ".snapshot" || _context.Storage.FileExists(Path.Combine(directory.Path, name, MetaProperties.FileName));

    // A power failure leaves this of a log that was never flushed.
    private bool HasOnlyEmptyFiles(string path) => _context.Storage.List(path)
        .All(entry => !entry.IsDirectory && _context.Storage.CurrentLength(Path.Combine(path, entry.Name), entry.Length) == 0);

    private void DeleteFolder(LogDirectory directory, TopicPartition partition)
    {
        directory.HasUnflushedRemoval = true;
        string aside = directory.AsidePathOf(partition);
        _context.Storage.MoveAside(directory.PathOfLog(partition), aside, LogFiles.TopicId.Name);
        _context.DeleteLater(TimeSpan.Zero, aside);
    }

    private void LoadCurrent(LogDirectory directory, TopicPartition partition, bool isDuplicate, Func<FoundLog, LogConfig?> configOf, Predicate<Uuid> isDeleted)
    {
        try
        {
            FoundLog found = Found(directory, partition, isDuplicate);
            if (configOf(found) is { } config)
            {
                OpenLog(directory, partition, found.TopicId, config, isFound: true);
                return;
            }

            string path = directory.PathOfLog(partition);
            if (found.TopicId == Uuid.Zero ? !isDuplicate && HasOnlyEmptyFiles(path) : isDeleted(found.TopicId))
            {
                DeleteFolder(directory, partition);
                return;
            }

            string aside = directory.AsidePathOf(partition, LogDirectoryKind.Stray);
            _context.Storage.Rename(path, aside);
            directory.HasUnflushedRemoval = true;
            LogMessages.StrayLog(_context.Logger, partition, found.TopicId, directory.Path, Path.GetFileName(aside));
        }
        catch (StorageFullException exception)
        {
            OpenLater(directory, partition, exception);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            TakeOffline(directory, exception);
        }
    }
}
