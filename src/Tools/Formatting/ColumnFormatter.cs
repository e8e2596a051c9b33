using System.Text;
using Compat.Tools.Framework;
using Compat.Wire.Records;

namespace Compat.Tools.Formatting;

/// <summary>The console consumers' default formatter and Confluent's formatters: the columns that the <c>print.*</c> properties select.</summary>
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
    private readonly SchemaColumn? _keyWithSchema;
    private readonly SchemaColumn? _valueWithSchema;
    private readonly bool _hasSchemas;

    /// <param name="properties">The formatter's properties.</param>
    /// <param name="run">The run.</param>
    /// <param name="hasSchemas">Whether it is one of Confluent's formatters. They decode values, and keys unless those have a deserializer.</param>
    public ColumnFormatter(IReadOnlyDictionary<string, string> properties, ToolRun run, bool hasSchemas)
    {
        string[] names = ["timestamp", "partition", "offset", "delivery", "epoch", "headers", "key", "value"];
        var columns = new Column[names.Length];
        int count = 0;
        for (var column = Column.Timestamp; column <= Column.Value; column++)
        {
            string property = $"print.{names[(int)column]}";
            if (properties.ContainsKey(property) ? properties.IsTrue(property) : column == Column.Value)
            {
                columns[count++] = column;
            }
        }

        _columns = columns[..count];
        (_columnSeparator, _lineSeparator) = (Bytes("key.separator", "\t"), Bytes("line.separator", "\n"));
        (_headerSeparator, _null) = (Bytes("headers.separator", ","), Bytes("null.literal", "null"));
        _hasSchemas = hasSchemas;
        _keyWithSchema = SchemaColumn.Find(properties, run, hasSchemas, isKey: true);
        _valueWithSchema = SchemaColumn.Find(properties, run, hasSchemas, isKey: false);
        _key = _keyWithSchema is null ? DeserializerOf("key") : Deserializers.WriteRaw;
        _value = _valueWithSchema is null ? DeserializerOf("value") : Deserializers.WriteRaw;
        _header = DeserializerOf("headers");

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
                run.LogError($"Unable to instantiate a deserializer from {className}: only Kafka's own deserializers are built in, so the bytes are printed as they are.");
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
        // A record that cannot be decoded must not leave half a line.
        foreach (Column column in _columns)
        {
            (column == Column.Key ? _keyWithSchema : column == Column.Value ? _valueWithSchema : null)?.Decode(record, origin);
        }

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
            case Column.Key when _keyWithSchema is not null:
                _keyWithSchema.Write(_null, output);
                break;
            case Column.Value when _valueWithSchema is not null:
                _valueWithSchema.Write(_null, output);
                break;
            case Column.Key:
                Write(_key, record.Key, record.IsKeyNull, output);
                break;
            default:
                Write(_value, record.Value, record.IsValueNull, output);
                break;
        }
    }

    // Kafka's formatter passes the null literal to the deserializer. Confluent's formatters print it.
    private void Write(Deserializer deserializer, ReadOnlySpan<byte> bytes, bool isNull, OutputWriter output) =>
        (isNull && _hasSchemas ? Deserializers.WriteRaw : deserializer)(isNull ? _null : bytes, output);

    private void WriteHeaders(RecordHeaders headers, OutputWriter output)
    {
        int left = headers.Count;
        output.WriteRaw(left == 0 ? "NO_HEADERS"u8 : default);
        foreach (RecordHeaderView header in headers)
        {
            output.WriteData(header.Key);
            output.WriteRaw(":"u8);
            Write(_header, header.Value, header.IsValueNull, output);
            output.WriteRaw(--left > 0 ? _headerSeparator : default);
        }
    }
}
