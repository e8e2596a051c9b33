using Compat.Log.Checkpoints;
using Compat.Log.Loading;
using Compat.Log.Segments;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log;

/// <summary>One of a broker's log directories.</summary>
public sealed partial class LogDirectory : IDisposable
{
    internal const string LockName = ".lock";
    internal const string StartOffsetsName = "log-start-offset-checkpoint";
    internal const string RecoveryPointsName = "recovery-point-offset-checkpoint";

    private readonly LogContext _context;
    private readonly Lock _checkpointLock = new();
    private readonly HashSet<TopicPartition> _forgotten = [];
    private IDisposable? _lock;
    private RestartMarker? _restart;
    private volatile Exception? _failure;

    private LogDirectory(LogContext context, string path)
    {
        _context = context;
        Path = path;
        RecoveryPoints = new(context, PathOf(RecoveryPointsName), log => log.RecoveryPointToStore);
        LogStartOffsets = new(context, PathOf(StartOffsetsName), log => log.StoredStart.NeedsEntry ? log.StoredStart.Intended : null) { HasStartOffsets = true };
        HighWatermarks = new(context, PathOf("replication-offset-checkpoint"), log => log.HighWatermark);
        CleanedOffsets = new(context, PathOf("cleaner-offset-checkpoint"), log => log.CleanedOffset);
    }

    /// <summary>The path as it was configured.</summary>
    public string Path { get; }

    /// <summary>The absolute path, as clients name the directory.</summary>
    public string FullPath => System.IO.Path.TrimEndingDirectorySeparator(System.IO.Path.GetFullPath(Path));

    /// <summary>The directory's own id, from <c>meta.properties</c>.</summary>
    public Uuid DirectoryId { get; private set; }

    /// <summary>Whether it is usable. A failed directory stays offline until the broker restarts.</summary>
    public bool IsOnline => _failure is null;

    /// <summary>Whether it takes no new logs (KIP-1066).</summary>
    public bool IsCordoned { get; internal set; }

    /// <summary>The number of open logs in it.</summary>
    internal int LogCount { get; set; }

    /// <summary>Why it is offline, or null.</summary>
    public Exception? Failure => _failure;

    /// <summary>Whether it had no <c>meta.properties</c> when it was opened: it is new, the disk was replaced, or the file was deleted.</summary>
    public bool IsUnknown { get; private set; }

    /// <summary>Whether the last shutdown closed all its logs.</summary>
    public bool WasCleanlyShutDown { get; private set; }

    /// <summary>The broker epoch of the last clean shutdown, or null.</summary>
    public long? CleanShutdownEpoch { get; private set; }

    /// <summary>How the last process has left the logs.</summary>
    internal LastStop LastStop => (WasCleanlyShutDown, _restart) switch
    {
        (false, _) => LastStop.Crash,
        (true, null) => LastStop.Flushed,
        _ => LastStop.Unflushed,
    };

    /// <summary>Whether a log was moved aside and the directory not yet flushed, so that a power loss could bring the log back.</summary>
    internal bool HasUnflushedRemoval { get; set; }

    /// <summary>Whether a write or flush of its metadata log has failed. A clean shutdown marker would declare that log flushed.</summary>
    internal bool HasFailedMetadata { get; set; }

    /// <summary>The offsets below which logs are flushed.</summary>
    internal OffsetCheckpoint RecoveryPoints { get; }

    /// <summary>The start of each log that starts within its first segment.</summary>
    internal OffsetCheckpoint LogStartOffsets { get; }

    internal OffsetCheckpoint HighWatermarks { get; }

    /// <summary>The offsets below which compaction has seen every key.</summary>
    internal OffsetCheckpoint CleanedOffsets { get; }

    internal OffsetCheckpoint[] Checkpoints => [RecoveryPoints, LogStartOffsets, HighWatermarks, CleanedOffsets];

    private IStorage Storage => _context.Storage;

    /// <summary>The size and free space of the directory's volume.</summary>
    public StorageVolume Volume() => Storage.Volume(Path);

    /// <summary>Releases the directory's lock.</summary>
    public void Dispose()
    {
        _lock?.Dispose();
        _lock = null;
    }

    /// <summary>
    /// Creates the directory if it is missing, locks it, checks or writes its owner, and reads the checkpoints. After an I/O
    /// error, the directory is returned as offline.
    /// </summary>
    /// <param name="context">What all logs share.</param>
    /// <param name="path">The directory's path.</param>
    /// <param name="options">The cluster and node that own it.</param>
    /// <param name="id">The id that it gets if it has none; zero for a new one.</param>
    /// <exception cref="LogDirectoryException">Another broker uses it, or it belongs to another cluster or node.</exception>
    internal static LogDirectory Open(LogContext context, string path, LogManagerOptions options, Uuid id = default)
    {
        LogDirectory directory = new(context, path) { DirectoryId = id };
        try
        {
            directory.Open(options);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Logged by the caller, which fails if this is the only directory.
            directory._failure = exception;
        }
        catch
        {
            directory.Dispose();
            throw;
        }

        return directory;
    }

    /// <summary>Restores the directory's id from the metadata, after its <c>meta.properties</c> was lost.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void Identify(Uuid id)
    {
        DirectoryId = id;
        _owner = _owner! with { DirectoryId = id };
        _owner.Write(Storage, Path, _context.Time);
    }

    /// <summary>Deletes the newly written <c>meta.properties</c>, so that the next start also finds an unknown directory.</summary>
    internal void DeleteMetaProperties() => Storage.DeleteFile(PathOf(MetaProperties.FileName));

    /// <summary>Takes the directory offline.</summary>
    internal void Fail(Exception exception)
    {
        _failure ??= exception;
        LogFailure();
    }

    /// <summary>Logs why the directory is offline.</summary>
    internal void LogFailure() => LogMessages.DirectoryOffline(_context.Logger, Path, _failure!.Message, _failure);

    /// <summary>Writes checkpoints. The logs are enumerated under a lock, so that an older offset never overwrites a newer one.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    internal void Write(OffsetCheckpoint[] checkpoints, IEnumerable<TopicPartition> unopened, IEnumerable<PartitionLog> logs, bool flush)
    {
        lock (_checkpointLock)
        {
            OffsetCheckpoint.Write(_context, Path, checkpoints, unopened, logs, flush);
        }
    }

    /// <summary>Whether a checkpoint file may still have an offset of a partition that has no log here.</summary>
    internal bool MayHaveCheckpointOf(TopicPartition partition) =>
        _forgotten.Contains(partition) || Array.Exists(Checkpoints, checkpoint => checkpoint.Loaded.ContainsKey(partition));

    /// <summary>The highest offset that the checkpoints had for a partition at the start; 0 for none.</summary>
    internal long CheckpointedEndOf(TopicPartition partition) =>
        Math.Max(RecoveryPoints.Loaded.GetValueOrDefault(partition), HighWatermarks.Loaded.GetValueOrDefault(partition));

    /// <summary>Whether a missing log counts as lost: a checkpoint lists it, or the files that would list it are gone too.</summary>
    internal bool MustHaveHad(TopicPartition partition) =>
        IsUnknown || Array.Exists(Checkpoints, checkpoint => checkpoint.Loaded.ContainsKey(partition)) || (WasCleanlyShutDown && !RecoveryPoints.WasLoaded);

    /// <summary>Whether a partition's offsets were dropped, but may still be in the checkpoint files.</summary>
    internal bool HasForgotten(TopicPartition partition) => _forgotten.Contains(partition);

    /// <summary>Drops a partition's offsets. The checkpoint files lose them at their next write.</summary>
    internal void Forget(TopicPartition partition)
    {
        Array.ForEach(Checkpoints, checkpoint => checkpoint.Loaded.Remove(partition));
        _names.TryRemove(partition, out _);
        _forgotten.Add(partition);
    }

    /// <summary>Drops a log that checkpoints no longer visit. If none has stored an offset of it, a successor needs no new checkpoint files.</summary>
    internal void ForgetDeleted(PartitionLog log)
    {
        // A checkpoint that is being written may still include the log.
        using Lock.Scope checkpoints = _checkpointLock.EnterScope();
        if (log.WasCheckpointed || MayHaveCheckpointOf(log.TopicPartition))
        {
            Forget(log.TopicPartition);
        }
        else
        {
            _names.TryRemove(log.TopicPartition, out _);
        }
    }

    /// <summary>Records that the checkpoint files no longer contain removed partitions.</summary>
    internal void OnCheckpointsWritten() => _forgotten.Clear();

    /// <summary>Writes the marker that all logs were closed cleanly.</summary>
    internal void WriteCleanShutdown(long brokerEpoch, bool flush) =>
        CleanShutdownFile.Write(_context, Path, brokerEpoch, flush);

    /// <summary>Restores the previous clean shutdown marker when nothing has changed since. If the write fails, the next start recovers as after a crash.</summary>
    internal void RestoreCleanShutdown(bool flush)
    {
        if (!WasCleanlyShutDown || HasFailedMetadata)
        {
            return;
        }

        try
        {
            if (_restart is null)
            {
                WriteCleanShutdown(CleanShutdownEpoch ?? -1, flush);
            }
            else
            {
                _restart.Write(Storage, Path);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogMessages.TaskFailed(_context.Logger, Path, exception);
        }
    }

    private string PathOf(string fileName) => System.IO.Path.Combine(Path, fileName);

    private void Open(LogManagerOptions options)
    {
        if (!Storage.DirectoryExists(Path))
        {
            // Losing the name of the directory or of a parent would lose all its content.
            Action<string> create = options.FlushOnClose ? Storage.CreateDirectoryDurably : Storage.CreateDirectory;
            create(Path);
        }

        _lock = Storage.TryLock(PathOf(LockName))
            ?? throw new LogDirectoryException($"The log directory {Path} is in use by another broker: its .lock file is locked.") { IsLocked = true };
        _lockIdentity = Storage.IdentityOf(PathOf(LockName));
        CheckOwner(options);
        DetectCaseInsensitivity();

        // Deleted at once and durably: if this process crashes, the next start must not assume a clean shutdown.
        WasCleanlyShutDown = Storage.FileExists(PathOf(CleanShutdownFile.FileName));
        if (WasCleanlyShutDown)
        {
            CleanShutdownEpoch = CleanShutdownFile.ReadBrokerEpoch(Storage, PathOf(CleanShutdownFile.FileName));
            Storage.DeleteFile(PathOf(CleanShutdownFile.FileName));
            if (options.FlushOnClose)
            {
                Storage.FlushDirectory(Path);
            }
        }

        TakeRestartMarker();
        Array.ForEach(Checkpoints, checkpoint => checkpoint.Load(WasCleanlyShutDown));
    }

    private void TakeRestartMarker()
    {
        if (!Storage.FileExists(PathOf(RestartMarker.FileName)))
        {
            return;
        }

        _restart = RestartMarker.Read(Storage, Path);
        Storage.DeleteFile(PathOf(RestartMarker.FileName));
        if (_restart is not null)
        {
            WasCleanlyShutDown = true;
            CleanShutdownEpoch = _restart.BrokerEpoch;
        }
    }

    // The other nodes know what the directory should have, so a cluster goes on as if the file were missing.
    private MetaProperties? ReadOwner(LogManagerOptions options)
    {
        try
        {
            return MetaProperties.Read(Storage, Path);
        }
        catch (LogDirectoryException damage) when (damage.IsDamage)
        {
            if (!options.HasOtherNodes)
            {
                throw new LogDirectoryException($"{damage.Message} Restore the file from a backup, or delete it and the broker writes it again.", damage);
            }

            string kept = PathOf(MetaProperties.FileName + LogFileNames.DamagedSuffix);
            Storage.Rename(PathOf(MetaProperties.FileName), kept);
            LogMessages.MetaPropertiesPutAside(_context.Logger, damage.Message, kept);
            return null;
        }
    }

    private void CheckOwner(LogManagerOptions options)
    {
        MetaProperties? found = ReadOwner(options);
        if (found?.ClusterId is { } clusterId && clusterId != options.ClusterId)
        {
            throw new LogDirectoryException($"The log directory {Path} belongs to the cluster {clusterId}, not to {options.ClusterId} (cluster.id).");
        }

        if (found?.NodeId is { } nodeId && nodeId != options.NodeId)
        {
            throw new LogDirectoryException($"The log directory {Path} belongs to the node {nodeId}, not to {options.NodeId} (node.id). "
                + "To move its data to another id, run compat save FILE with the earlier options, and start with --from FILE and another log.dirs.");
        }

        IsUnknown = found is null;
        if (IsUnknown && MetadataPlace.HasLogs(Storage, Path))
        {
            LogMessages.MetaPropertiesRecreated(_context.Logger, PathOf(MetaProperties.FileName), options.ClusterId, options.NodeId);
        }

        DirectoryId = found is { DirectoryId: var known } && known != Uuid.Zero ? known : DirectoryId;
        DirectoryId = DirectoryId == Uuid.Zero ? _context.NextUuid() : DirectoryId;
        _owner = new MetaProperties(options.ClusterId, options.NodeId, DirectoryId);
        if (found != _owner)
        {
            // The metadata log is opened next, before the node sends anything, and it flushes the entries of its log directory.
            _owner.Write(Storage, Path, _context.Time, options.FlushOnClose, flushName: Path != MetadataPlace.PathOf(options));
        }
    }
}
