using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Brokers.Producing;

/// <summary>Validates a Produce request before its records reach a log.</summary>
internal static class ProduceChecks
{
    /// <summary>Finds and validates the single batch in a partition's records.</summary>
    public static ErrorCode Check(
        ReadOnlyMemory<byte> records, short apiVersion, string? transactionalId, out ReadOnlyMemory<byte> batch, out string? message)
    {
        ErrorCode code = ProducedRecords.Check(records.Span, apiVersion, out int size, out message);
        batch = records[..(code == ErrorCode.None ? size : 0)];
        if (code == ErrorCode.None && transactionalId is null && RecordBatchHeader.Read(batch.Span).IsTransactional)
        {
            message = "The records belong to a transaction, and the request names no transactional id.";
            return ErrorCode.TransactionalIdAuthorizationFailed;
        }

        return code;
    }
}
