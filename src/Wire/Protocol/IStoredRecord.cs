namespace Compat.Wire;

/// <summary>A message that is stored in a log or a file. Tools print it through its fields.</summary>
public interface IStoredRecord
{
    /// <summary>The fields of a version. A tagged field is left out while it has its default.</summary>
    FieldList ListFields(short version);
}

/// <summary>The fields of a record or structure in their order.</summary>
public sealed class FieldList
{
    private readonly List<KeyValuePair<string, object?>> _fields = [];

    /// <summary>Each value is that of the field's property, except that a structure is a <see cref="FieldList"/> again.</summary>
    public IReadOnlyList<KeyValuePair<string, object?>> Fields => _fields;

    /// <summary>Appends a field.</summary>
    public void Add(string name, object? value) => _fields.Add(new(name, value));
}
