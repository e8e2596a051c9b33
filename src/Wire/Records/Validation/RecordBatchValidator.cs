using Compat.Wire.Records.Validation;

namespace Compat.Wire.Records;

/// <summary>
/// Validates a batch before a leader appends it, and applies the topic's settings. A conforming batch passes unchanged: its records are
/// scanned, and decompressed in chunks if necessary, but never copied.
/// </summary>
public static class RecordBatchValidator
{
    /// <summary>The maximum number of invalid records that are listed. More would not help a client.</summary>
    public const int MaxRecordErrors = 1000;

    /// <summary>Checks a batch, and sets its timestamps and codec.</summary>
    /// <param name="memory">The batch, changed in place where only its header changes.</param>
    /// <param name="rules">The rules to apply.</param>
    /// <param name="nowMs">The wall clock, ms since 1970: the append time.</param>
    /// <returns>
    /// The batch to append, or an error: CorruptMessage (malformed, or a wrong checksum), MessageTooLarge (as received, stored or
    /// inflated), UnsupportedCompressionType, InvalidRecord or InvalidTimestamp.
    /// </returns>
    public static RecordBatchVerdict Validate(Memory<byte> memory, in RecordBatchRules rules, long nowMs)
    {
        RecordBatch batch;
        try
        {
            batch = new RecordBatch(memory);
        }
        catch (WireFormatException exception)
        {
            return RecordBatchVerdict.Refused(ErrorCode.CorruptMessage, exception.Message);
        }

        if (RecordBatchHeaderCheck.Check(batch, rules) is { ErrorCode: not ErrorCode.None } refused)
        {
            return refused;
        }

        RecordBatchVerdict verdict = RecordsCheck.Check(batch, rules, nowMs);
        if (verdict.ErrorCode != ErrorCode.None)
        {
            return verdict;
        }

        return RecordBatchRewriter.Rewrite(memory[..batch.SizeInBytes], batch.Header, rules, verdict.MaxTimestamp);
    }
}
