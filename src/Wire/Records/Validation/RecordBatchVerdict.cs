namespace Compat.Wire.Records;

/// <summary>The result of validating a batch before an append.</summary>
public readonly record struct RecordBatchVerdict
{
    /// <summary>None, or why the batch is refused as a whole.</summary>
    public ErrorCode ErrorCode { get; private init; }

    /// <summary>Details for the client; null without an error.</summary>
    public string? ErrorMessage { get; private init; }

    /// <summary>The invalid records, if any; at most <see cref="RecordBatchValidator.MaxRecordErrors"/>.</summary>
    public IReadOnlyList<RecordError> RecordErrors { get; private init; }

    /// <summary>
    /// The batch to append: the given memory with its timestamps set, or new memory if it was recompressed. The base offset and leader
    /// epoch are not assigned yet. Empty after an error.
    /// </summary>
    public Memory<byte> Batch { get; private init; }

    /// <summary>Whether <see cref="Batch"/> is new memory.</summary>
    public bool IsRebuilt { get; private init; }

    /// <summary>The greatest timestamp of the records, or the append time with LogAppendTime; ms since 1970, or -1.</summary>
    public long MaxTimestamp { get; private init; }

    internal static RecordBatchVerdict Accepted(Memory<byte> batch, long maxTimestamp, bool isRebuilt = false) =>
        new() { Batch = batch, MaxTimestamp = maxTimestamp, IsRebuilt = isRebuilt, RecordErrors = [] };

    internal static RecordBatchVerdict Refused(ErrorCode code, string message, IReadOnlyList<RecordError>? errors = null) =>
        new() { ErrorCode = code, ErrorMessage = message, RecordErrors = errors ?? [], MaxTimestamp = RecordBatch.NoTimestamp };
}
