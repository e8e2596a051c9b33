using Compat.Log.Segments;
using Compat.Wire;

namespace Compat.Log;

/// <summary>
/// The result of a read. The records are read from their file when the response is sent, and the file stays open until the result is
/// disposed.
/// </summary>
public readonly struct LogReadResult : IDisposable
{
    /// <summary>None, OffsetOutOfRange, KafkaStorageError, or for damage CorruptMessage or NotLeaderOrFollower.</summary>
    public ErrorCode ErrorCode { get; init; }

    /// <summary>Batches, starting with the one that contains or follows the requested offset. The last may be incomplete. Never null.</summary>
    public RecordsPayload Records { get; init; }

    /// <summary>The high watermark when the log was read.</summary>
    public long HighWatermark { get; init; }

    /// <summary>The last stable offset when the log was read.</summary>
    public long LastStableOffset { get; init; }

    /// <summary>The log start offset when the log was read.</summary>
    public long LogStartOffset { get; init; }

    /// <summary>The log end offset when the log was read.</summary>
    public long LogEndOffset { get; init; }

    /// <summary>The aborted transactions among the records; null unless the read is <c>read_committed</c>.</summary>
    public IReadOnlyList<AbortedTransaction>? AbortedTransactions { get; init; }

    /// <summary>The first offset of the damage that has failed the read, and the offset after it; null without damage.</summary>
    public (long From, long To)? DamagedOffsets { get; init; }

    /// <summary>Releases the records, which are then unreadable. Idempotent.</summary>
    public void Dispose() => (Records.Source as IDisposable)?.Dispose();
}
