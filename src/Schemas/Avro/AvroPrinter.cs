using System.Text;
using System.Text.Json;
using Compat.Schemas.Formats;
using Compat.Schemas.Values;

namespace Compat.Schemas.Avro;

/// <summary>Writes a schema as text. The stored and the normalized text equal Confluent's byte for byte, so GUIDs agree.</summary>
internal sealed class AvroPrinter
{
    private readonly StringBuilder _json = new();
    private readonly Style _style;
    private readonly HashSet<string> _defined;
    private readonly List<AvroType> _postponed = [];
    private AvroDefaults? _defaults;
    private int _depth;

    private AvroPrinter(Style style, string[] referenced)
    {
        _style = style;
        _defined = [.. referenced];
    }

    private enum Style
    {
        Stored,
        Normalized,

        // These two list each named type by itself, so a chain of references of any length needs no recursion.
        Identity,
        Shape,
    }

    private bool IsFlat => _style >= Style.Identity;

    /// <summary>Defines each named type where it first occurs. The types in <paramref name="referenced"/> stay names.</summary>
    public static string Stored(AvroType root, string[] referenced) => new AvroPrinter(Style.Stored, referenced).Print(root);

    /// <summary>The stored text with properties, aliases and members of values sorted, and numbers in defaults written by their type.</summary>
    public static string Normalized(AvroType root, string[] referenced) => new AvroPrinter(Style.Normalized, referenced).Print(root);

    /// <summary>A text that two schemas share if they are equivalent, wherever their types are defined.</summary>
    public static string Identity(AvroType root) => new AvroPrinter(Style.Identity, []).Print(root);

    /// <summary>What two definitions of one name must share. It omits docs, aliases, an enum's default and the definitions of inner types.</summary>
    public static string Shape(AvroType named)
    {
        var printer = new AvroPrinter(Style.Shape, []);
        printer.WriteDefinition(named, null);
        return printer._json.ToString();
    }

    private string Print(AvroType root)
    {
        WriteType(root, null);
        for (int i = 0; i < _postponed.Count; i++)
        {
            WriteDefinition(_postponed[i], null);
        }

        return _json.ToString();
    }

    private void WriteType(AvroType type, string? space)
    {
        if (type.IsNamed)
        {
            bool isFirst = _defined.Add(type.FullName);
            if (isFirst && !IsFlat)
            {
                WriteDefinition(type, space);
                return;
            }

            if (isFirst)
            {
                _postponed.Add(type);
            }

            Next().AppendJsonString(IsFlat ? type.FullName : Shorten(type.FullName, space));
        }
        else if (type.Kind == AvroKind.Union)
        {
            Open('[');
            foreach (AvroType branch in type.Branches)
            {
                WriteType(branch, space);
            }

            Close(']');
        }
        else if (type.IsPrimitive && type.Properties.Length == 0)
        {
            Next().AppendJsonString(type.Name);
        }
        else
        {
            Open('{');
            WriteMember("type", type.Name);
            if (!type.IsPrimitive)
            {
                WriteKey(type.Kind == AvroKind.Array ? "items" : "values");
                WriteType(type.Element, space);
            }

            WriteProperties(type);
            Close('}');
        }
    }

    private void WriteDefinition(AvroType type, string? space)
    {
        Open('{');
        WriteMember("type", type.IsError && !IsFlat ? "error" : AvroType.Keyword(type.Kind));
        WriteMember("name", type.Name);
        WriteMember("namespace", type.Namespace == space ? null : type.Namespace ?? "");
        WriteMember("doc", _style == Style.Shape || (_style == Style.Normalized && type.Doc == "") ? null : type.Doc);
        if (type.Kind == AvroKind.Record)
        {
            WriteKey("fields");
            Open('[');
            foreach (AvroField field in type.Fields)
            {
                WriteField(field, type.Namespace);
            }

            Close(']');
        }
        else if (type.Kind == AvroKind.Enum)
        {
            WriteStrings("symbols", type.Symbols);
            WriteMember("default", _style == Style.Shape ? null : type.DefaultSymbol);
        }
        else
        {
            WriteKey("size");
            _json.Append(type.Size);
        }

        WriteProperties(type);
        WriteAliases(type.Aliases, IsFlat ? null : type.Namespace);
        Close('}');
    }

    private void WriteField(AvroField field, string? space)
    {
        Open('{');
        WriteMember("name", field.Name);
        WriteKey("type");
        WriteType(field.Type, space);
        WriteMember("doc", _style == Style.Shape ? null : field.Doc);
        if (field.Default is not null)
        {
            WriteKey("default");
            WriteValue(field.Default, _style == Style.Normalized ? field.Type : null);
        }

        WriteMember("order", field.Order);
        WriteAliases(field.Aliases, null);
        WriteMembers(InOrder(field.Properties), null);
        Close('}');
    }

    private void WriteAliases(string[] aliases, string? space)
    {
        if (aliases.Length > 0 && _style != Style.Shape)
        {
            string[] ordered = [.. aliases];
            if (_style != Style.Stored)
            {
                Array.Sort(ordered, StringComparer.Ordinal);
            }

            WriteStrings("aliases", space is null ? ordered : Array.ConvertAll(ordered, alias => alias.LastIndexOf('.') == 0 ? alias[1..] : Shorten(alias, space)));
        }
    }

    private void WriteProperties(AvroType type)
    {
        JsonValue[] properties = InOrder(type.Properties);
        if (_style == Style.Normalized)
        {
            // The logical type's properties lead, and their alphabetical order is the right one.
            string[] leading = LogicalTypes.PropertiesOf(type);
            WriteMembers(Array.FindAll(properties, property => Array.IndexOf(leading, property.Name) >= 0), null);
            properties = Array.FindAll(properties, property => Array.IndexOf(leading, property.Name) < 0);
        }

        WriteMembers(properties, null);
    }

    private void WriteMembers(JsonValue[] members, AvroType? type)
    {
        foreach (JsonValue member in members)
        {
            WriteKey(member.Name);
            WriteValue(member, type?.Kind == AvroKind.Record && type.PositionOf(member.Name) is >= 0 and var position ? type.Fields[position].Type : type?.Element);
        }
    }

    /// <summary>Writes a default or a property. If <paramref name="type"/> is known, it decides how numbers look.</summary>
    private void WriteValue(JsonValue value, AvroType? type)
    {
        if (type?.Kind == AvroKind.Union)
        {
            type = (_defaults ??= new()).BranchOf(type, value) is >= 0 and var branch ? type.Branches[branch] : null;
        }

        switch (value.Kind)
        {
            case JsonValueKind.Object:
                Open('{');
                WriteMembers(InOrder(value.Children), type);
                Close('}');
                break;
            case JsonValueKind.Array:
                Open('[');
                foreach (JsonValue item in value.Children)
                {
                    WriteValue(item, type?.Element);
                }

                Close(']');
                break;
            case JsonValueKind.String:
                Next().AppendJsonString(value.Text);
                break;
            case JsonValueKind.Number:
                string number = PrintNumber(value, type?.Kind ?? AvroKind.Undefined);
                _ = JavaNumber.IsWord(number) ? Next().AppendJsonString(number) : Next().Append(number);
                break;
            default:
                Next().Append(value.Text);
                break;
        }
    }

    private static string PrintNumber(JsonValue value, AvroKind kind)
    {
        if (value.IsInteger && kind is not (AvroKind.Float or AvroKind.Double))
        {
            return value.Text == "-0" ? "0" : value.Text;
        }

        double number = value.Text == "-0" ? 0 : value.AsDouble;
        return kind == AvroKind.Float && float.IsFinite((float)number) ? JavaNumber.Print((float)number) : JavaNumber.Print(number);
    }

    // A short name that is also a keyword would mean the keyword.
    private static string Shorten(string fullName, string? space)
    {
        int dot = fullName.LastIndexOf('.');
        string name = fullName[(dot + 1)..];
        return dot > 0 && fullName.AsSpan(0, dot).SequenceEqual(space) && AvroType.KindOf(name) == AvroKind.Undefined ? name : fullName;
    }

    private JsonValue[] InOrder(JsonValue[] members)
    {
        if (_style != Style.Stored && members.Length > 1)
        {
            members = [.. members];
            Array.Sort(members, (left, right) => string.CompareOrdinal(left.Name, right.Name));
        }

        return members;
    }

    private void WriteStrings(string key, string[] values)
    {
        WriteKey(key);
        Open('[');
        foreach (string value in values)
        {
            Next().AppendJsonString(value);
        }

        Close(']');
    }

    private void WriteMember(string key, string? value)
    {
        if (value is not null)
        {
            WriteKey(key);
            _json.AppendJsonString(value);
        }
    }

    private void WriteKey(string key) => Next().AppendJsonString(key).Append(':');

    private StringBuilder Next() => _json.Length == 0 || _json[^1] is '{' or '[' or ':' ? _json : _json.Append(',');

    // A text that is printed must parse again, and it can be deeper than its source.
    private void Open(char bracket)
    {
        if (++_depth > SchemaLimits.MaxDepth)
        {
            throw new SchemaException($"With each type defined where it is first used, the schema is nested deeper than the limit of {SchemaLimits.MaxDepth} levels.");
        }

        Next().Append(bracket);
    }

    private void Close(char bracket)
    {
        _depth--;
        _json.Append(bracket);
    }
}
