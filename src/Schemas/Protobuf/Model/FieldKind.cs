namespace Compat.Schemas.Protobuf.Model;

/// <summary>The type of a field. The numbers are those of a descriptor.</summary>
internal enum FieldKind : byte
{
    Unknown,
    Double,
    Float,
    Int64,
    UInt64,
    Int32,
    Fixed64,
    Fixed32,
    Bool,
    String,
    Group,
    Message,
    Bytes,
    UInt32,
    Enum,
    SFixed32,
    SFixed64,
    SInt32,
    SInt64,
}

internal static class FieldKinds
{
    /// <summary>The name of a scalar type, or null for any other kind.</summary>
    public static string? Keyword(this FieldKind kind) => kind switch
    {
        FieldKind.Double => "double",
        FieldKind.Float => "float",
        FieldKind.Int64 => "int64",
        FieldKind.UInt64 => "uint64",
        FieldKind.Int32 => "int32",
        FieldKind.Fixed64 => "fixed64",
        FieldKind.Fixed32 => "fixed32",
        FieldKind.Bool => "bool",
        FieldKind.String => "string",
        FieldKind.Bytes => "bytes",
        FieldKind.UInt32 => "uint32",
        FieldKind.SFixed32 => "sfixed32",
        FieldKind.SFixed64 => "sfixed64",
        FieldKind.SInt32 => "sint32",
        FieldKind.SInt64 => "sint64",
        _ => null,
    };

    public static FieldKind OfScalar(string name)
    {
        for (var kind = FieldKind.Double; kind <= FieldKind.SInt64; kind++)
        {
            if (kind.Keyword() == name)
            {
                return kind;
            }
        }

        return FieldKind.Unknown;
    }

    public static bool IsMapKey(this FieldKind kind) => kind.Keyword() != null && kind is not (FieldKind.Double or FieldKind.Float or FieldKind.Bytes);

    public static bool Is64Bit(this FieldKind kind) => kind is FieldKind.Int64 or FieldKind.UInt64 or FieldKind.SInt64 or FieldKind.Fixed64 or FieldKind.SFixed64;

    public static bool IsUnsigned(this FieldKind kind) => kind is FieldKind.UInt32 or FieldKind.UInt64 or FieldKind.Fixed32 or FieldKind.Fixed64;

    public static string Keyword(this Label label) => label switch
    {
        Label.Optional => "optional",
        Label.Required => "required",
        Label.Repeated => "repeated",
        _ => "",
    };
}
