using System.Collections.Concurrent;
using Compat.Log.Checkpoints;
using Compat.Log.Configuration;
using Compat.Log.Storage;
using Compat.Wire;

namespace Compat.Log.Moving;

/// <summary>
/// Moves replicas between log directories (KIP-113). The copy is made in the background, a piece at a time, and replaces the log once it lacks
/// little and the metadata names its directory. One log is copied at a time, since each copy has to keep up with its log until then.
/// </summary>
public sealed class LogMover
{
    /// <summary>Most partitions without a log here of which a log directory is remembered.</summary>
    private const int MaxPreferred = 10_000;

    private const int LeastPieceBytes = 4096;
    private const int PiecesPerSecond = 4;

    private static readonly TimeSpan LeastPause = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan ConfirmationPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    private readonly LogContext _context;
    private readonly ILogPlaces _logs;
    private readonly ConcurrentDictionary<TopicPartition, LogMove> _moves = new();
    private readonly ConcurrentDictionary<TopicPartition, LogDirectory> _preferred = new();
    private readonly ConcurrentDictionary<TopicPartition, CopyWithoutLog> _copiesWithoutLog = new();

    // In the order in which they were asked for.
    private readonly List<LogMove> _moveQueue = [];

    // Held while a copy is worked on.
    private readonly Lock _moveLock = new();
    private ITimer? _moveTimer;

    internal LogMover(LogContext context, ILogPlaces logs) => (_context, _logs) = (context, logs);

    /// <summary>The most bytes a second that moves copy, <c>replica.alter.log.dirs.io.max.bytes.per.second</c>.</summary>
    public long MoveBytesPerSecond { get; set; }

    /// <summary>
    /// Called with the log directory that the metadata is to name for a log: where a move goes, before the copy takes the log's place, and where
    /// the log is when its move has ended before that. <see cref="ConfirmMove"/> is the answer; without this, moves need none. Set once,
    /// before <see cref="LogManager.Start"/>.
    /// </summary>
    public Action<PartitionLog, LogDirectory>? OnAssignment { get; set; }

    /// <summary>The replicas that are on their way.</summary>
    public IEnumerable<LogMove> Moves => _moves.Values;

    /// <summary>
    /// Begins to move a partition's log, or ends a move by naming the directory that the log is in. A partition without a log here is made in that
    /// directory if it comes.
    /// </summary>
    /// <param name="partition">The partition.</param>
    /// <param name="directory">The full path of a log directory.</param>
    /// <returns>
    /// INVALID_TOPIC_EXCEPTION for a name that is too long for the directory of a copy, LOG_DIR_NOT_FOUND for a path that is none of log.dirs,
    /// KAFKA_STORAGE_ERROR for one that is offline, and for a new move while any is: an earlier copy may be in it. REPLICA_NOT_AVAILABLE without
    /// such a log. INVALID_REPLICA_ASSIGNMENT for a cordoned directory that does not have the log.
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

    /// <summary>The log directory that the metadata is to name for a partition: the one of its log, or the one where its copy is about to replace it.</summary>
    public LogDirectory? AssignedDirectoryOf(TopicPartition partition) =>
        _moves.TryGetValue(partition, out LogMove? move) && move.IsAnnounced ? move.Target : _logs.DirectoryOf(partition);

    /// <summary>Notes that the metadata names a log directory for a partition, so that a copy which is about to arrive there may take the log's place.</summary>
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
        _moveTimer.Change(LeastPause, Timeout.InfiniteTimeSpan);
    }

    /// <summary>
    /// Ends the work; the next start restarts the copies. Where the metadata may already name the target, the copy is completed: Apache Kafka
    /// would take it for the log.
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

    // Its copy is deleted by the next look at it, since it may just be written to.
    internal void Cancel(TopicPartition partition)
    {
        if (_moves.TryRemove(partition, out LogMove? move))
        {
            move.IsCancelled = true;
            Wake(move);
        }
    }

    /// <summary>
    /// Continues a move that a stop has interrupted. The copy may lack anything, so it is restarted. Where the log itself is missing, the copy
    /// is kept, and no new log is made in place of the one that may only not be mounted.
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
        Uuid topicId = PartitionMetadataFile.Read(_context.Storage, Path.Combine(path, PartitionMetadataFile.FileName));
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
                $"The log of {partition} is missing: is the disk mounted that it was moving from? {copy.Path} is a copy that may lack its last records. "
                + $"If there is nothing better, rename it to {LogDirectoryName.Of(partition)} while the broker is stopped.");
        }
    }

    /// <summary>The directory that a move has asked for before the partition had a log here; it counts once.</summary>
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

        // However long others come first, the next start has to know of it. What fails is met again by the work.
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
            _moveTimer?.Change(LeastPause, Timeout.InfiniteTimeSpan);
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

                _moveTimer!.Change(pause > LeastPause ? pause : LeastPause, Timeout.InfiniteTimeSpan);
            }
        }
    }

    // The first one that does not wait. When all do, the timer is set for the next.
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
                _moveTimer!.Change(pause > LeastPause ? pause : LeastPause, Timeout.InfiniteTimeSpan);
            }

            return null;
        }
    }

    private void Wait(LogMove move, TimeSpan pause) =>
        move.DueTimestamp = _context.Time.GetTimestamp() + (long)(pause.TotalSeconds * _context.Time.TimestampFrequency);

    // Returns how long all of them pause.
    private TimeSpan TryStep(LogMove move, out bool isOver)
    {
        isOver = false;
        try
        {
            return Step(move, out isOver);
        }
        catch (StorageFullException exception)
        {
            WaitForRoom(move, exception.Message);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            isOver = true;
            LogMessages.MoveFailed(_context.Logger, move.TopicPartition, move.Target.Path, exception);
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
            return LongestPause;
        }

        // What the copy takes is missing for appends to the logs that are there.
        long room = move.Target.Volume().UsableBytes;
        if (room >= 0 && room < move.Copy.Missing)
        {
            throw new StorageFullException($"{room} bytes are free, and {move.Copy.Missing} are needed.");
        }

        move.IsWithoutRoom = false;
        int copied = move.Copy.CopyPiece((int)Math.Clamp(rate / PiecesPerSecond, LeastPieceBytes, LogCopy.MaxPieceBytes));
        isOver = move.Copy.Missing <= LogCopy.MaxPieceBytes && IsConfirmed(move) && TryPutInPlace(move);
        return TimeSpan.FromSeconds(Math.Min((double)copied / rate, LongestPause.TotalSeconds));
    }

    /// <summary>
    /// Whether the metadata names the target. It has to before the copy takes the log's place: whatever is missing at the next start then, no new log
    /// is made in the former directory.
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

    private void WaitForRoom(LogMove move, string reason)
    {
        if (!move.IsWithoutRoom)
        {
            LogMessages.MoveWithoutRoom(_context.Logger, move.TopicPartition, move.Target.Path, reason);
        }

        move.IsWithoutRoom = true;
        Wait(move, LongestPause);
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

    // A copy of a log that has failed is kept: it may be the best that there is.
    private void Retract(LogMove move)
    {
        (move.IsAnnounced, move.IsConfirmed) = (false, false);
        if (!move.Log.IsClosed || move.Log.IsFailed)
        {
            // Another move of the log may have taken this one's place, and be announced already.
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
                // Where the log starts is in no other file.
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
