using Compat.Operations.Redrive;
using Compat.Wire.Records;

namespace Compat.Operations.Tracing;

/// <summary>Recognizes dead letters in topics whose writer is unknown.</summary>
public static class AnyLetter
{
    /// <summary>The dead letter of a framework or a share group; null if the record has the headers of none.</summary>
    public static DeadLetter? TryRead(int partition, StoredRecord record) =>
        DeadLetter.TryRead(partition, record) ?? LetterFormat.Of(record)?.Read(partition, record);

    /// <summary>The same without the key and the value. It copies nothing of an ordinary record.</summary>
    internal static DeadLetter? TryRead(int partition, in Record record)
    {
        if (!MayNameSource(record))
        {
            return null;
        }

        List<RecordHeader> headers = [];
        foreach (RecordHeaderView header in record.Headers)
        {
            headers.Add(header.ToHeader());
        }

        return TryRead(partition, new StoredRecord(record.Offset, record.Timestamp, Key: null, Value: null, headers));
    }

    /// <summary>Each <see cref="LetterFormat"/> names the source's topic in a header with one of these endings.</summary>
    private static bool MayNameSource(in Record record)
    {
        foreach (RecordHeaderView header in record.Headers)
        {
            if (header.Key.EndsWith("errors.topic"u8) || header.Key.EndsWith("original-topic"u8) || header.Key.EndsWith("original-destination"u8))
            {
                return true;
            }
        }

        return false;
    }
}
