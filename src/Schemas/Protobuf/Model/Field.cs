using System.Text;

namespace Compat.Schemas.Protobuf.Model;

/// <summary>A field's label as written. The numbers are those of a descriptor.</summary>
internal enum Label : byte
{
    None,
    Optional,
    Required,
    Repeated,
}

/// <summary>A field, a group or an extension.</summary>
internal sealed class Field : Element
{
    public const int MaxNumber = (1 << 29) - 1;

    public Label Label { get; set; }

    /// <summary>The type as written. It is empty for a map.</summary>
    public string TypeName { get; set; } = "";

    public FieldKind Kind { get; set; }

    /// <summary>The message, group, enum or map entry. It is null for a scalar, and for an unknown type in a schema that was not checked.</summary>
    public Declaration? Type { get; set; }

    /// <summary>Whether the type was written as <c>map&lt;key, value&gt;</c>.</summary>
    public bool IsWrittenAsMap { get; set; }

    public bool IsExtension { get; set; }

    /// <summary>The name of an extension in JSON.</summary>
    public string ExtensionName => $"[{FullName}]";

    public string? Default { get; set; }

    public string? DeclaredJsonName { get; set; }

    public FieldBlock? Oneof { get; set; }

    /// <summary>The message or file in which the field is declared.</summary>
    public Container Owner { get; set; } = null!;

    /// <summary>The entry of a map, in either of its two notations.</summary>
    public Message? MapEntry => Type is Message { IsMapEntry: true } entry ? entry : null;

    public bool IsRepeated => Label == Label.Repeated || IsWrittenAsMap;

    public bool IsMessage => Kind is FieldKind.Message or FieldKind.Group or FieldKind.Unknown;

    public string FullName => Owner.FullName.Length == 0 ? Name : $"{Owner.FullName}.{Name}";

    public string JsonName => field ??= DeclaredJsonName ?? CamelCase(Name);

    /// <summary>The type's full name with a leading dot, or else the type as written.</summary>
    public string QualifiedTypeName => Type == null ? TypeName : "." + Type.FullName;

    public static string CamelCase(string name)
    {
        if (!name.Contains('_'))
        {
            return name;
        }

        var text = new StringBuilder(name.Length);
        for (int i = 0; i < name.Length; i++)
        {
            if (name[i] != '_')
            {
                text.Append(i > 0 && name[i - 1] == '_' ? char.ToUpperInvariant(name[i]) : name[i]);
            }
        }

        return text.ToString();
    }

    public void SetType(string name)
    {
        TypeName = name;
        Kind = FieldKinds.OfScalar(name);
    }
}
