using System.Buffers.Text;
using System.Text;
using Compat.Schemas.Formats;
using Compat.Wire.Records;

namespace Compat.Operations.Filtering;

/// <summary>Receives the values that a <see cref="FieldPath"/> leads to.</summary>
internal interface IFieldVisitor
{
    /// <summary>Returns true to end the visit.</summary>
    /// <param name="text">A string's content, or any other value as written.</param>
    /// <param name="kind">What the text is.</param>
    bool Visit(ReadOnlySpan<byte> text, FieldKind kind);
}

internal enum FieldKind
{
    Text,

    /// <summary>JSON other than a string.</summary>
    Json,

    /// <summary>A key, value or header that is null.</summary>
    Null,
}

/// <summary>
/// Names a part of a record: <c>key</c>, <c>value</c>, <c>header.NAME</c>, or a field such as <c>customer.id</c>, <c>value.customer.id</c> or <c>key.id</c>.
/// A path leads through every item of an array, unless it names an index. One thread at a time may use it.
/// </summary>
public sealed class FieldPath : IFieldVisitor
{
    private const int MaxDepth = 64;

    private readonly byte[] _path;
    private readonly bool _isInKey;
    private readonly bool _isHeader;
    private IFieldVisitor _visitor;
    private SchemaType? _type;
    private int _maxBytes;
    private string? _first;

    /// <summary>Reads a path. Every text is one.</summary>
    public FieldPath(string path)
    {
        string[] parts = path.Split('.', 2);
        (_isInKey, _isHeader, _visitor) = (parts[0] == "key", parts[0] is "header" or "headers", this);
        IsField = !_isInKey && !_isHeader && parts[0] != "value";
        _path = Encoding.UTF8.GetBytes((IsField ? path : parts is [_, var rest] ? rest : "").Replace('[', '.').Replace("]", ""));
        _path = _isHeader && parts is [_, var name] ? Encoding.UTF8.GetBytes(name) : _path;
    }

    /// <summary>Whether it names a field of the value without <c>value.</c> before it.</summary>
    internal bool IsField { get; }

    /// <summary>The first text that it leads to, cut after some bytes; null if there is none.</summary>
    public string? First(in Record record, RecordText text, int maxBytes)
    {
        (_first, _maxBytes) = (null, maxBytes);
        Visit(record, text, this);
        return _first;
    }

    /// <inheritdoc/>
    bool IFieldVisitor.Visit(ReadOnlySpan<byte> text, FieldKind kind)
    {
        _first = kind == FieldKind.Null ? null : Encoding.UTF8.GetString(text[..Math.Min(text.Length, _maxBytes)]) + (text.Length > _maxBytes ? "…" : "");
        return true;
    }

    /// <summary>Whether the visitor has ended the visit.</summary>
    internal bool Visit(in Record record, RecordText text, IFieldVisitor visitor)
    {
        if (_isHeader)
        {
            foreach (RecordHeaderView header in record.Headers)
            {
                if ((_path.Length == 0 && visitor.Visit(header.Key, FieldKind.Text))
                    || ((_path.Length == 0 || header.Key.SequenceEqual(_path)) && visitor.Visit(header.Value, header.IsValueNull ? FieldKind.Null : FieldKind.Text)))
                {
                    return true;
                }
            }

            return false;
        }

        PayloadText payload = _isInKey ? text.Key : text.Value;
        ReadOnlySpan<byte> json = payload.Of(record);
        if (_path.Length == 0 && payload.Type is null)
        {
            return visitor.Visit(json, (_isInKey ? record.IsKeyNull : record.IsValueNull) ? FieldKind.Null : FieldKind.Text);
        }

        (_visitor, _type) = (visitor, payload.Type);
        return Walk(json[JsonText.SkipSeparators(json, json is [0xEF, 0xBB, 0xBF, ..] ? 3 : 0)..], _path, 0);
    }

    /// <summary>Avro's JSON puts the value of a union into an object, under the name of its type.</summary>
    private static bool IsAvroType(ReadOnlySpan<byte> name) =>
        name is [>= (byte)'A' and <= (byte)'Z', ..] || name.Contains((byte)'.')
        || (name.Length <= 7 && Encoding.UTF8.GetString(name) is "string" or "int" or "long" or "float" or "double" or "boolean" or "bytes" or "array" or "map");

    /// <summary>Follows the rest of the path from a value. At the path's end, the value must have nothing behind it.</summary>
    private bool Walk(ReadOnlySpan<byte> value, ReadOnlySpan<byte> path, int depth)
    {
        if (value.IsEmpty || depth > MaxDepth)
        {
            return false;
        }

        bool isObject = value[0] == '{';
        if (path.IsEmpty && !(isObject && _type == SchemaType.Avro) && _visitor.Visit(JsonText.ContentOf(value), value[0] == '"' ? FieldKind.Text : FieldKind.Json))
        {
            return true;
        }

        if (isObject ? path.IsEmpty && _type != SchemaType.Avro : value[0] != '[')
        {
            return false;
        }

        bool hasIndex = Utf8Parser.TryParse(path, out int wanted, out int digits) && path[digits..] is [] or [(byte)'.', ..];
        for (int index = 0, at = JsonText.SkipSeparators(value, 1); at < value.Length && value[at] is not ((byte)'}' or (byte)']'); index++)
        {
            ReadOnlySpan<byte> name = isObject ? JsonText.ContentOf(Next(value, ref at)) : default;
            ReadOnlySpan<byte> item = Next(value, ref at);
            int used = isObject ? LengthOf(name, path) : !hasIndex ? 0 : index == wanted ? digits : -1;
            bool isUnion = used < 0 && isObject && _type == SchemaType.Avro && index == 0 && value[at..] is [(byte)'}', ..] && IsAvroType(name);
            if ((used >= 0 || isUnion) && Walk(item, used <= 0 ? path : path[Math.Min(used + 1, path.Length)..], depth + 1))
            {
                return true;
            }
        }

        return path.IsEmpty && isObject && _visitor.Visit(value, FieldKind.Json);
    }

    private static ReadOnlySpan<byte> Next(ReadOnlySpan<byte> json, scoped ref int at)
    {
        ReadOnlySpan<byte> value = at < json.Length ? json[at..JsonText.SkipValue(json, at)] : default;
        at = JsonText.SkipSeparators(json, at + value.Length);
        return value;
    }

    /// <summary>How much of the path a member's name is; -1 if the path leads elsewhere. A name may contain dots.</summary>
    private int LengthOf(ReadOnlySpan<byte> name, ReadOnlySpan<byte> path)
    {
        int at = 0;
        foreach (byte letter in name)
        {
            // Protobuf's JSON writes order_id as orderId.
            bool isJoined = _type == SchemaType.Protobuf && letter != '_' && path[at..] is [(byte)'_', _, ..];
            at += isJoined ? 1 : 0;
            if (at == path.Length || (isJoined ? (path[at] | 0x20) != (letter | 0x20) : path[at] != letter))
            {
                return -1;
            }

            at++;
        }

        return at > 0 && path[at..] is [] or [(byte)'.', ..] ? at : -1;
    }
}
