using System.Text.Json;
using Compat.Schemas.Formats;
using Compat.Schemas.Logical;
using Compat.Schemas.Values;

namespace Compat.Schemas.Avro;

/// <summary>Avro's types. The primitives come first, and each number can be promoted to the numbers after it.</summary>
internal enum AvroKind
{
    Null,
    Boolean,
    Int,
    Long,
    Float,
    Double,
    Bytes,
    String,
    Array,
    Map,
    Union,
    Record,
    Enum,
    Fixed,

    /// <summary>A name that the parser has seen in use, but whose definition it has not reached.</summary>
    Undefined,
}

/// <summary>One type of a schema. Named types may form cycles. Only the parser changes a type.</summary>
internal sealed class AvroType(AvroKind kind)
{
    private Dictionary<string, int>? _positions;

    public AvroKind Kind { get; set; } = kind;

    /// <summary>A named type's name with its namespace, or else the keyword. It identifies a branch of a union.</summary>
    public string FullName { get; init; } = Keyword(kind);

    public string Name { get; init; } = Keyword(kind);

    public string? Namespace { get; init; }

    public string? Doc { get; set; }

    /// <summary>Full names. In a type that has a namespace, an alias without one begins with a dot.</summary>
    public string[] Aliases { get; set; } = [];

    /// <summary>The members that the specification does not reserve, such as <c>logicalType</c>.</summary>
    public JsonValue[] Properties { get; set; } = [];

    /// <summary>The type of an array's items or a map's values.</summary>
    public AvroType Element { get; init; } = null!;

    public AvroType[] Branches { get; set; } = [];

    public AvroField[] Fields { get; set; } = [];

    public bool IsError { get; set; }

    public string[] Symbols { get; set; } = [];

    /// <summary>The symbol that a reader takes for a symbol that it lacks.</summary>
    public string? DefaultSymbol { get; set; }

    /// <summary>False also if the default is not a symbol, which only a check that is not strict allows.</summary>
    public bool HasDefaultSymbol => DefaultSymbol is not null && PositionOf(DefaultSymbol) >= 0;

    public int Size { get; set; }

    /// <summary>It is cached, so only a complete type may be asked.</summary>
    public LogicalType Logical => field ??= LogicalTypes.MeaningOf(this);

    /// <summary>Whether it is a union of null and one other type.</summary>
    public bool IsOptional => Branches is [{ Kind: AvroKind.Null }, _] or [_, { Kind: AvroKind.Null }];

    public bool IsPrimitive => Kind <= AvroKind.String;

    public bool IsNamed => Kind >= AvroKind.Record;

    public static string Keyword(AvroKind kind) => kind switch
    {
        AvroKind.Null => "null",
        AvroKind.Boolean => "boolean",
        AvroKind.Int => "int",
        AvroKind.Long => "long",
        AvroKind.Float => "float",
        AvroKind.Double => "double",
        AvroKind.Bytes => "bytes",
        AvroKind.String => "string",
        AvroKind.Array => "array",
        AvroKind.Map => "map",
        AvroKind.Union => "union",
        AvroKind.Record => "record",
        AvroKind.Enum => "enum",
        AvroKind.Fixed => "fixed",
        _ => "type",
    };

    public static AvroKind KindOf(string keyword)
    {
        var kind = AvroKind.Null;
        while (kind < AvroKind.Undefined && Keyword(kind) != keyword)
        {
            kind++;
        }

        return kind;
    }

    /// <summary>The position of a field, a symbol or a branch, or -1.</summary>
    public int PositionOf(string name) => _positions is not null && _positions.TryGetValue(name, out int position) ? position : -1;

    /// <summary>Gives the next position to a field, a symbol or a branch. False if the name has one already.</summary>
    public bool TryAddPosition(string name) => (_positions ??= []).TryAdd(name, _positions.Count);

    /// <summary>Whether a JSON value has the form of this type's values, whatever its content.</summary>
    public bool HasFormOf(JsonValue value) => value.Kind switch
    {
        JsonValueKind.Null => Kind == AvroKind.Null,
        JsonValueKind.Number => Kind is >= AvroKind.Int and <= AvroKind.Double,
        JsonValueKind.String => Kind is AvroKind.String or AvroKind.Bytes or AvroKind.Enum or AvroKind.Fixed,
        JsonValueKind.Array => Kind == AvroKind.Array,
        JsonValueKind.Object => Kind is AvroKind.Map or AvroKind.Record,
        _ => Kind == AvroKind.Boolean,
    };

    /// <summary>The type in a message, such as <c>int</c> or <c>record "shop.Order"</c>.</summary>
    public override string ToString() => Kind switch
    {
        AvroKind.Union => $"union {Wording.List(Array.ConvertAll(Branches[..Math.Min(Branches.Length, Wording.MaxListed)], branch => branch.FullName), Branches.Length)}",
        _ => IsNamed ? $"{Keyword(Kind)} {SchemaJson.Quote(FullName)}" : FullName,
    };
}

/// <summary>One field of a record.</summary>
internal sealed class AvroField
{
    public required string Name { get; init; }

    public required AvroType Type { get; init; }

    public required string? Doc { get; init; }

    public required JsonValue? Default { get; init; }

    /// <summary>Null for the usual order, ascending.</summary>
    public required string? Order { get; init; }

    public required string[] Aliases { get; init; }

    public required JsonValue[] Properties { get; init; }
}
