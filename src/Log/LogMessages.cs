using Compat.Log.Segments;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Log;

/// <summary>The log messages of this project.</summary>
internal static partial class LogMessages
{
    [LoggerMessage(Level = LogLevel.Warning, Message = "Rebuilding the indexes of {Segment}: they are missing or do not match its records")]
    public static partial void IndexRebuilt(ILogger logger, Segment segment);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Rebuilt the index of aborted transactions of {Segment}: it was missing or did not match its records")]
    public static partial void TransactionIndexRebuilt(ILogger logger, Segment segment);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Cannot flush {Path}: its file system does not support fsync. A power failure can lose acknowledged records, "
        + "whatever flush.messages is. Move log.dirs to another file system")]
    public static partial void FlushUnsupported(ILogger logger, string path);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Segment} is damaged: offsets {FromOffset} to {ToOffset} cannot be read (positions {Position} to {End}); later offsets can")]
    public static partial void RangeDamaged(ILogger logger, Segment segment, long fromOffset, long toOffset, int position, int end);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Segment} is damaged: offsets from {FromOffset} to the end of the segment cannot be read (from position {Position})")]
    public static partial void EndDamaged(ILogger logger, Segment segment, long fromOffset, int position);

    [LoggerMessage(Level = LogLevel.Error, Message = "Consumers of {Partition} get CORRUPT_MESSAGE at the offsets {FromOffset} to {ToOffset}, and no replica has a whole copy. "
        + "Restore the log from a backup, or stop each group and move it past the damage: {SkipCommand}. "
        + "If cleanup.policy includes delete, you can instead delete all records up to there: {DeleteCommand}")]
    public static partial void ConsumersFail(ILogger logger, TopicPartition partition, long fromOffset, long toOffset, string skipCommand, string deleteCommand);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Segment} is damaged: {Problem}")]
    public static partial void DamageFound(ILogger logger, Segment segment, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The log of {Partition} in {Directory} has lost the offsets {FromOffset} to {ToOffset}: {Evidence}")]
    public static partial void RecordsMissing(ILogger logger, TopicPartition partition, string directory, long fromOffset, long toOffset, string evidence);

    [LoggerMessage(Level = LogLevel.Information, Message = "Records beyond retention.ms or retention.bytes are deleted: {Partitions}")]
    public static partial void RetentionDeleted(ILogger logger, string partitions);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The log of {Partition} in {Directory} has lost its last segment, with any offsets from {FromOffset} on")]
    public static partial void LastSegmentMissing(ILogger logger, TopicPartition partition, string directory, long fromOffset);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Truncating the committed offsets {FromOffset} to {ToOffset} of {Partition}, because its leader has lost or compacted some of them. "
        + "The records are kept in {File} and any later .damaged files, until you delete those or the replica")]
    public static partial void CommittedTruncated(ILogger logger, TopicPartition partition, long fromOffset, long toOffset, string file);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Problem} The file is kept as {File}")]
    public static partial void MetaPropertiesPutAside(ILogger logger, string problem, string file);

    [LoggerMessage(Level = LogLevel.Error, Message = "Writing to {Partition} in {Directory} failed")]
    public static partial void WriteFailed(ILogger logger, TopicPartition partition, string directory, Exception exception);

    [LoggerMessage(Level = LogLevel.Error, Message = "Flushing {Partition} in {Directory} failed; no further records of it are acknowledged")]
    public static partial void FlushFailed(ILogger logger, TopicPartition partition, string directory, Exception exception);

    [LoggerMessage(Level = LogLevel.Error, Message = "No room in log directory {Directory}: writes are rejected until disk space is freed ({Count} since the last such line, the latest to {Partition}): {Reason}")]
    public static partial void WritesRefused(ILogger logger, string directory, int count, TopicPartition partition, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "Reading from {Partition} in {Directory} failed")]
    public static partial void ReadFailed(ILogger logger, TopicPartition partition, string directory, Exception exception);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Segment} ended with {Bytes} damaged bytes, which were truncated; the log ends at offset {NextOffset}: {Problem}")]
    public static partial void InvalidEndTruncated(ILogger logger, Segment segment, int bytes, long nextOffset, string problem);

    [LoggerMessage(Level = LogLevel.Information, Message = "{Segment} ended with {Bytes} bytes of an unfinished write, which were truncated; the log ends at offset {NextOffset}")]
    public static partial void TornEndTruncated(ILogger logger, Segment segment, int bytes, long nextOffset);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Segment} is damaged from offset {NextOffset} on: {Problem}. The log was truncated there. The rest, with {Segments} more segments, is kept in {File} and other files in that directory")]
    public static partial void RecordsPutAside(ILogger logger, Segment segment, long nextOffset, string problem, int segments, string file);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The log in {Directory} ends at {LogEndOffset}, below its start {LogStartOffset}; it restarts empty at the start offset")]
    public static partial void LogEndsBelowStart(ILogger logger, string directory, long logEndOffset, long logStartOffset);

    [LoggerMessage(Level = LogLevel.Information, Message = "{Partition} has had a transaction open since offset {Offset} (producer id {ProducerId}): read_committed consumers and compaction wait until its coordinator ends it")]
    public static partial void TransactionOpen(ILogger logger, TopicPartition partition, long offset, long producerId);

    [LoggerMessage(Level = LogLevel.Information, Message = "Truncated {Partition} to offset {Offset}; its log end offset was {LogEndOffset}, its high watermark {HighWatermark}")]
    public static partial void Truncated(ILogger logger, TopicPartition partition, long offset, long logEndOffset, long highWatermark);

    [LoggerMessage(Level = LogLevel.Debug, Message = "Deleted {Count} segments of {Partition}; its log now starts at {LogStartOffset}")]
    public static partial void SegmentsDeleted(ILogger logger, int count, TopicPartition partition, long logStartOffset);

    [LoggerMessage(Level = LogLevel.Debug, Message = "Compacted {Partition} from offset {FirstDirtyOffset} to {CleanedOffset}: read {BytesRead} bytes and kept {BytesWritten} in {Seconds} s")]
    public static partial void Cleaned(ILogger logger, TopicPartition partition, long firstDirtyOffset, long cleanedOffset, long bytesRead, long bytesWritten, double seconds);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Dropped {Count} records without a key while compacting {Partition}")]
    public static partial void KeylessRecords(ILogger logger, long count, TopicPartition partition);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Partition} cannot be compacted at the moment; retrying later: {Problem}")]
    public static partial void NoSpaceToClean(ILogger logger, TopicPartition partition, string problem);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Partition} cannot be compacted until the broker restarts or copies it again")]
    public static partial void Uncleanable(ILogger logger, TopicPartition partition, Exception exception);

    [LoggerMessage(Level = LogLevel.Error, Message = "Log directory {Directory} is offline until the broker restarts: {Reason}")]
    public static partial void DirectoryOffline(ILogger logger, string directory, string reason, Exception exception);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Ignoring the damaged checkpoint {File}; logs that it covers may be read from their beginning")]
    public static partial void CheckpointDamaged(ILogger logger, string file);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Ignoring {Name} in log directory {Directory}: it is not the directory of a partition")]
    public static partial void UnknownDirectory(ILogger logger, string directory, string name);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Ignoring {Name} in log directory {Directory}")]
    public static partial void DirectoryLeftAlone(ILogger logger, string directory, string name);

    [LoggerMessage(Level = LogLevel.Information, Message = "Moved {Partition} to log directory {Directory}")]
    public static partial void Moved(ILogger logger, TopicPartition partition, string directory);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Partition} cannot move to log directory {Directory}, which is full; retrying: {Reason}")]
    public static partial void MoveWithoutSpace(ILogger logger, TopicPartition partition, string directory, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "Moving {Partition} to log directory {Directory} failed; it stays where it is")]
    public static partial void MoveFailed(ILogger logger, TopicPartition partition, string directory, Exception exception);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{File} was missing beside existing logs; recreated it for cluster {ClusterId} and node {NodeId}")]
    public static partial void MetaPropertiesRecreated(ILogger logger, string file, string clusterId, int nodeId);

    [LoggerMessage(Level = LogLevel.Warning, Message = ".lock or meta.properties was deleted from log directory {Directory} while the broker was running; recreated it. Check that no cleanup of temporary files covers this directory")]
    public static partial void FilesRestored(ILogger logger, string directory);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The log of {Partition} (topic id {TopicId}) in {Directory} belongs to no topic; keeping it as {Name}")]
    public static partial void StrayLog(ILogger logger, TopicPartition partition, Uuid topicId, string directory, string name);

    [LoggerMessage(Level = LogLevel.Error, Message = "The log of {Partition} in {Directory} stays closed until there is disk space to repair it: {Reason}")]
    public static partial void LogWithoutSpace(ILogger logger, TopicPartition partition, string directory, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "The clock jumped {Seconds} s ahead, as after a sleep. "
        + "The jump counts for the retention of older data after {Delay} s")]
    public static partial void ClockJumped(ILogger logger, long seconds, double delay);

    [LoggerMessage(Level = LogLevel.Error, Message = "Maintenance of the logs in {Directory} failed")]
    private static partial void TaskThrew(ILogger logger, string directory, Exception exception);

    [LoggerMessage(Level = LogLevel.Error, Message = "Maintenance of the logs in {Directory} failed: {Reason}")]
    private static partial void TaskRefused(ILogger logger, string directory, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Partition} may have lost the marker of a transaction, so the result of offsets {From} to {To} is unknown. "
        + "Consumers with read_committed do not get them from this replica")]
    public static partial void ResultUnknown(ILogger logger, TopicPartition partition, long from, long to);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{File} is damaged, so the broker assumes the largest loss that it can have listed")]
    public static partial void LossesUnreadable(ILogger logger, string file);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{File} is missing, damaged or contradicts the batches, so the leader epochs were taken from the batches")]
    public static partial void EpochsRebuilt(ILogger logger, string file);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The topic id of {Directory} was damaged, and is corrected from {Stored} to {Right}")]
    public static partial void TopicIdCorrected(ILogger logger, string directory, Uuid stored, Uuid right);

    /// <summary>Logs a failed task. A full disk is no bug, so it gets no stack trace.</summary>
    public static void TaskFailed(ILogger logger, string directory, Exception exception)
    {
        if (exception is StorageFullException)
        {
            TaskRefused(logger, directory, exception.Message);
            return;
        }

        TaskThrew(logger, directory, exception);
    }
}
