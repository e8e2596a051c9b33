using Compat.Schemas.Formats;

namespace Compat.Schemas.Avro;

/// <summary>The rules for names, and the named types of a schema and its references.</summary>
/// <param name="isStrict">False allows any namespace, any alias, and letters outside ASCII.</param>
internal sealed class AvroNames(bool isStrict)
{
    private readonly Dictionary<string, AvroType> _types = [];
    private readonly HashSet<AvroType> _unfinished = [];
    private readonly List<AvroType> _toCheck = [];

    public static string CheckLength(string name, string what) => name.Length <= AvroLimits.MaxNameLength
        ? name
        : throw new SchemaException($"The {what} {SchemaJson.Quote(name)} is longer than the limit of {AvroLimits.MaxNameLength} characters.");

    /// <summary>The first definition of a type's name.</summary>
    public AvroType FirstDefinitionOf(AvroType type) => type.IsNamed ? _types[type.FullName] : type;

    /// <summary>The type that a name stands for inside a namespace. Its definition may follow later in the same text.</summary>
    public AvroType Find(string name, string? space)
    {
        if (AvroType.KindOf(name) is <= AvroKind.String and var primitive)
        {
            return new AvroType(primitive);
        }

        string fullName = space is null || name.Contains('.') ? name : $"{space}.{name}";
        if (_types.TryGetValue(fullName, out AvroType? type) && type.Kind != AvroKind.Undefined)
        {
            return type;
        }

        // A short name also finds a type without a namespace. Before version 1.12, Java allowed that inside the type as well.
        if (_types.TryGetValue(name, out AvroType? plain) && plain.Kind != AvroKind.Undefined && !(isStrict && _unfinished.Contains(plain)))
        {
            return plain;
        }

        if (type is null)
        {
            _types[fullName] = type = Create(fullName);
            _toCheck.Add(type);
        }

        return type;
    }

    /// <summary>Begins the definition of a record, an enum or a fixed.</summary>
    public AvroType Begin(AvroKind kind, string name, string? space)
    {
        string fullName = Qualify(name, space);
        AvroType type = _types.TryGetValue(fullName, out AvroType? known) && known.Kind == AvroKind.Undefined ? known : Create(fullName);
        Check(type.Name, $"{AvroType.Keyword(kind)} name");
        if (AvroType.KindOf(fullName) <= AvroKind.String)
        {
            throw new SchemaException($"The name {SchemaJson.Quote(fullName)} belongs to a primitive type. Choose another name.");
        }

        CheckLength(type.Namespace ?? "", "namespace");
        if (isStrict && type.Namespace is not null && !Array.TrueForAll(type.Namespace.Split('.'), IsValid))
        {
            throw new SchemaException($"The namespace {SchemaJson.Quote(type.Namespace)} is invalid. Each part between its dots {Rule}");
        }

        if (!_types.TryAdd(fullName, type) && type != known)
        {
            _toCheck.Add(type);
        }

        type.Kind = kind;
        _unfinished.Add(type);
        return type;
    }

    public void Finish(AvroType type) => _unfinished.Remove(type);

    /// <summary>An alias of a type, as <see cref="AvroType.Aliases"/> holds it.</summary>
    public string AliasOf(AvroType type, string alias)
    {
        if (isStrict)
        {
            Check(alias[(alias.LastIndexOf('.') + 1)..], "alias");
        }

        string fullName = Qualify(alias, type.Namespace);
        return type.Namespace is null || fullName.Contains('.') ? fullName : "." + fullName;
    }

    public string Check(string name, string what) =>
        IsValid(CheckLength(name, what)) ? name : throw new SchemaException($"The {what} {SchemaJson.Quote(name)} is invalid. It {Rule}");

    /// <summary>At the end of a text, every name must have a definition, and repeated definitions must agree.</summary>
    public void CheckDefinitions()
    {
        foreach (AvroType type in _toCheck)
        {
            if (type.Kind == AvroKind.Undefined)
            {
                throw new SchemaException($"The type {SchemaJson.Quote(type.FullName)} is not defined. {AdviceOnUndefined(type.Name)}");
            }

            AvroType first = FirstDefinitionOf(type);
            if (first != type && AvroPrinter.Shape(first) != AvroPrinter.Shape(type))
            {
                throw new SchemaException($"The name {SchemaJson.Quote(type.FullName)} has two different definitions. Rename one, or define the type once and then use its name.");
            }
        }

        _toCheck.Clear();
    }

    private string Rule => $"must begin with a letter or an underscore, and contain only {(isStrict ? "ASCII " : "")}letters, digits and underscores.";

    private static string Qualify(string name, string? space) => name.LastIndexOf('.') switch
    {
        0 => name[1..],
        < 0 when !string.IsNullOrEmpty(space) => $"{space}.{name}",
        _ => name,
    };

    private static AvroType Create(string fullName)
    {
        int dot = fullName.LastIndexOf('.');
        return new AvroType(AvroKind.Undefined) { FullName = fullName, Name = fullName[(dot + 1)..], Namespace = dot < 0 ? null : fullName[..dot] };
    }

    private bool IsValid(string name)
    {
        foreach (char next in name)
        {
            if (next != '_' && !(isStrict ? char.IsAsciiLetterOrDigit(next) : char.IsLetterOrDigit(next)))
            {
                return false;
            }
        }

        return name.Length > 0 && !char.IsDigit(name[0]);
    }

    private string AdviceOnUndefined(string name)
    {
        if (AvroType.KindOf(name) is > AvroKind.String and < AvroKind.Undefined)
        {
            return name == "union"
                ? "A union is a list of types, such as [\"null\",\"string\"]."
                : $"Put the definition in an object of its own: \"type\":{{\"type\":\"{name}\",...}}.";
        }

        foreach (AvroType type in _types.Values)
        {
            if (type.Name == name && type.Kind != AvroKind.Undefined)
            {
                return $"The {type} is in another namespace. Use its full name, or move it to this namespace.";
            }
        }

        return "Define it, add a reference to the schema that defines it, or use a primitive type: null, boolean, int, long, float, double, bytes or string.";
    }
}
