using System.Globalization;
using System.Text.Json;
using Compat.Schemas.Formats;
using Compat.Schemas.Values;

namespace Compat.Schemas.Avro;

/// <summary>Parses schema texts as Java's Avro 1.12 does. A text may use the named types of the texts before it.</summary>
/// <param name="isStrict">False accepts what older versions of Avro did: defaults that do not fit, more names, and text after the schema.</param>
internal sealed class AvroParser(bool isStrict)
{
    private readonly AvroNames _names = new(isStrict);
    private readonly AvroDefaults _defaults = new();
    private readonly List<AvroType> _records = [];

    // The place that an error names.
    private AvroType? _owner;
    private string? _field;

    public AvroType Parse(string text)
    {
        // A text that was read from a file may begin with a byte order mark.
        var json = JsonValue.From(SchemaJson.Parse(text.TrimStart('\uFEFF'), allowComments: true, allowTrailingText: !isStrict));
        AvroType root;
        try
        {
            root = ParseType(json, null);
        }
        catch (SchemaException invalid) when (_owner is not null)
        {
            throw new SchemaException($"In {(_field is null ? _owner.ToString() : Wording.Field(_field, _owner))}: {invalid.Message}");
        }

        _names.CheckDefinitions();
        for (int i = 0; isStrict && i < _records.Count; i++)
        {
            _defaults.Check(_records[i]);
        }

        _records.Clear();
        return _names.FirstDefinitionOf(root);
    }

    private static SchemaException Needs(string owner, string member, string content, JsonValue json) =>
        new($"{owner} needs \"{member}\" with {content}{(json[member] is { } found ? $", not {found}" : "")}.");

    private static JsonValue[] ArrayOf(string owner, string member, string content, JsonValue json) =>
        json[member] is { Kind: JsonValueKind.Array } array ? array.Children : throw Needs(owner, member, content, json);

    private static JsonValue[] PropertiesOf(JsonValue json, AvroKind kind) => Array.FindAll(json.Children, member => member.Name switch
    {
        "type" or "name" or "namespace" or "doc" or "aliases" or "fields" or "symbols" or "size" or "items" or "values" => false,
        "default" => kind != AvroKind.Enum,
        _ => true,
    });

    private AvroType ParseType(JsonValue json, string? space) => json.Kind switch
    {
        JsonValueKind.String => _names.Find(json.Text, space),
        JsonValueKind.Array => ParseUnion(json, space),
        JsonValueKind.Object => ParseObject(json, space),
        _ => throw new SchemaException($"A type must be a name in quotes, an object or a list of types, not {json}."),
    };

    private AvroType ParseUnion(JsonValue json, string? space)
    {
        var union = new AvroType(AvroKind.Union) { Branches = new AvroType[json.Children.Length] };
        for (int i = 0; i < union.Branches.Length; i++)
        {
            AvroType branch = union.Branches[i] = ParseType(json.Children[i], space);
            if (branch.Kind == AvroKind.Union)
            {
                throw new SchemaException("A union cannot contain another union. Merge the two lists.");
            }

            if (!union.TryAddPosition(branch.FullName))
            {
                throw new SchemaException($"The union has the type {SchemaJson.Quote(branch.FullName)} twice. Remove one, or wrap it in a record.");
            }
        }

        return union;
    }

    private AvroType ParseObject(JsonValue json, string? space)
    {
        string keyword = json.StringAt("type") ?? throw Needs("An object that defines a type", "type", "a name such as \"record\" or \"string\"", json);
        AvroKind kind = keyword == "error" ? AvroKind.Record : AvroType.KindOf(keyword);
        switch (kind)
        {
            case AvroKind.Union or AvroKind.Undefined:
                return _names.Find(keyword, space);
            case AvroKind.Record or AvroKind.Enum or AvroKind.Fixed:
                return ParseNamed(json, kind, space);
            case AvroKind.Array or AvroKind.Map:
                string member = kind == AvroKind.Array ? "items" : "values";
                JsonValue element = json[member] ?? throw Needs($"The {keyword}", member, $"the type of its {member}", json);
                return new AvroType(kind) { Element = ParseType(element, space), Properties = PropertiesOf(json, kind) };
            default:
                return new AvroType(kind) { Properties = PropertiesOf(json, kind) };
        }
    }

    private AvroType ParseNamed(JsonValue json, AvroKind kind, string? space)
    {
        string name = json.StringAt("name") ?? throw Needs($"The {AvroType.Keyword(kind)}", "name", "a string", json);
        AvroType type = _names.Begin(kind, name, json.StringAt("namespace") ?? space);
        AvroType? outerOwner = _owner;
        string? outerField = _field;
        _owner = type;
        _field = null;
        type.Doc = json.StringAt("doc");
        type.Properties = PropertiesOf(json, kind);
        type.Aliases = ParseAliases(json, type);
        switch (kind)
        {
            case AvroKind.Record:
                type.IsError = json.StringAt("type") == "error";
                type.Fields = Array.ConvertAll(ArrayOf("A record", "fields", "a list of fields", json), field => ParseField(field, type));
                _records.Add(type);
                break;
            case AvroKind.Enum:
                ParseSymbols(json, type);
                break;
            default:
                // The largest size is that of an array in Java.
                type.Size = json["size"]?.AsCount() is >= 0 and <= int.MaxValue - 8 and int size ? size : throw Needs("A fixed", "size", "its number of bytes", json);
                break;
        }

        _names.Finish(type);
        _owner = outerOwner;
        _field = outerField;
        return type;
    }

    private void ParseSymbols(JsonValue json, AvroType type)
    {
        type.Symbols = Array.ConvertAll(
            ArrayOf("An enum", "symbols", "a list of strings", json),
            symbol => symbol.Kind == JsonValueKind.String ? _names.Check(symbol.Text, "symbol") : throw new SchemaException($"A symbol must be a string, not {symbol}."));
        foreach (string symbol in type.Symbols)
        {
            if (!type.TryAddPosition(symbol))
            {
                throw new SchemaException($"The symbol {SchemaJson.Quote(symbol)} occurs twice. Remove one.");
            }
        }

        type.DefaultSymbol = json.StringAt("default");
        if (isStrict && type.DefaultSymbol is { } fallback && type.PositionOf(fallback) < 0)
        {
            throw new SchemaException($"The default {SchemaJson.Quote(fallback)} must be one of the symbols {Wording.List(type.Symbols, type.Symbols.Length)}.");
        }
    }

    private AvroField ParseField(JsonValue json, AvroType record)
    {
        if (json.Kind != JsonValueKind.Object)
        {
            throw new SchemaException($"A field must be an object with \"name\" and \"type\", not {json}.");
        }

        string name = _names.Check(json.StringAt("name") ?? throw Needs("A field", "name", "a string", json), "field name");
        if (!record.TryAddPosition(name))
        {
            throw new SchemaException($"The field {SchemaJson.Quote(name)} occurs twice. Rename or remove one.");
        }

        _field = name;
        AvroType type = ParseType(json["type"] ?? throw Needs("A field", "type", "its type", json), record.Namespace);
        var field = new AvroField
        {
            Name = name,
            Type = type,
            Doc = json.StringAt("doc"),
            Default = ParseDefault(json["default"], type),
            Order = ParseOrder(json["order"]),
            Aliases = ParseAliases(json, null),
            Properties = Array.FindAll(json.Children, member => member.Name is not ("name" or "type" or "doc" or "default" or "order" or "aliases")),
        };
        _field = null;
        return field;
    }

    private static string? ParseOrder(JsonValue? order) => order?.Text.ToLowerInvariant() switch
    {
        null or "ascending" => null,
        "descending" => "descending",
        "ignore" => "ignore",
        _ => throw new SchemaException($"The order must be \"ascending\", \"descending\" or \"ignore\", not {order}."),
    };

    // JSON has no NaN or infinity, so Java reads a string as the default of a float or a double.
    private static JsonValue? ParseDefault(JsonValue? value, AvroType type)
    {
        if (value?.Kind != JsonValueKind.String || type.Kind is not (AvroKind.Float or AvroKind.Double))
        {
            return value;
        }

        string text = value.Text.Trim();
        bool isWord = text.TrimStart('+', '-') is "NaN" or "Infinity";
        text = text is [.., 'f' or 'F' or 'd' or 'D'] ? text[..^1] : text;
        return (isWord || text is [.., '.' or (>= '0' and <= '9')]) && double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number)
            ? value.AsNumber(JavaNumber.Print(number))
            : throw new SchemaException($"The default of a {type} must be a number, \"NaN\", \"Infinity\" or \"-Infinity\", not {value}.");
    }

    /// <summary>The distinct aliases of a named type, or of a field if <paramref name="type"/> is null.</summary>
    private string[] ParseAliases(JsonValue json, AvroType? type)
    {
        if (json["aliases"] is not { } list)
        {
            return [];
        }

        if (list.Kind != JsonValueKind.Array || Array.Exists(list.Children, alias => alias.Kind != JsonValueKind.String))
        {
            throw new SchemaException("The aliases must be a list of strings.");
        }

        string[] aliases = Array.ConvertAll(list.Children, alias => AvroNames.CheckLength(alias.Text, "alias"));
        HashSet<string> seen = [];
        return Array.FindAll(type is null ? aliases : Array.ConvertAll(aliases, alias => _names.AliasOf(type, alias)), seen.Add);
    }
}
