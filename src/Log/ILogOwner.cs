namespace Compat.Log;

/// <summary>Keeps the checkpoints and the directories of logs. Each method may be called on any thread.</summary>
internal interface ILogOwner
{
    /// <summary>The log's device has failed, so its directory must go offline.</summary>
    void OnFailure(PartitionLog log, Exception exception);

    /// <summary>A rolled segment is durable, so recovery can skip it.</summary>
    void OnSegmentFlushed(PartitionLog log);

    /// <summary>A flush has covered about this many bytes.</summary>
    void OnBytesFlushed(int bytes);

    /// <summary>DeleteRecords has advanced the log start offset, which only a checkpoint stores.</summary>
    void OnRecordsDeleted(PartitionLog log);

    /// <summary>A log is about to be truncated below its recovery point, or was truncated below that or its cleaned offset.</summary>
    void OnTruncatedBelowCheckpoint();

    /// <summary>Checkpoints the start offsets in the directories of some logs.</summary>
    /// <exception cref="IOException">The device fails or is full.</exception>
    void StoreStartOffsets(List<PartitionLog> logs);

    /// <summary>Rewrites each checkpoint that may have a log's start offset.</summary>
    /// <exception cref="IOException">The device fails or is full.</exception>
    void ReplaceStartOffset(PartitionLog log);
}
