using Compat.Log;
using Compat.Log.Damage;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Coordination.Runtime;

/// <summary>The log of one internal partition as its leader's coordinator sees it. Appends come from one turn at a time.</summary>
internal interface ICoordinatorLog
{
    /// <summary>The election that made this broker the partition's leader.</summary>
    Leadership Leadership { get; }

    /// <summary>The log start offset.</summary>
    long StartOffset { get; }

    /// <summary>The log end offset when this broker became the leader.</summary>
    long EpochStartOffset { get; }

    /// <summary>The offset of the next record.</summary>
    long EndOffset { get; }

    /// <summary>Whether the log has no record and has lost none.</summary>
    bool IsEmpty { get; }

    /// <summary>The offset below which everything is committed; -1 once another leader may have written at the same offsets.</summary>
    long HighWatermark { get; }

    /// <summary>False while another broker may already lead and have written records that this log lacks.</summary>
    bool IsSure { get; }

    /// <summary>False while the log refuses records because too few replicas are in sync.</summary>
    bool HasEnoughInSync { get; }

    /// <summary>The topic's limit for a batch, in bytes. The coordinator applies it, and the log also takes larger batches.</summary>
    int MaxBatchBytes { get; }

    /// <summary>Appends one batch. The bytes are patched in place, and the caller may reuse them afterwards.</summary>
    /// <returns>The error and the batch's base offset. The offset is undefined after an error.</returns>
    /// <exception cref="IOException">The disk failed, and it is unknown what was written.</exception>
    (ErrorCode Error, long BaseOffset) Append(Memory<byte> batch);

    /// <summary>Whether records of a producer's transaction may be appended now.</summary>
    ErrorCode CheckTransaction(in TransactionalProducer producer);

    /// <summary>Appends the marker that ends a transaction.</summary>
    ErrorCode EndTransaction(in TransactionEnd end);

    /// <summary>Whether a producer has records without a marker.</summary>
    bool HasOpenTransaction(long producerId);

    /// <summary>All valid batches up to the log end at the start of the enumeration. A batch is valid until the next one is read.</summary>
    /// <param name="onLost">Gets each loss that no other replica can make up for, at its place among the batches.</param>
    /// <exception cref="LogDamagedException">Records are missing or corrupt, and another replica may have them.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    IEnumerable<RecordBatch> ReadBatches(Action<LostOffsets> onLost);

    /// <summary>Calls <paramref name="changed"/>, on any thread, whenever the high watermark or the ISR may have changed. Null unsubscribes.</summary>
    void OnChanged(Action? changed);
}
