using Compat.Wire.Records.Codecs;
using Compat.Wire.Records.Validation;

namespace Compat.Wire.Records;

/// <summary>Finds records by their time. Keys and values are skipped, so that their size costs no memory.</summary>
public static class RecordTimes
{
    /// <summary>Finds the first record at or after a time and an offset.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="timestamp">The time, ms since 1970.</param>
    /// <param name="fromOffset">The lowest offset.</param>
    /// <returns>Its time and offset, or null when the batch has none.</returns>
    /// <exception cref="WireFormatException">The bytes do not match the header.</exception>
    public static (long Timestamp, long Offset)? FirstAtOrAfter(in RecordBatch batch, long timestamp, long fromOffset)
    {
        using CodecReader? reader = batch.CompressionType == CompressionType.None
            ? null
            : CodecReader.Open(batch.CompressionType, batch.Payload, int.MaxValue);
        RecordSkimmer records = reader is null ? new RecordSkimmer(batch.Payload.Span) : new RecordSkimmer(reader, int.MaxValue);
        for (int index = 0; index < batch.RecordCount; index++)
        {
            records.Next();
            long found = batch.TimestampType == TimestampType.LogAppendTime ? batch.MaxTimestamp : batch.BaseTimestamp + records.TimestampDelta;
            if (found >= timestamp && batch.BaseOffset + records.OffsetDelta >= fromOffset)
            {
                return (found, batch.BaseOffset + records.OffsetDelta);
            }
        }

        return null;
    }
}
