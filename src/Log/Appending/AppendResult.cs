using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log;

/// <summary>The result of an append.</summary>
public readonly struct AppendResult
{
    /// <summary>None if the batches are in the log, either appended now or found as a duplicate.</summary>
    public ErrorCode ErrorCode { get; init; }

    /// <summary>The error message for the client; null without an error.</summary>
    public string? ErrorMessage { get; init; }

    /// <summary>The offset of the first record, -1 with an error.</summary>
    public long FirstOffset { get; init; }

    /// <summary>The offset of the last record, -1 with an error.</summary>
    public long LastOffset { get; init; }

    /// <summary>The timestamp that the broker assigned, ms; -1 if the records keep their own.</summary>
    public long LogAppendTimeMs { get; init; }

    /// <summary>The log start offset at that time.</summary>
    public long LogStartOffset { get; init; }

    /// <summary>The leader epoch in which it was appended.</summary>
    public int LeaderEpoch { get; init; }

    /// <summary>Whether an idempotent producer resent the batch. Nothing was appended, and the offsets are the original's.</summary>
    public bool IsDuplicate { get; init; }

    /// <summary>The records that made the batch invalid; null or empty if the error concerns the whole batch (KIP-467).</summary>
    public IReadOnlyList<RecordError>? RecordErrors { get; init; }

    /// <summary>The result of an append that was rejected.</summary>
    public static AppendResult Failed(ErrorCode code, string message, long logStartOffset, IReadOnlyList<RecordError>? records = null) => new()
    {
        ErrorCode = code,
        ErrorMessage = message,
        FirstOffset = -1,
        LastOffset = -1,
        LogAppendTimeMs = -1,
        LogStartOffset = logStartOffset,
        RecordErrors = records,
    };
}
