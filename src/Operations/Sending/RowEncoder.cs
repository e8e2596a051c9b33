using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using Compat.Operations.Records;
using Compat.Schemas.Avro;
using Compat.Schemas.Formats;
using Compat.Schemas.Registry;
using Compat.Schemas.Serdes;
using Compat.Schemas.Values;

namespace Compat.Operations.Sending;

/// <summary>
/// Encodes the rows of one CSV file with one schema. It gives each cell its field's type. A cell that does not fit stays a string,
/// so the schema's encoder reports it.
/// </summary>
internal sealed partial class RowEncoder
{
    private readonly ArrayBufferWriter<byte> _payload = new();
    private readonly JsonBuffer _json = new();
    private readonly ParsedSchema _schema;
    private readonly string? _message;
    private readonly string[] _columns;
    private readonly RowMember?[] _memberOfField;
    private readonly List<(int Column, string? Unfilled)> _unreported;

    /// <summary>The column of the key is not lost if the schema lacks it.</summary>
    public RowEncoder(ParsedSchema schema, string? message, string[] columns, string? keyColumn)
    {
        _schema = schema;
        _message = message;
        _columns = columns;
        SchemaField[] fields = SchemaFields.Of(schema, message);
        int key = Array.IndexOf(columns, keyColumn);
        IEnumerable<RowMember> named = columns.Select((name, column) => new RowMember(name, column)).Where(column => column.Name != "");
        Map = new ColumnMap(fields, SchemaFields.IsOpen(schema) || fields.Length == 0, named, key);
        _memberOfField = Array.ConvertAll(fields, field => Map.Members.Find(member => member.Field == field));
        _unreported = Map.Dropped.FindAll(dropped => dropped.Column != key);
    }

    public ColumnMap Map { get; }

    public bool IsFor(ParsedSchema schema, string? message, CsvRow row) =>
        schema == _schema && message == _message && (row.Columns == _columns || row.Columns.AsSpan().SequenceEqual(_columns));

    /// <summary>Reports each column without a field at its first cell with text.</summary>
    /// <exception cref="SchemaException">A field lacks a column too, so the column probably has another name.</exception>
    public void CheckDropped(CsvRow row, long line, WriteWarnings warnings)
    {
        for (int i = _unreported.Count - 1; i >= 0; i--)
        {
            (int column, string? unfilled) = _unreported[i];
            if (row.Cells[column] is [_, ..] cell && !(_columns[column] == CsvRow.IndexColumn && CsvRow.IsRowLabel(cell)))
            {
                warnings.Found(line, DescribeDropped(_columns[column], unfilled, warnings));
                _unreported.RemoveAt(i);
            }
        }
    }

    /// <summary>The bytes after the schema id, which are valid until the next call.</summary>
    /// <exception cref="SchemaException">A cell does not fit.</exception>
    public ReadOnlyMemory<byte>? Encode(CsvRow row, PayloadEncoder encoder, ValueForm form)
    {
        if (form == ValueForm.Logical && _schema is AvroSchema { Root.Fields: [_, ..] fields })
        {
            return EncodeAvro(fields, row, encoder.Doubts);
        }

        return encoder.Encode(_schema, WriteObject(_json.Restart(), Map, row, form), _message, ValueSyntax.Json, form);
    }

    private static ReadOnlySpan<byte> WriteObject(JsonBuffer buffer, ColumnMap map, CsvRow row, ValueForm form)
    {
        buffer.Open('{');
        foreach (RowMember member in map.Members)
        {
            if (JsonOf(member, row, form) is { } json)
            {
                buffer.Name(member.Name).Raw(Encoding.UTF8.GetBytes(json));
            }
        }

        return buffer.Close('}').Written.Span;
    }

    private static string? JsonOf(RowMember member, CsvRow row, ValueForm form)
    {
        if (member.Nested is not { } nested)
        {
            return JsonOf(row.Cells[member.Column], member.Field, form);
        }

        bool isOmitted = !member.Field!.IsRequired && nested.IsEmptyIn(row);
        return isOmitted ? null : Encoding.UTF8.GetString(WriteObject(new JsonBuffer(), nested, row, form));
    }

    /// <summary>Null leaves the member out, so the field gets its default.</summary>
    private static string? JsonOf(byte[]? cell, SchemaField? field, ValueForm form)
    {
        CellForms forms = field?.Forms ?? CellForms.None;
        string text = Encoding.UTF8.GetString(cell ?? []);
        bool isText = forms.HasFlag(CellForms.Text);
        bool isEmpty = cell is null || (!isText && string.IsNullOrWhiteSpace(text));
        if (isEmpty && forms.HasFlag(CellForms.Null))
        {
            return "null";
        }

        if (isEmpty && (!isText || forms.HasFlag(CellForms.Unset)))
        {
            return null;
        }

        if (forms.HasFlag(CellForms.Timestamp))
        {
            // pandas and databases write a blank there.
            text = text.Trim().Replace(' ', 'T');
        }

        bool takesNumber = forms.HasFlag(CellForms.Number) || field is { Number: not NumberKind.None };
        bool isDecimal = form == ValueForm.Logical && field?.Number == NumberKind.Decimal && !forms.HasFlag(CellForms.Number);
        if (takesNumber && !isText && (isDecimal || !forms.HasFlag(CellForms.Code)))
        {
            text = AsJsonNumber(text.Trim()) ?? text;
        }

        return (isText ? null : LiteralOf(text.Trim(), forms)) ?? new StringBuilder().AppendJsonString(text).ToString();
    }

    /// <summary>Tables also write numbers as <c>.5</c>, <c>5.</c>, <c>+5</c> and <c>05</c>. Null if the cell is no number.</summary>
    private static string? AsJsonNumber(string cell)
    {
        if (NumberSyntax().IsMatch(cell))
        {
            return cell;
        }

        if (TableNumberSyntax().Match(cell) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        string whole = parts["whole"].Value.TrimStart('0').PadLeft(1, '0');
        return parts["minus"].Value + whole + parts["fraction"].Value.TrimEnd('.') + parts["exponent"].Value;
    }

    private static string? LiteralOf(string cell, CellForms forms)
    {
        if (forms.HasFlag(CellForms.Boolean) && bool.TryParse(cell, out bool flag))
        {
            return flag ? "true" : "false";
        }

        bool isJson = (forms.HasFlag(CellForms.Number) && NumberSyntax().IsMatch(cell))
            || (forms.HasFlag(CellForms.Container) && EventJson.IsContainer(Encoding.UTF8.GetBytes(cell)));
        return isJson ? cell : null;
    }

    [GeneratedRegex(@"\A-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][-+]?[0-9]+)?\z")]
    private static partial Regex NumberSyntax();

    [GeneratedRegex(@"\A(\+|(?<minus>-))?(?=\.?[0-9])(?<whole>[0-9]*)(?<fraction>\.[0-9]*)?(?<exponent>[eE][-+]?[0-9]+)?\z")]
    private static partial Regex TableNumberSyntax();

    private static string DescribeDropped(string column, string? unfilled, WriteWarnings warnings)
    {
        string shown = SchemaJson.Printable(column, maxLength: 100);
        string drop = warnings.Spell(RecordFileOptions.RenameName, $"{shown}=");
        if (column != CsvRow.IndexColumn && unfilled is not null)
        {
            throw new SchemaException($"The schema has no field {SchemaJson.Quote(column)}, and no column fills its field "
                + $"{SchemaJson.Quote(unfilled)}. To match the column, use "
                + $"{warnings.Spell(RecordFileOptions.RenameName, $"{shown}=FIELD")}. To drop it, leave FIELD empty.");
        }

        return $"The column {SchemaJson.Quote(column)} is dropped, because the schema has no such field. To confirm that, use {drop}.";
    }

    private ReadOnlyMemory<byte> EncodeAvro(AvroField[] fields, CsvRow row, AvroDoubts? doubts)
    {
        _payload.ResetWrittenCount();
        AvroEncoder? general = null;
        for (int i = 0; i < fields.Length; i++)
        {
            RowMember? member = _memberOfField[i];
            if (member is { Nested: null } && AvroCells.TryWrite(fields[i].Type, row.Cells[member.Column], _payload))
            {
                continue;
            }

            string? json = member is null ? null : JsonOf(member, row, ValueForm.Logical);
            general ??= new AvroEncoder(_payload, ValueForm.Logical, doubts);
            general.WriteField(fields[i], json is null ? null : JsonValue.From(SchemaJson.Parse(json, "The cell")));
        }

        return _payload.WrittenMemory;
    }
}
