using Compat.Operations.Records;
using Compat.Schemas.Formats;
using Compat.Schemas.Serdes;
using Compat.Wire.Records;

namespace Compat.Operations.Sending;

/// <summary>Adds a schema id to an encoded key or value, or to its record's headers.</summary>
public delegate byte[] SchemaFraming(ReadOnlySpan<byte> payload, ref RecordHeader[]? headers);

/// <summary>The schema that encodes the keys or the values of a write. One thread at a time may use it.</summary>
/// <param name="schema">The schema.</param>
/// <param name="name">A phrase for messages, such as <c>the subject "orders-value"</c>.</param>
/// <param name="frame">Adds its id.</param>
public sealed class WriterSchema(ParsedSchema schema, string name, SchemaFraming frame)
{
    private (string Path, string? Message, string[]? Columns)? _keyField;

    internal WriterSchema(ParsedSchema schema, int id, string? subject)
        : this(schema, NameOf(subject is null ? $"{id}" : null, subject), (payload, ref _) => WireFormat.WithPrefix(id, payload))
    {
    }

    /// <summary>The Protobuf message of records that name none.</summary>
    public string? Message { get; init; }

    /// <summary>Whether values are checked against a JSON schema.</summary>
    public bool ValidatesJson { get; init; } = true;

    internal ParsedSchema Schema => schema;

    internal string Name => name;

    private string Prefixed => field ??= $"{(schema.Type == SchemaType.Json ? "JSON" : schema.Type)} with {name}";

    private string Unprefixed => field ??= $"unprefixed {Prefixed}";

    internal string Describe(PayloadFormat format) => format == PayloadFormat.Unprefixed ? Unprefixed : Prefixed;

    internal static string NameOf(string? id, string? subject) =>
        id is null ? $"the subject {SchemaJson.Quote(subject!)}" : $"the schema {SchemaJson.Quote(id)}";

    internal static string HeaderOf(bool isKey) => isKey ? "__key_schema_id" : "__value_schema_id";

    /// <summary>The stored bytes of a payload.</summary>
    internal byte[] Frame(ReadOnlySpan<byte> payload, RecordLine record, LinePart part)
    {
        // A consumer would prefer an id in a copied header to the one before the payload.
        RecordHeader[]? headers = record.Headers is { } copied ? Without(copied, HeaderOf(part == record.Key)) : null;
        byte[] bytes = part.Format == PayloadFormat.Unprefixed
            ? WireFormat.WithoutPrefix(schema.Type, payload)
            : frame(payload, ref headers);
        record.Headers = headers;
        return bytes;

        static RecordHeader[] Without(RecordHeader[] all, string key) => Array.FindAll(all, header => header.Key != key);
    }

    /// <summary>An event's key field as a row for a key schema that has fields; null for any other schema.</summary>
    internal CsvRow? RowOfKey(string path, ReadOnlySpan<byte> key, string? message)
    {
        if (_keyField?.Path != path || _keyField?.Message != message)
        {
            string[]? names = SchemaFields.Of(schema, message) switch
            {
                [] => null,
                [var only] => [only.Name],
                _ => [path.Split('.')[^1]],
            };
            _keyField = (path, message, names);
        }

        return _keyField?.Columns is { } columns ? new CsvRow(columns, [key.ToArray()]) : null;
    }
}
