using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Compat.Log.Cleaning;
using Compat.Log.Configuration;
using Compat.Log.Loading;
using Compat.Log.Moving;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log;

/// <summary>
/// A broker's logs in one or more log directories, except the metadata log, which the quorum opens. <see cref="Open"/> locks the
/// directories, <see cref="LoadLogs"/> opens the logs once the metadata is known, and <see cref="Start"/> starts the background tasks.
/// </summary>
public sealed partial class LogManager : ILogPlaces, ILogOwner, IDisposable
{
    private readonly LogContext _context;
    private readonly LogManagerOptions _options;
    private readonly Action _scheduleStartOffsets;
    private readonly Action _scheduleRecoveryPoints;
    private readonly Lock _creationLock = new();
    private readonly ConcurrentDictionary<TopicPartition, PartitionLog> _logs = new(StableOrder.Instance);
    private readonly ConcurrentDictionary<TopicPartition, LogDirectory> _directoryOf = new(StableOrder.Instance);

    // Logs that were moved aside and whose files are not deleted yet.
    private readonly ConcurrentDictionary<PartitionLog, bool> _deleted = new();

    private LogManager(LogContext context, LogManagerOptions options, IReadOnlyList<LogDirectory> directories, LogDirectory metadataDirectory)
    {
        MetadataDirectory = metadataDirectory;
        _context = context;
        _options = options;
        Directories = directories;
        Cleaner = new LogCleaner(context, () => Logs, _ => WriteCleanedOffsets(), options.Cleaner);
        Mover = new LogMover(context, this) { MoveBytesPerSecond = options.MoveBytesPerSecond };
        RecoveryThreadsPerDataDir = options.RecoveryThreadsPerDataDir;
        _scheduleStartOffsets = Coalesced(TimeSpan.Zero, WriteLogStartOffsets);
        _scheduleRecoveryPoints = Coalesced(RecoveryPointDelay, WriteRecoveryPoints);
    }

    /// <summary>Called when a directory has gone offline, after its logs were removed. Set once, before <see cref="LoadLogs"/>.</summary>
    public Action<LogDirectory>? OnDirectoryOffline { get; set; }

    /// <summary>Tells whether a partition has a replica on another broker, when its stored log is opened. Set once, before <see cref="LoadLogs"/>.</summary>
    internal Predicate<TopicPartition> HasOtherReplicas { get; set; } = _ => false;

    /// <summary>Returns the right id if a stored topic id is a damaged form of it; otherwise null. Set once, before <see cref="LoadLogs"/>.</summary>
    internal Func<TopicPartition, Uuid, Uuid?> FindDamagedTopicId { get; set; } = (_, _) => null;

    /// <summary>The log directories, in the order they were configured.</summary>
    public IReadOnlyList<LogDirectory> Directories { get; }

    /// <summary>The directory of the metadata log: one of the log directories, or a separate one.</summary>
    public LogDirectory MetadataDirectory { get; }

    /// <summary>Logs of one directory that <see cref="LoadLogs"/> opens at a time: <c>num.recovery.threads.per.data.dir</c>.</summary>
    public int RecoveryThreadsPerDataDir { get; set; }

    /// <summary>Compacts logs. It runs from <see cref="Start"/> to <see cref="Close(long)"/>.</summary>
    public LogCleaner Cleaner { get; }

    /// <summary>Moves logs between directories, in the same period.</summary>
    public LogMover Mover { get; }

    /// <summary>All open logs, in no particular order.</summary>
    public IEnumerable<PartitionLog> Logs => _logs.Select(entry => entry.Value);

    /// <summary>The number of open logs.</summary>
    public int Count => _logs.Count;

    /// <summary>The broker epoch of the last shutdown if all directories agree that it was clean; else -1 (KIP-966).</summary>
    public long PreviousBrokerEpoch
    {
        get
        {
            long epoch = Directories[0].CleanShutdownEpoch ?? -1;
            return Directories.All(directory => directory.IsOnline && directory.CleanShutdownEpoch == epoch) ? epoch : -1;
        }
    }

    /// <summary>Whether a log directory has the log of a topic.</summary>
    internal bool HasTopicLogs => Directories.Any(directory => MetadataPlace.HasTopicLogs(_context.Storage, directory.Path));

    Lock ILogPlaces.CreationLock => _creationLock;

    /// <summary>Creates and locks the log directories, and checks their owner.</summary>
    /// <exception cref="LogDirectoryException">
    /// A directory is in use by another broker or belongs to another cluster or node, or none of them can be used.
    /// </exception>
    public static LogManager Open(LogContext context, LogManagerOptions options)
    {
        MetadataPlace.Check(context.Storage, options);
        List<LogDirectory> directories = [];
        LogDirectory? metadataDirectory = null;
        try
        {
            foreach (string path in options.LogDirs)
            {
                if (directories.Find(directory => directory.IsAt(path)) is { } same)
                {
                    throw new LogDirectoryException($"log.dirs: {same.Path} and {path} are one directory.");
                }

                directories.Add(LogDirectory.Open(context, path, options));
                ThrowIfCopied(directories);
            }

            metadataDirectory = MetadataPlace.Open(context, options, directories);

            if (!directories.Exists(directory => directory.IsOnline))
            {
                throw new LogDirectoryException(
                    $"log.dirs: no log directory can be used: {string.Join("; ", directories.Select(directory => $"{directory.Path}: {directory.Failure!.Message}"))}",
                    directories.FirstOrDefault()?.Failure);
            }

            directories.Where(directory => !directory.IsOnline).ToList().ForEach(directory => directory.LogFailure());
            return new LogManager(context, options, directories, metadataDirectory);
        }
        catch
        {
            // The next start must find the directories unchanged.
            directories.ForEach(directory => directory.RestoreCleanShutdown(options.FlushOnClose));
            directories.ForEach(directory => directory.Dispose());
            metadataDirectory?.Dispose();
            throw;
        }
    }

    /// <summary>Refuses to start a new metadata log among the topic logs of a lost one.</summary>
    /// <exception cref="LogDirectoryException">The metadata log is gone, and this node alone had it.</exception>
    public void ThrowIfMetadataIsLost() => MetadataPlace.CheckNeighbours(_context.Storage, _options);

    /// <summary>Cordons the given log directories and uncordons the others (KIP-1066); true if anything changed.</summary>
    /// <param name="paths">Paths as in <see cref="StorageConfig.LogDirs"/>.</param>
    public bool Cordon(IReadOnlyCollection<string> paths)
    {
        bool hasChanged = false;
        foreach (LogDirectory directory in Directories)
        {
            bool isCordoned = paths.Contains(directory.Path);
            hasChanged |= isCordoned != directory.IsCordoned;
            directory.IsCordoned = isCordoned;
        }

        return hasChanged;
    }

    /// <summary>The log of a partition, if there is one here.</summary>
    public bool TryGet(TopicPartition partition, [NotNullWhen(true)] out PartitionLog? log) => _logs.TryGetValue(partition, out log);

    /// <summary>The directory that a partition's log is in, or null.</summary>
    public LogDirectory? DirectoryOf(TopicPartition partition) => _directoryOf.GetValueOrDefault(partition);

    /// <summary>
    /// Returns a partition's log, opening it if its directory exists. Otherwise creates it in its assigned log directory, or in
    /// the online, uncordoned one with the fewest logs.
    /// </summary>
    /// <param name="partition">The partition.</param>
    /// <param name="topicId">The topic's id; zero for none.</param>
    /// <param name="config">The settings of a log that is opened or created.</param>
    /// <param name="directoryId">The log directory that the metadata assigns to the log; zero for none.</param>
    /// <param name="isCopied">Whether another broker has the records, so that a log may begin empty although that directory is missing.</param>
    /// <exception cref="LogDirectoryException">The existing log belongs to a topic with another id.</exception>
    /// <exception cref="StorageFullException">The disk has no space for a log. The directory stays online.</exception>
    /// <exception cref="IOException">The device fails, which takes its directory offline, or the log is in an offline directory.</exception>
    public PartitionLog GetOrCreate(TopicPartition partition, Uuid topicId, LogConfig config, Uuid directoryId = default, bool isCopied = false)
    {
        if (_logs.TryGetValue(partition, out PartitionLog? existing))
        {
            return EnsureTopicId(existing, topicId);
        }

        lock (_creationLock)
        {
            return EnsureTopicId(_logs.GetValueOrDefault(partition) ?? OpenOrCreate(partition, topicId, config, directoryId, isCopied), topicId);
        }
    }

    /// <summary>
    /// Deletes a partition's log. A new log of the same name may be created as soon as this returns. The files are deleted after
    /// <c>file.delete.delay.ms</c>, so that in-flight responses can still read them.
    /// </summary>
    /// <returns>False when there is no such log.</returns>
    /// <exception cref="IOException">The device fails; the directory is offline then.</exception>
    public bool Delete(TopicPartition partition)
    {
        lock (_creationLock)
        {
            if (!_logs.TryRemove(partition, out PartitionLog? log) || SetDirectory(partition, null) is not { } directory)
            {
                return DeleteUnopened(partition);
            }

            Mover.Cancel(partition);
            _trimmed.TryRemove(partition, out _);
            directory.ForgetDeleted(log);
            directory.HasUnflushedRemoval = true;
            _deleted[log] = true;
            try
            {
                log.MoveAside(directory.AsidePathOf(partition));
            }
            catch (Exception exception) when (IsFailure(exception))
            {
                TakeOffline(directory, exception);
                throw AsIOException(exception);
            }

            long delayMs = _context.FreesAtOnce ? 0 : Math.Min(log.Config.FileDeleteDelayMs, int.MaxValue);
            _context.DeleteLater(TimeSpan.FromMilliseconds(delayMs), log.DirectoryPath, log.Delete, () => _deleted.TryRemove(log, out _));
            CheckpointDeletion();
            return true;
        }
    }

    void ILogPlaces.SetDirectory(TopicPartition partition, LogDirectory directory) => SetDirectory(partition, directory);

    void ILogPlaces.WriteAllCheckpoints(LogDirectory directory) => WriteAllCheckpoints(directory);

    // The metadata could not tell two directories with the same id apart.
    private static void ThrowIfCopied(List<LogDirectory> directories)
    {
        LogDirectory last = directories[^1];
        if (last.IsOnline && directories.Find(other => other != last && other.DirectoryId == last.DirectoryId) is { } original)
        {
            throw new LogDirectoryException(
                $"log.dirs: {original.Path} and {last.Path} have the same directory.id in {MetaProperties.FileName}, so one is a copy of the other: leave the copy out.");
        }
    }

    private static PartitionLog EnsureTopicId(PartitionLog log, Uuid topicId)
    {
        if (topicId != Uuid.Zero && log.TopicId == Uuid.Zero)
        {
            log.AssignTopicId(topicId);
        }

        if (topicId != Uuid.Zero && log.TopicId != topicId)
        {
            throw new LogDirectoryException($"The log {log} belongs to the topic with the id {log.TopicId}, not {topicId}.");
        }

        return log;
    }

    private PartitionLog OpenOrCreate(TopicPartition partition, Uuid topicId, LogConfig config, Uuid directoryId, bool isCopied)
    {
        FlushRemovals();
        while (true)
        {
            LogDirectory directory = ChooseDirectory(partition, topicId, directoryId, isCopied);
            try
            {
                PartitionLog log = OpenLog(directory, partition, topicId, config, isFound: false);
                CheckpointCreation();
                return log;
            }
            catch (IOException) when (!directory.IsOnline && Directories.Any(other => other.IsOnline)
                && directoryId == Uuid.Zero && !_context.Storage.DirectoryExists(directory.PathOfLog(partition)))
            {
                // Creating a log is often the first operation to hit a failed device. Nothing was written, so another directory takes the log.
            }
        }
    }

    // A power loss could bring a deleted log back beside its successor in another directory, and the next start could not tell them apart.
    private void FlushRemovals()
    {
        foreach (LogDirectory directory in Directories)
        {
            if (Directories.Count > 1 && directory is { HasUnflushedRemoval: true, IsOnline: true })
            {
                try
                {
                    _context.Storage.FlushDirectory(directory.Path);
                    directory.HasUnflushedRemoval = false;
                }
                catch (Exception exception) when (IsFailure(exception))
                {
                    TakeOffline(directory, exception);
                }
            }
        }
    }

    private PartitionLog OpenLog(LogDirectory directory, TopicPartition partition, Uuid topicId, LogConfig config, bool isFound)
    {
        string path = directory.PathOfLog(partition);
        bool isNew = false;
        try
        {
            isNew = !isFound && !_context.Storage.DirectoryExists(path);
            if (isNew)
            {
                directory.ThrowIfGone();
            }

            long formerEnd = directory.CheckpointedEndOf(partition);
            bool hadFolder = isNew && directory.MustHaveHad(partition);

            // A deleted log's folder can remain, if one of its files was open.
            if (isNew ? directory.MayHaveCheckpointOf(partition) : !isFound && directory.HasForgotten(partition))
            {
                // A new log must not inherit the checkpointed offsets of a deleted log with the same name.
                directory.Forget(partition);
                WriteAllCheckpoints(directory);
            }

            PartitionLog log = PartitionLog.Open(_context, path, new LogLoadOptions
            {
                Owner = this,
                TopicPartition = partition,
                TopicId = topicId,
                IsTopicIdRead = isFound,
                IsNew = isNew,
                Config = config,
                HasOtherReplicas = !isNew && HasOtherReplicas(partition),
                LogStartOffset = directory.LogStartOffsets.Loaded.GetValueOrDefault(partition),
                StartCheckpoint = directory.LogStartOffsets.State,
                RecoveryPoint = directory.RecoveryPoints.Loaded.GetValueOrDefault(partition),
                HighWatermark = directory.HighWatermarks.Loaded.GetValueOrDefault(partition),
                CleanedOffset = directory.CleanedOffsets.Loaded.TryGetValue(partition, out long cleanedOffset) ? cleanedOffset : null,
                CheckpointedEnd = formerEnd,
                MustHaveExisted = hadFolder,
                LastStop = directory.LastStop,
                WasEachMarkerFlushed = _lastRun is { IsOfEarlierRelease: false } run && run.Flushed.Contains(partition.Topic),
            });
            if (log.LoadReport.WasStartInDoubt)
            {
                directory.WarnOfStartOffsets();
            }

            if (log.StoredStart.NeedsEntry)
            {
                MarkTrimmed(log);
            }

            SetDirectory(partition, directory);
            _logs[partition] = log;
            _awaitingSpace.TryRemove(partition, out _);
            if (!directory.IsOnline && _logs.TryRemove(partition, out _))
            {
                // The directory failed before this log was registered, so TakeOffline did not close it.
                SetDirectory(partition, null);
                log.Abandon();
                throw new IOException($"The log directory {directory.Path} is offline.", directory.Failure);
            }

            return log;
        }
        catch (StorageFullException) when (isNew)
        {
            _context.Zeros.GiveUp();

            // Leave nothing behind, because the name may belong to another topic by the time there is space.
            _context.Storage.DeleteDirectory(path);
            throw;
        }
        catch (Exception exception) when (IsFailure(exception))
        {
            TakeOffline(directory, exception);
            throw AsIOException(exception);
        }
    }

    // A full disk is not a failure: it is still readable, and space may be freed.
    private static bool IsFailure(Exception exception) =>
        exception is IOException and not StorageFullException or UnauthorizedAccessException;

    // A directory that is no longer writable counts as a failed device.
    private static IOException AsIOException(Exception exception) => exception as IOException ?? new IOException(exception.Message, exception);

    private LogDirectory ChooseDirectory(TopicPartition partition, Uuid topicId, Uuid directoryId, bool isCopied)
    {
        List<LogDirectory> online = [.. Directories.Where(directory => directory.IsOnline)];
        if (online.Count == 0)
        {
            throw new IOException("No log directory is online.");
        }

        if (!isCopied)
        {
            Mover.ThrowIfOnlyCopied(partition, topicId);
        }

        if (Directories.Count == 1 && (directoryId == Uuid.Zero || directoryId == online[0].DirectoryId))
        {
            return online[0];
        }

        return online.Find(directory => _context.Storage.DirectoryExists(directory.PathOfLog(partition)))
            ?? online.Find(directory => directory.DirectoryId == directoryId)
            ?? DirectoryForNew(partition, online, directoryId, isCopied);
    }

    // An empty log must not replace one in an offline or unmounted directory, or its records would appear lost.
    private LogDirectory DirectoryForNew(TopicPartition partition, List<LogDirectory> online, Uuid directoryId, bool isCopied)
    {
        if (directoryId != Uuid.Zero && (online.Count < Directories.Count || !isCopied))
        {
            throw new IOException($"The log of {partition} is in the log directory with the id {directoryId}, which is offline or missing: is its disk mounted?");
        }

        if (Mover.TakePreferred(partition) is { IsOnline: true, IsCordoned: false } preferred)
        {
            return preferred;
        }

        // A replica that was assigned before all directories were cordoned still needs its log.
        return online.MinBy(directory => directory.IsCordoned ? int.MaxValue : directory.LogCount)!;
    }

    // Returns the previous directory. The counts spare each new log a scan of all others.
    private LogDirectory? SetDirectory(TopicPartition partition, LogDirectory? directory)
    {
        lock (_directoryOf)
        {
            LogDirectory? previous = _directoryOf.GetValueOrDefault(partition);
            previous?.LogCount -= 1;
            if (directory is null)
            {
                _directoryOf.TryRemove(partition, out _);
            }
            else
            {
                _directoryOf[partition] = directory;
                directory.LogCount++;
            }

            return previous;
        }
    }

    void ILogOwner.OnFailure(PartitionLog log, Exception exception)
    {
        if (log.TopicPartition.Topic == ClusterMetadataTopic)
        {
            MetadataDirectory.HasFailedMetadata = true;
        }

        // A late failure of a deleted log must not take the directory of its successor offline.
        if (_logs.GetValueOrDefault(log.TopicPartition) == log && _directoryOf.TryGetValue(log.TopicPartition, out LogDirectory? directory))
        {
            TakeOffline(directory, exception);
        }
    }

    // The directory's logs return storage errors from now on. The other directories keep serving.
    private void TakeOffline(LogDirectory directory, Exception exception)
    {
        if (!directory.IsOnline)
        {
            return;
        }

        directory.Fail(exception);
        foreach ((TopicPartition partition, LogDirectory each) in _directoryOf)
        {
            if (each == directory && _logs.TryRemove(partition, out PartitionLog? log))
            {
                SetDirectory(partition, null);
                _context.Later.Add(TimeSpan.Zero, log.Abandon);
            }
        }

        _context.Later.Add(TimeSpan.Zero, () => OnDirectoryOffline?.Invoke(directory));
    }
}
