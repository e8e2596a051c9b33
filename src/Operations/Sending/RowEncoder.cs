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
/// Encodes the rows of one CSV file with one schema. It matches columns to fields, and gives each cell its field's type. A cell that does
/// not fit stays a string, so the schema's encoder reports it.
/// </summary>
internal sealed partial class RowEncoder
{
    private const int Unmatched = -1;

    private readonly ArrayBufferWriter<byte> _payload = new();
    private readonly JsonBuffer _json = new();
    private readonly ParsedSchema _schema;
    private readonly string? _message;
    private readonly string[] _columns;
    private readonly SchemaField[] _fields;
    private readonly int[] _columnOfField;
    private readonly int[] _fieldOfColumn;
    private readonly List<int> _unreported = [];

    /// <summary>The column of the key is not lost if the schema lacks it.</summary>
    public RowEncoder(ParsedSchema schema, string? message, string[] columns, string? keyColumn)
    {
        _schema = schema;
        _message = message;
        _columns = columns;
        _fields = SchemaFields.Of(schema, message);
        _columnOfField = Array.ConvertAll(_fields, _ => Unmatched);
        _fieldOfColumn = Array.ConvertAll(columns, _ => Unmatched);
        Match(field => [field.Name], name => name);
        Match(field => field.Aliases, name => name);
        Match(field => [field.Name, .. field.Aliases], CsvRow.LooseName);
        if (!KeepsOtherColumns)
        {
            _unreported.AddRange(Enumerable.Range(0, columns.Length).Where(column => IsFree(column) && columns[column] != keyColumn));
        }
    }

    public int FieldCount => _fields.Length;

    private bool KeepsOtherColumns => SchemaFields.IsOpen(_schema) || _fields.Length == 0;

    public bool IsFor(CsvRow row, string? message) =>
        message == _message && (row.Columns == _columns || row.Columns.AsSpan().SequenceEqual(_columns));

    /// <summary>Reports each column without a field at its first cell with text.</summary>
    /// <exception cref="SchemaException">A field lacks a column too, so the column probably has another name.</exception>
    public void CheckDropped(CsvRow row, long line, WriteWarnings warnings)
    {
        for (int i = _unreported.Count - 1; i >= 0; i--)
        {
            if (row.Cells[_unreported[i]] is [_, ..])
            {
                warnings.Add(line, DescribeDropped(_columns[_unreported[i]], warnings));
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

        _json.Restart().Open('{');
        for (int column = 0; column < _columns.Length; column++)
        {
            SchemaField? field = _fieldOfColumn[column] == Unmatched ? null : _fields[_fieldOfColumn[column]];
            bool isKept = field is not null || (KeepsOtherColumns && IsFree(column));
            if (isKept && JsonOf(row.Cells[column], field?.Forms ?? CellForms.None) is { } json)
            {
                _json.Name(field?.Name ?? _columns[column]).Raw(Encoding.UTF8.GetBytes(json));
            }
        }

        return encoder.Encode(_schema, _json.Close('}').Written.Span, _message, ValueSyntax.Json, form);
    }

    /// <summary>Null leaves the member out, so the field gets its default.</summary>
    private static string? JsonOf(byte[]? cell, CellForms forms)
    {
        string text = Encoding.UTF8.GetString(cell ?? []);
        bool isText = forms.HasFlag(CellForms.Text);
        bool isEmpty = cell is null || (!isText && string.IsNullOrWhiteSpace(text));
        if (isEmpty && forms.HasFlag(CellForms.Null))
        {
            return "null";
        }

        if (isEmpty && !isText)
        {
            return null;
        }

        if (forms.HasFlag(CellForms.Timestamp))
        {
            // pandas and databases write a blank there.
            text = text.Trim().Replace(' ', 'T');
        }

        return (isText ? null : LiteralOf(text.Trim(), forms)) ?? new StringBuilder().AppendJsonString(text).ToString();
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

    private bool IsFree(int column) => _fieldOfColumn[column] == Unmatched && _columns[column] != "";

    /// <summary>Pairs the remaining columns and fields whose names agree, unless one of them has several candidates.</summary>
    private void Match(Func<SchemaField, string[]> namesOf, Func<string, string> normalize)
    {
        ILookup<string, int> fields = Enumerable.Range(0, _fields.Length)
            .Where(field => _columnOfField[field] == Unmatched)
            .SelectMany(field => namesOf(_fields[field]).Select(normalize).Distinct(), (field, name) => (Field: field, Name: name))
            .ToLookup(entry => entry.Name, entry => entry.Field);
        foreach (var columns in Enumerable.Range(0, _columns.Length).Where(IsFree).ToLookup(column => normalize(_columns[column])))
        {
            if (columns.ToList() is [int column] && fields[columns.Key].ToList() is [int field] && _columnOfField[field] == Unmatched)
            {
                _columnOfField[field] = column;
                _fieldOfColumn[column] = field;
            }
        }
    }

    private string DescribeDropped(string column, WriteWarnings warnings)
    {
        string shown = SchemaJson.Printable(column, maxLength: 100);
        string drop = warnings.Spell(RecordFileOptions.RenameName, $"{shown}=");
        if (column != CsvRow.IndexColumn && Array.IndexOf(_columnOfField, Unmatched) is >= 0 and var unfilled)
        {
            throw new SchemaException($"The schema has no field {SchemaJson.Quote(column)}, and no column fills its field "
                + $"{SchemaJson.Quote(_fields[unfilled].Name)}. To match the column, use "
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
            int column = _columnOfField[i];
            if (column != Unmatched && AvroCells.TryWrite(fields[i].Type, row.Cells[column], _payload))
            {
                continue;
            }

            string? json = column == Unmatched ? null : JsonOf(row.Cells[column], _fields[i].Forms);
            general ??= new AvroEncoder(_payload, ValueForm.Logical, doubts);
            general.WriteField(fields[i], json is null ? null : JsonValue.From(SchemaJson.Parse(json, "The cell")));
        }

        return _payload.WrittenMemory;
    }
}
