namespace Compat.Wire.Generator.Model;

/// <summary>The types that a field can have on the wire.</summary>
public enum FieldType
{
    /// <summary>One byte, 0 or 1.</summary>
    Bool,

    /// <summary>One byte, signed.</summary>
    Int8,

    /// <summary>Two bytes, signed.</summary>
    Int16,

    /// <summary>Two bytes, unsigned.</summary>
    UInt16,

    /// <summary>Four bytes, signed.</summary>
    Int32,

    /// <summary>Four bytes, unsigned.</summary>
    UInt32,

    /// <summary>Eight bytes, signed.</summary>
    Int64,

    /// <summary>Eight bytes, IEEE 754.</summary>
    Float64,

    /// <summary>Sixteen bytes.</summary>
    Uuid,

    /// <summary>Length-prefixed UTF-8.</summary>
    String,

    /// <summary>Length-prefixed bytes.</summary>
    Bytes,

    /// <summary>Length-prefixed record batches.</summary>
    Records,

    /// <summary>A structure of fields.</summary>
    Struct,
}

/// <summary>The properties of each field type.</summary>
public static class FieldTypes
{
    // Pages write each primitive type as its name in lower case.
    private static readonly Dictionary<string, FieldType> ByName =
        Enum.GetValues(typeof(FieldType)).Cast<FieldType>().Where(type => type != FieldType.Struct).ToDictionary(type => type.ToString().ToLowerInvariant());

    /// <summary>Finds a primitive type by the name that pages use.</summary>
    public static bool TryParse(string name, out FieldType type) => ByName.TryGetValue(name, out type);

    /// <summary>The C# type of a primitive type.</summary>
    public static string CSharpName(this FieldType type) => type switch
    {
        FieldType.Bool => "bool",
        FieldType.Int8 => "sbyte",
        FieldType.Int16 => "short",
        FieldType.UInt16 => "ushort",
        FieldType.Int32 => "int",
        FieldType.UInt32 => "uint",
        FieldType.Int64 => "long",
        FieldType.Float64 => "double",
        FieldType.Uuid => "Uuid",
        FieldType.String => "string",
        FieldType.Bytes => "ReadOnlyMemory<byte>",
        _ => "RecordsPayload",
    };

    /// <summary>The type's name in the methods of WireReader and WireWriter.</summary>
    public static string MethodName(this FieldType type) => type == FieldType.Bool ? "Boolean" : type.ToString();

    /// <summary>True for whole numbers.</summary>
    public static bool IsInteger(this FieldType type) => type is >= FieldType.Int8 and <= FieldType.Int64;

    /// <summary>True when a field of the type, by itself, can be null.</summary>
    public static bool CanBeNull(this FieldType type) => type is FieldType.String or FieldType.Bytes or FieldType.Records or FieldType.Struct;

    /// <summary>The size on the wire of a fixed-size type, or the minimum size of a length-prefixed one.</summary>
    public static int WireSize(this FieldType type, bool flexible) => type switch
    {
        FieldType.Bool or FieldType.Int8 => 1,
        FieldType.Int16 or FieldType.UInt16 => 2,
        FieldType.Int32 or FieldType.UInt32 => 4,
        FieldType.Int64 or FieldType.Float64 => 8,
        FieldType.Uuid => 16,
        FieldType.String => flexible ? 1 : 2,
        FieldType.Bytes or FieldType.Records => flexible ? 1 : 4,
        _ => throw new ArgumentOutOfRangeException(nameof(type)),
    };

    /// <summary>Bytes that a field of the type takes in its object; what it refers to is not counted.</summary>
    public static int HeapSize(this FieldType type) => type switch
    {
        FieldType.Bool or FieldType.Int8 => 1,
        FieldType.Int16 or FieldType.UInt16 => 2,
        FieldType.Int32 or FieldType.UInt32 => 4,
        FieldType.Uuid => 16,
        FieldType.Bytes => 24,
        FieldType.Records => 32,
        _ => 8,
    };
}
