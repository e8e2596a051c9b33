using System.Collections.Concurrent;
using Compat.Log.Checkpoints;
using Compat.Log.Configuration;
using Compat.Log.Moving;
using Compat.Wire;

namespace Compat.Log;

/// <content>Replicas that are asked to move to another log directory (KIP-113).</content>
public sealed partial class LogManager
{
    /// <summary>Most partitions without a log here of which a log directory is remembered.</summary>
    private const int MaxPreferred = 10_000;

    private readonly ConcurrentDictionary<TopicPartition, LogMove> _moves = new();
    private readonly ConcurrentDictionary<TopicPartition, LogDirectory> _preferred = new();
    private readonly ConcurrentDictionary<TopicPartition, CopyWithoutLog> _copiesWithoutLog = new();

    /// <summary>
    /// Called with the log directory that the metadata is to name for a log: where a move goes, before the copy takes the log's place, and where
    /// the log is when its move has ended before that. <see cref="ConfirmMove"/> is the answer; without this, moves need none. Set once,
    /// before <see cref="Start"/>.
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

        if (Directories.FirstOrDefault(each => each.FullPath == Path.TrimEndingDirectorySeparator(directory)) is not { } target)
        {
            return ErrorCode.LogDirNotFound;
        }

        if (!target.IsOnline)
        {
            return ErrorCode.KafkaStorageError;
        }

        if (target.IsCordoned && DirectoryOf(partition) != target)
        {
            return ErrorCode.InvalidReplicaAssignment;
        }

        lock (_creationLock)
        {
            if (!_logs.TryGetValue(partition, out PartitionLog? log))
            {
                Prefer(partition, target);
                return ErrorCode.ReplicaNotAvailable;
            }

            if (_moves.TryGetValue(partition, out LogMove? move) && move.Target != target)
            {
                CancelMove(partition);
            }

            if (DirectoryOf(partition) is not { } source || source == target || _moves.ContainsKey(partition))
            {
                return ErrorCode.None;
            }

            if (Directories.Any(each => !each.IsOnline))
            {
                return ErrorCode.KafkaStorageError;
            }

            BeginMove(log, source, target);
            return ErrorCode.None;
        }
    }

    /// <summary>The log directory that the metadata is to name for a partition: the one of its log, or the one where its copy is about to replace it.</summary>
    public LogDirectory? AssignedDirectoryOf(TopicPartition partition) =>
        _moves.TryGetValue(partition, out LogMove? move) && move.IsAnnounced ? move.Target : DirectoryOf(partition);

    /// <summary>Notes that the metadata names a log directory for a partition, so that a copy which is about to arrive there may take the log's place.</summary>
    public void ConfirmMove(TopicPartition partition, Uuid directoryId)
    {
        if (_moves.TryGetValue(partition, out LogMove? move) && move.IsAnnounced && move.Target.DirectoryId == directoryId)
        {
            move.IsConfirmed = true;
            Wake(move);
        }
    }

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
        Try(log, move.Copy.Mark);
        Enqueue(move);
    }

    // Its copy is deleted by the next look at it, since it may just be written to.
    private void CancelMove(TopicPartition partition)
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
    private void ResumeMove(LogDirectory directory, string name, TopicPartition partition, Func<FoundLog, LogConfig?> configOf)
    {
        string path = Path.Combine(directory.Path, name);
        if (_logs.TryGetValue(partition, out PartitionLog? log) && DirectoryOf(partition) is { } source)
        {
            CancelMove(partition);
            DeleteLater(TimeSpan.Zero, path);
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

    private void ThrowIfOnlyCopied(TopicPartition partition, Uuid topicId)
    {
        if (_copiesWithoutLog.TryGetValue(partition, out CopyWithoutLog? copy) && (copy.TopicId == topicId || copy.TopicId == Uuid.Zero))
        {
            throw new IOException(
                $"The log of {partition} is missing: is the disk mounted that it was moving from? {copy.Path} is a copy that may lack its last records. "
                + $"If there is nothing better, rename it to {LogDirectoryName.Of(partition)} while the broker is stopped.");
        }
    }

    private sealed record CopyWithoutLog(string Path, Uuid TopicId);
}
