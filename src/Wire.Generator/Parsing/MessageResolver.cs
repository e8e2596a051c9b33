using Compat.Wire.Generator.Model;

namespace Compat.Wire.Generator.Parsing;

/// <summary>Resolves one message: gives every field its type and its versions, and every structure its class name.</summary>
internal sealed class MessageResolver(MessageDeclaration message, Dictionary<string, TypeDeclaration> types, List<Problem> problems)
{
    // Members that every message's class has.
    private static readonly string[] ReservedNames =
        ["Read", "Write", "MinVersion", "MaxVersion", "FirstFlexibleVersion", "RecordType", "ReadFields", "WriteFields", "IsDefault", "ErrorResponse", "AddErrors", "AddNames"];

    private readonly StructNames _names = new(message, types, problems);

    // Later versions will have what the last one has, unless a line says otherwise.
    private readonly VersionRange _versions = new(message.Versions.Low, VersionRange.Open);
    private readonly List<StructSchema> _structs = [];

    public MessageSchema Resolve()
    {
        CheckMessage();
        _names.Check();
        foreach (StructDeclaration declared in message.Structs)
        {
            AddStruct(declared.Name, declared.Fields, declared.Versions ?? _versions);
        }

        EquatableArray<FieldSchema> fields = ResolveFields(message.Fields, _versions, message.Name);
        return new MessageSchema(
            message.Kind,
            message.Key,
            message.Name,
            message.Versions,
            message.Flexible,
            message.IsLatestUnstable,
            message.Summary,
            fields,
            new(_structs));
    }

    private void CheckMessage()
    {
        if (message.Versions.IsEmpty || message.Versions.High == VersionRange.Open)
        {
            Report(ProblemKind.Versions, "A message should have a first and a last version.", message.Span);
        }

        if (!message.Flexible.IsEmpty && message.Flexible.High != VersionRange.Open)
        {
            Report(ProblemKind.Versions, "A flexible message stays flexible in later versions: write the first flexible version and a plus sign.", message.Span);
        }

        foreach (FieldDeclaration field in message.Fields.Where(field => ReservedNames.Contains(field.Name)))
        {
            Report(ProblemKind.Name, $"{field.Name} is the name of a member that every message has.", field.Span);
        }
    }

    private void AddStruct(string name, EquatableArray<FieldDeclaration> fields, VersionRange versions)
    {
        if (_structs.All(other => other.Name != name))
        {
            // Reserve the slot first, so that a structure precedes its nested structures.
            int place = _structs.Count;
            _structs.Add(new StructSchema(name, ClassName(name, fields), versions, default));
            _structs[place] = _structs[place] with { Fields = ResolveFields(fields, versions, name) };
        }
    }

    // A class cannot share its name with a member beside it or inside it.
    private string ClassName(string name, EquatableArray<FieldDeclaration> fields)
    {
        bool isTaken = name == message.Name || message.Fields.Concat(fields).Any(field => field.Name == name);
        return isTaken ? name + "Data" : name;
    }

    private EquatableArray<FieldSchema> ResolveFields(EquatableArray<FieldDeclaration> fields, VersionRange parent, string owner)
    {
        HashSet<string> names = [];
        HashSet<int> tags = [];
        List<FieldSchema> resolved = [];
        foreach (FieldDeclaration field in fields)
        {
            if (!names.Add(field.Name))
            {
                Report(ProblemKind.Name, $"The field {field.Name} is declared twice in {owner}.", field.Span);
            }

            if (field.Tag >= 0 && !tags.Add(field.Tag))
            {
                Report(ProblemKind.Field, $"The tag {field.Tag} is used twice in {owner}.", field.Span);
            }

            resolved.Add(ResolveField(field, parent));
        }

        return new(resolved);
    }

    private FieldSchema ResolveField(FieldDeclaration field, VersionRange parent)
    {
        VersionRange versions = field.Versions ?? parent;
        if (!parent.Contains(versions))
        {
            Report(ProblemKind.Versions, $"{field.Name} is in versions {versions}, but its parent is only in {parent}.", field.Span);
        }

        types.TryGetValue(field.TypeName, out TypeDeclaration? domain);
        FieldType type = domain?.Type ?? (FieldTypes.TryParse(field.TypeName, out FieldType primitive) ? primitive : FieldType.Struct);
        if (type == FieldType.Struct)
        {
            ResolveStruct(field, versions);
        }

        FieldSchema resolved = new(
            field.Name,
            type,
            field.TypeName,
            domain?.EnumName,
            field.IsArray,
            versions,
            field.CanBeNull ? field.NullVersions ?? versions : VersionRange.None,
            field.Tag,
            field.Tag >= 0 ? field.TagVersions ?? versions : VersionRange.None,
            field.Default,
            field.IsIgnorable,
            field.IsMapKey,
            field.IsNeverFlexible)
        {
            ErrorMarks = field.ErrorMarks,
        };
        problems.AddRange(FieldChecks.Find(resolved, message, field.Span));
        return resolved;
    }

    private void ResolveStruct(FieldDeclaration field, VersionRange versions)
    {
        if (field.Fields.Count > 0)
        {
            AddStruct(field.TypeName, field.Fields, versions);
        }
        else if (!_names.TryGetVersions(field.TypeName, _versions, out VersionRange declared))
        {
            Report(ProblemKind.Name, $"The type {field.TypeName} is not declared.", field.Span);
        }
        else if (!declared.Contains(versions))
        {
            Report(ProblemKind.Versions, $"{field.Name} is in {versions}, and {field.TypeName} only in {declared}.", field.Span);
        }
    }

    private void Report(ProblemKind kind, string text, SourceSpan span) => problems.Add(new Problem(kind, text, span));
}
