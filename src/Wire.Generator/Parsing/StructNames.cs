using Compat.Wire.Generator.Model;

namespace Compat.Wire.Generator.Parsing;

/// <summary>The named and inline structures that a message declares, before their fields are resolved.</summary>
internal sealed class StructNames(MessageDeclaration message, Dictionary<string, TypeDeclaration> types, List<Problem> problems)
{
    private readonly Dictionary<string, StructDeclaration> _structs = [];
    private readonly List<string> _open = [];

    /// <summary>Collects the names, and reports structures that are declared twice, are already types or contain themselves.</summary>
    public void Check()
    {
        foreach (StructDeclaration declared in message.Structs)
        {
            Add(declared);
            AddInPlace(declared.Fields);
        }

        AddInPlace(message.Fields);
        foreach (StructDeclaration declared in _structs.Values)
        {
            CheckNotRecursive(declared);
        }
    }

    /// <summary>Finds the versions of a structure that is declared by name.</summary>
    public bool TryGetVersions(string name, VersionRange all, out VersionRange versions)
    {
        bool isThere = _structs.TryGetValue(name, out StructDeclaration? declared);
        versions = declared?.Versions ?? all;
        return isThere;
    }

    private void AddInPlace(EquatableArray<FieldDeclaration> fields)
    {
        foreach (FieldDeclaration field in fields.Where(field => field.Fields.Count > 0))
        {
            if (types.ContainsKey(field.TypeName) || FieldTypes.TryParse(field.TypeName, out _))
            {
                problems.Add(new Problem(ProblemKind.Field, $"{field.TypeName} is not a structure and cannot have fields below it.", field.Span));
            }
            else
            {
                Add(new StructDeclaration(field.TypeName, field.Versions, field.Fields, field.Span));
            }

            AddInPlace(field.Fields);
        }
    }

    private void Add(StructDeclaration declared)
    {
        if (_structs.ContainsKey(declared.Name))
        {
            problems.Add(new Problem(ProblemKind.Name, $"The structure {declared.Name} is declared twice in {message.Name}.", declared.Span));
        }
        else
        {
            _structs.Add(declared.Name, declared);
        }
    }

    private void CheckNotRecursive(StructDeclaration declared)
    {
        if (_open.Contains(declared.Name))
        {
            problems.Add(new Problem(ProblemKind.Name, $"The structure {declared.Name} contains itself.", declared.Span));
            return;
        }

        _open.Add(declared.Name);
        foreach (FieldDeclaration field in declared.Fields)
        {
            if (_structs.TryGetValue(field.TypeName, out StructDeclaration? inner))
            {
                CheckNotRecursive(inner);
            }
        }

        _open.RemoveAt(_open.Count - 1);
    }
}
