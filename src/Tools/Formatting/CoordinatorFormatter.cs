using Compat.Operations.Values;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Tools.Formatting;

/// <summary>Prints a range of record types of an internal topic as JSON. As in Kafka, no line end separates the records, and other types are skipped.</summary>
internal sealed class CoordinatorFormatter(CoordinatorRecords records, short firstType, short lastType) : RecordFormatter
{
    public override void Write(in Record record, RecordOrigin origin, OutputWriter output)
    {
        if (record.IsKeyNull)
        {
            return;
        }

        try
        {
            byte[] key = record.Key.ToArray();
            short type = CoordinatorRecords.PrefixOf(key);
            if (type >= firstType && type <= lastType)
            {
                output.Write($"{{\"key\":{{\"type\":{type},\"data\":{records.KeyJson(key)}}},\"value\":{(record.IsValueNull ? "null" : ValueOf(type, record.Value.ToArray()))}}}");
            }
        }
        catch (WireFormatException e)
        {
            throw new FormatException($"Could not read record at offset {record.Offset} due to: {e.Message}");
        }
    }

    private string ValueOf(short type, byte[] value) => $"{{\"version\":{CoordinatorRecords.PrefixOf(value)},\"data\":{records.ValueJson(type, value)}}}";
}
