using System.Text;
using Compat.Tools.Framework;
using Compat.Wire.Records;

namespace Compat.Tools.Formatting;

/// <summary>The console consumers' default formatter: the columns that the <c>print.*</c> properties select.</summary>
internal sealed class ColumnFormatter : RecordFormatter
{
    private readonly Column[] _columns;
    private readonly byte[] _columnSeparator;
    private readonly byte[] _lineSeparator;
    private readonly byte[] _headerSeparator;
    private readonly byte[] _null;
    private readonly Deserializer _key;
    private readonly Deserializer _value;
    private readonly Deserializer _header;

    public ColumnFormatter(IReadOnlyDictionary<string, string> properties, Action<string> warn)
    {
        string[] names = ["timestamp", "partition", "offset", "delivery", "epoch", "headers", "key", "value"];
        var columns = new Column[names.Length];
        int count = 0;
        for (var column = Column.Timestamp; column <= Column.Value; column++)
        {
            if (properties.TryGetValue($"print.{names[(int)column]}", out string? text) ? text.Trim().Equals("true", StringComparison.OrdinalIgnoreCase) : column == Column.Value)
            {
                columns[count++] = column;
            }
        }

        _columns = columns[..count];
        (_columnSeparator, _lineSeparator) = (Bytes("key.separator", "\t"), Bytes("line.separator", "\n"));
        (_headerSeparator, _null) = (Bytes("headers.separator", ","), Bytes("null.literal", "null"));
        (_key, _value, _header) = (DeserializerOf("key"), DeserializerOf("value"), DeserializerOf("headers"));

        byte[] Bytes(string name, string fallback) => Encoding.UTF8.GetBytes(properties.GetValueOrDefault(name) ?? fallback);

        Deserializer DeserializerOf(string part)
        {
            if (properties.GetValueOrDefault($"{part}.deserializer") is not { Length: > 0 } className)
            {
                return Deserializers.WriteRaw;
            }

            Deserializer? found = Deserializers.Find(className);
            if (found is null)
            {
                warn($"Unable to instantiate a deserializer from {className}: only Kafka's own deserializers are built in, so the bytes are printed as they are.");
            }

            return found ?? Deserializers.WriteRaw;
        }
    }

    private enum Column
    {
        Timestamp,
        Partition,
        Offset,
        Delivery,
        Epoch,
        Headers,
        Key,
        Value,
    }

    public override void Write(in Record record, RecordOrigin origin, OutputWriter output)
    {
        for (int i = 0; i < _columns.Length; i++)
        {
            Write(_columns[i], record, origin, output);
            output.WriteRaw(i + 1 < _columns.Length ? _columnSeparator : _lineSeparator);
        }
    }

    private static void WriteLabelled(ReadOnlySpan<byte> label, long number, OutputWriter output)
    {
        output.WriteRaw(label);
        output.Write(number);
    }

    private void Write(Column column, in Record record, RecordOrigin origin, OutputWriter output)
    {
        switch (column)
        {
            case Column.Timestamp:
                WriteLabelled(origin.BatchOf(record.Offset).TimestampType == TimestampType.LogAppendTime ? "LogAppendTime:"u8 : "CreateTime:"u8, record.Timestamp, output);
                break;
            case Column.Partition:
                WriteLabelled("Partition:"u8, origin.Partition.Partition, output);
                break;
            case Column.Offset:
                WriteLabelled("Offset:"u8, record.Offset, output);
                break;
            case Column.Delivery when origin.DeliveryCount > 0:
                WriteLabelled("Delivery:"u8, origin.DeliveryCount, output);
                break;
            case Column.Delivery:
                output.WriteRaw("Delivery:NOT_PRESENT"u8);
                break;
            case Column.Epoch:
                // Kafka's tools drop the epoch before they format a record.
                output.WriteRaw("Epoch:NOT_PRESENT"u8);
                break;
            case Column.Headers:
                WriteHeaders(record.Headers, output);
                break;
            case Column.Key:
                _key(record.IsKeyNull ? _null : record.Key, output);
                break;
            default:
                _value(record.IsValueNull ? _null : record.Value, output);
                break;
        }
    }

    private void WriteHeaders(RecordHeaders headers, OutputWriter output)
    {
        int left = headers.Count;
        output.WriteRaw(left == 0 ? "NO_HEADERS"u8 : default);
        foreach (RecordHeaderView header in headers)
        {
            output.WriteData(header.Key);
            output.WriteRaw(":"u8);
            _header(header.IsValueNull ? _null : header.Value, output);
            output.WriteRaw(--left > 0 ? _headerSeparator : default);
        }
    }
}
