using System.Collections.Concurrent;
using Compat.Log.Checkpoints;
using Compat.Log.Configuration;
using Compat.Log.Files;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log.Moving;

/// <summary>
/// Moves replicas between log directories (KIP-113). It copies a log in the background, in pieces. The copy replaces the log once it has almost
/// caught up and the metadata names its directory. Only one log is copied at a time, because each copy has to keep up with its log until then.
/// </summary>
public sealed class LogMover
{
    /// <summary>The maximum number of preferred log directories stored for partitions without a local log.</summary>
    private const int MaxPreferred = 10_000;

    private const int MinPieceBytes = 4096;
    private const int PiecesPerSecond = 4;

    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan ConfirmationPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    private readonly LogContext _context;
    private readonly ILogPlaces _logs;
    private readonly ConcurrentDictionary<TopicPartition, LogMove> _moves = new(StableOrder.Instance);
    private readonly ConcurrentDictionary<TopicPartition, LogDirectory> _preferred = new();
    private readonly ConcurrentDictionary<TopicPartition, CopyWithoutLog> _copiesWithoutLog = new();

    // In request order.
    private readonly List<LogMove> _moveQueue = [];

    // Held during a copy step.
    private readonly Lock _moveLock = new();
    private ITimer? _moveTimer;

    internal LogMover(LogContext context, ILogPlaces logs) => (_context, _logs) = (context, logs);

    /// <summary>The maximum copy rate: <c>replica.alter.log.dirs.io.max.bytes.per.second</c>.</summary>
    public long MoveBytesPerSecond { get; set; }

    /// <summary>
    /// Called with the log directory that the metadata should name for a log: the target before the copy replaces the log, or the source if
    /// the move ends earlier. <see cref="ConfirmMove"/> confirms it. Without this callback, moves need no confirmation. Set once, before
    /// <see cref="LogManager.Start"/>.
    /// </summary>
    public Action<PartitionLog, LogDirectory>? OnAssignment { get; set; }

    /// <summary>The moves in progress.</summary>
    public IEnumerable<LogMove> Moves => _moves.Values;

    /// <summary>
    /// Starts to move a partition's log, or cancels a move if the log is already in that directory. A partition without a local log is
    /// later created in that directory.
    /// </summary>
    /// <param name="partition">The partition.</param>
    /// <param name="directory">The full path of a log directory.</param>
    /// <returns>
    /// INVALID_TOPIC_EXCEPTION if the name is too long for a future directory. LOG_DIR_NOT_FOUND if the path is not in log.dirs.
    /// KAFKA_STORAGE_ERROR if it is offline, or for a new move while any directory is offline, since that may hold an earlier copy.
    /// REPLICA_NOT_AVAILABLE without a local log. INVALID_REPLICA_ASSIGNMENT for a cordoned directory without the log.
    /// </returns>
    public ErrorCode Move(TopicPartition partition, string directory)
    {
        if (LogDirectoryName.Future(partition, _context.NextUniqueName()) is null)
        {
            return ErrorCode.InvalidTopicException;
        }

        if (_logs.Directories.FirstOrDefault(each => each.FullPath == Path.TrimEndingDirectorySeparator(directory)) is not { } target)
        {
            return ErrorCode.LogDirNotFound;
        }

        if (!target.IsOnline)
        {
            return ErrorCode.KafkaStorageError;
        }

        if (target.IsCordoned && _logs.DirectoryOf(partition) != target)
        {
            return ErrorCode.InvalidReplicaAssignment;
        }

        lock (_logs.CreationLock)
        {
            if (!_logs.TryGet(partition, out PartitionLog? log))
            {
                Prefer(partition, target);
                return ErrorCode.ReplicaNotAvailable;
            }

            if (_moves.TryGetValue(partition, out LogMove? move) && move.Target != target)
            {
                Cancel(partition);
            }

            if (_logs.DirectoryOf(partition) is not { } source || source == target || _moves.ContainsKey(partition))
            {
                return ErrorCode.None;
            }

            if (_logs.Directories.Any(each => !each.IsOnline))
            {
                return ErrorCode.KafkaStorageError;
            }

            BeginMove(log, source, target);
            return ErrorCode.None;
        }
    }

    /// <summary>The log directory that the metadata should name for a partition: the log's, or that of a copy about to replace it.</summary>
    public LogDirectory? AssignedDirectoryOf(TopicPartition partition) =>
        _moves.TryGetValue(partition, out LogMove? move) && move.IsAnnounced ? move.Target : _logs.DirectoryOf(partition);

    /// <summary>Records that the metadata names a log directory for a partition, so that a waiting copy there may replace the log.</summary>
    public void ConfirmMove(TopicPartition partition, Uuid directoryId)
    {
        if (_moves.TryGetValue(partition, out LogMove? move) && move.IsAnnounced && move.Target.DirectoryId == directoryId)
        {
            move.IsConfirmed = true;
            Wake(move);
        }
    }

    internal void Start()
    {
        _moveTimer = _context.Time.CreateTimer(_ => ContinueMoves(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _moveTimer.Change(MinPause, Timeout.InfiniteTimeSpan);
    }

    /// <summary>
    /// Stops the moves; the next startup restarts them. If the metadata may already name the target, the copy is completed first, because
    /// Apache Kafka would treat it as the log.
    /// </summary>
    internal void Stop()
    {
        _moveTimer?.Dispose();
        lock (_moveLock)
        {
            lock (_moveQueue)
            {
                _moveQueue.Clear();
            }

            foreach (LogMove move in _moves.Values.Where(move => move.IsAnnounced))
            {
                _context.Try(move.Log, () =>
                {
                    if (!move.Log.TryComplete(move.Copy))
                    {
                        move.Copy.Delete();
                    }
                });
            }
        }
    }

    // The move's next step deletes the copy, because a write to it may be in progress.
    internal void Cancel(TopicPartition partition)
    {
        if (_moves.TryRemove(partition, out LogMove? move))
        {
            move.IsCancelled = true;
            Wake(move);
        }
    }

    /// <summary>
    /// Restarts a move that a shutdown interrupted, because the copy may lack anything. If the log itself is missing, the copy is kept and
    /// no new log is created: the log's disk may just not be mounted.
    /// </summary>
    internal void Resume(LogDirectory directory, string name, TopicPartition partition, Func<FoundLog, LogConfig?> configOf)
    {
        string path = Path.Combine(directory.Path, name);
        if (_logs.TryGet(partition, out PartitionLog? log) && _logs.DirectoryOf(partition) is { } source)
        {
            Cancel(partition);
            _context.DeleteLater(TimeSpan.Zero, path);
            if (source != directory)
            {
                BeginMove(log, source, directory);
            }

            return;
        }

        LogMessages.DirectoryLeftAlone(_context.Logger, directory.Path, name);
        Uuid topicId = PartitionMetadataFile.Read(_context.Storage, Path.Combine(path, LogFiles.TopicId.Name));
        if (configOf(new FoundLog(partition, topicId, directory.DirectoryId)) is not null)
        {
            _copiesWithoutLog[partition] = new CopyWithoutLog(path, topicId);
        }
    }

    internal void ThrowIfOnlyCopied(TopicPartition partition, Uuid topicId)
    {
        if (_copiesWithoutLog.TryGetValue(partition, out CopyWithoutLog? copy) && (copy.TopicId == topicId || copy.TopicId == Uuid.Zero))
        {
            throw new IOException(
                $"The log of {partition} is missing. Check that the disk it was moving from is mounted. {copy.Path} is a copy that may lack its last records. "
                + $"If the original is lost, rename the copy to {LogDirectoryName.Of(partition)} while the broker is stopped.");
        }
    }

    /// <summary>Removes and returns the directory that a move requested before the partition had a local log.</summary>
    internal LogDirectory? TakePreferred(TopicPartition partition) => _preferred.TryRemove(partition, out LogDirectory? directory) ? directory : null;

    /// <summary>Whether a copy is replacing its log in a directory at this moment, so that the directory's checkpoints need the log.</summary>
    internal bool IsArriving(TopicPartition partition, LogDirectory directory) =>
        !_moves.IsEmpty && _moves.TryGetValue(partition, out LogMove? move) && move.IsArriving && move.Target == directory;

    private void Prefer(TopicPartition partition, LogDirectory directory)
    {
        if (_preferred.Count < MaxPreferred || _preferred.ContainsKey(partition))
        {
            _preferred[partition] = directory;
        }
    }

    // The creation lock is held, or no other thread has started yet.
    private void BeginMove(PartitionLog log, LogDirectory source, LogDirectory target)
    {
        string name = LogDirectoryName.Future(log.TopicPartition, _context.NextUniqueName())!;
        LogMove move = new(log, source, target, new LogCopy(_context.Storage, log, Path.Combine(target.Path, name)));
        _moves[log.TopicPartition] = move;

        // The next startup must know of the move even while it is queued. A failure here recurs in the first step.
        _context.Try(log, move.Copy.Mark);
        lock (_moveQueue)
        {
            _moveQueue.Add(move);
            Wake(move);
        }
    }

    private void Wake(LogMove move)
    {
        lock (_moveQueue)
        {
            move.DueTimestamp = 0;
            _moveTimer?.Change(MinPause, Timeout.InfiniteTimeSpan);
        }
    }

    private void ContinueMoves()
    {
        lock (_moveLock)
        {
            if (NextMove() is { } move)
            {
                TimeSpan pause = TryStep(move, out bool isOver);
                lock (_moveQueue)
                {
                    if (isOver)
                    {
                        _moveQueue.Remove(move);
                    }
                }

                _moveTimer!.Change(pause > MinPause ? pause : MinPause, Timeout.InfiniteTimeSpan);
            }
        }
    }

    // The first move that is due. If none is, the timer is set for the earliest one.
    private LogMove? NextMove()
    {
        lock (_moveQueue)
        {
            long now = _context.Time.GetTimestamp();
            if (_moveQueue.Find(move => move.DueTimestamp <= now) is { } due)
            {
                return due;
            }

            if (_moveQueue.Count > 0)
            {
                TimeSpan pause = _context.Time.GetElapsedTime(now, _moveQueue.Min(move => move.DueTimestamp));
                _moveTimer!.Change(pause > MinPause ? pause : MinPause, Timeout.InfiniteTimeSpan);
            }

            return null;
        }
    }

    private void Wait(LogMove move, TimeSpan pause) =>
        move.DueTimestamp = _context.Time.GetTimestamp() + (long)(pause.TotalSeconds * _context.Time.TimestampFrequency);

    // Returns the pause before the next step of any move.
    private TimeSpan TryStep(LogMove move, out bool isOver)
    {
        isOver = false;
        try
        {
            return Step(move, out isOver);
        }
        catch (StorageFullException exception)
        {
            WaitForDiskSpace(move, exception.Message);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            isOver = true;

            // Deleting the topic cancels its move and removes the files under this step.
            if (!move.IsCancelled)
            {
                LogMessages.MoveFailed(_context.Logger, move.TopicPartition, move.Target.Path, exception);
            }

            EndMove(move);
        }

        return TimeSpan.Zero;
    }

    private TimeSpan Step(LogMove move, out bool isOver)
    {
        isOver = move.IsCancelled || move.Log.IsClosed || move.Log.IsFailed || !move.Target.IsOnline;
        if (isOver)
        {
            EndMove(move);
            return TimeSpan.Zero;
        }

        long rate = MoveBytesPerSecond;
        if (rate <= 0)
        {
            return MaxPause;
        }

        // The copy must fit, or it would take the space that the target's logs need for appends.
        long freeBytes = move.Target.Volume().UsableBytes;
        if (freeBytes >= 0 && freeBytes < move.Copy.Missing)
        {
            throw new StorageFullException($"{freeBytes} bytes are free, and {move.Copy.Missing} are needed.");
        }

        move.IsTargetFull = false;
        int copied = move.Copy.CopyPiece((int)Math.Clamp(rate / PiecesPerSecond, MinPieceBytes, LogCopy.MaxPieceBytes));
        isOver = move.Copy.Missing <= LogCopy.MaxPieceBytes && IsConfirmed(move) && TryPutInPlace(move);
        return TimeSpan.FromSeconds(Math.Min((double)copied / rate, MaxPause.TotalSeconds));
    }

    /// <summary>
    /// Whether the metadata names the target. It must before the copy replaces the log. Then the next startup never creates a new log in
    /// the source directory, whichever directory is missing.
    /// </summary>
    private bool IsConfirmed(LogMove move)
    {
        if (move.IsConfirmed || OnAssignment is not { } assign)
        {
            return true;
        }

        Wait(move, ConfirmationPause);
        if (!move.IsAnnounced)
        {
            move.IsAnnounced = true;
            assign(move.Log, move.Target);
        }

        return move.IsConfirmed;
    }

    private void WaitForDiskSpace(LogMove move, string reason)
    {
        if (!move.IsTargetFull)
        {
            LogMessages.MoveWithoutSpace(_context.Logger, move.TopicPartition, move.Target.Path, reason);
        }

        move.IsTargetFull = true;
        Wait(move, MaxPause);
        if (move.Copy.Size > 0 || move.IsAnnounced)
        {
            Retract(move);
            _context.Try(move.Log, move.Copy.Mark);
        }
    }

    private void EndMove(LogMove move)
    {
        _moves.TryRemove(new KeyValuePair<TopicPartition, LogMove>(move.TopicPartition, move));
        Retract(move);
    }

    // The copy of a failed log is kept, because it may be the best remaining data.
    private void Retract(LogMove move)
    {
        move.IsAnnounced = false;
        move.IsConfirmed = false;
        if (!move.Log.IsClosed || move.Log.IsFailed)
        {
            // Another move of the log may have replaced this one and may already be announced.
            OnAssignment?.Invoke(move.Log, AssignedDirectoryOf(move.TopicPartition) ?? move.Source);
        }

        if (!move.Log.IsFailed && move.Target.IsOnline)
        {
            _context.Try(move.Log, move.Copy.Delete);
        }
    }

    private bool TryPutInPlace(LogMove move)
    {
        move.Copy.Prepare();
        TopicPartition partition = move.TopicPartition;
        string former;
        lock (_logs.CreationLock)
        {
            if (move.IsCancelled || !_logs.TryGet(partition, out PartitionLog? log) || log != move.Log)
            {
                return false;
            }

            former = move.Source.AsidePathOf(partition);
            move.IsArriving = true;
            try
            {
                // No other file stores the log start offset.
                _logs.WriteAllCheckpoints(move.Target);
                if (!move.Log.TryMoveTo(move.Copy, move.Target.PathOfLog(partition), former))
                {
                    return false;
                }

                _logs.SetDirectory(partition, move.Target);
                move.Source.Forget(partition);
                _moves.TryRemove(partition, out _);
            }
            finally
            {
                move.IsArriving = false;
            }
        }

        LogMessages.Moved(_context.Logger, partition, move.Target.Path);
        TimeSpan delay = TimeSpan.FromMilliseconds(Math.Min(move.Log.Config.FileDeleteDelayMs, int.MaxValue));
        _context.DeleteLater(delay, former);
        return true;
    }

    private sealed record CopyWithoutLog(string Path, Uuid TopicId);
}
