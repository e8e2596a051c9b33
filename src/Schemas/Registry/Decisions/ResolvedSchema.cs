using System.Text;
using Compat.Schemas.Formats;

namespace Compat.Schemas.Registry.Decisions;

/// <summary>A schema with the texts of all its references: the whole input of a parser. It refers to nothing that the state can change.</summary>
internal sealed class ResolvedSchema : IEquatable<ResolvedSchema>
{
    private readonly List<Import> _imports = [];
    private readonly int _hash;

    private ResolvedSchema(RegistryState state, string subject, SchemaContent content)
    {
        Content = content;
        References = content.References;
        if (References.Length > 0)
        {
            References = Add(state, subject, References, [], depth: 1);
        }

        var hash = new HashCode();
        hash.AddBytes(content.Text);
        foreach (Import import in _imports)
        {
            hash.Add(import.Content.Guid.GetHashCode());
        }

        _hash = hash.ToHashCode();
        Bytes += content.Text.Length;
    }

    public SchemaContent Content { get; }

    /// <summary>The direct references, with a number in place of -1.</summary>
    public SchemaReference[] References { get; }

    /// <summary>All references, each name once and after those that it depends on.</summary>
    public IReadOnlyList<Import> Imports => _imports;

    /// <summary>The size of all texts.</summary>
    public int Bytes { get; private set; }

    /// <summary>Why the references cannot be resolved, or null.</summary>
    public string? Error { get; private set; }

    public static ResolvedSchema Of(RegistryState state, string subject, SchemaContent content) => new(state, subject, content);

    public static ResolvedSchema Of(RegistryState state, SchemaVersion version) => new(state, version.Subject, version.Content);

    /// <summary>Resolves a schema whose references the caller gets to see, or learns something about.</summary>
    public static ResolvedSchema ForCaller(RegistryCall call, string subject, SchemaContent content)
    {
        // Before the search, so that an error does not tell whether a subject exists.
        foreach (SchemaReference reference in content.References)
        {
            call.Demand(RegistryRight.Read, SubjectNames.Resolve(subject, reference.Subject));
        }

        var resolved = new ResolvedSchema(call.State, subject, content);
        foreach (Import import in resolved._imports)
        {
            call.Demand(RegistryRight.Read, import.Subject);
        }

        return resolved;
    }

    public SchemaSource ToSource()
    {
        List<ReferencedText> texts = new(_imports.Count);
        foreach (Import import in _imports)
        {
            texts.Add(new(import.Name, Encoding.UTF8.GetString(import.Content.Text)));
        }

        return new(Encoding.UTF8.GetString(Content.Text), texts);
    }

    public bool Equals(ResolvedSchema? other)
    {
        if (other is null || _hash != other._hash || _imports.Count != other._imports.Count || Error != other.Error || Content.Type != other.Content.Type)
        {
            return false;
        }

        for (int i = 0; i < _imports.Count; i++)
        {
            if (_imports[i].Name != other._imports[i].Name || !_imports[i].Content.IsSameAs(other._imports[i].Content))
            {
                return false;
            }
        }

        return Content.Text.AsSpan().SequenceEqual(other.Content.Text);
    }

    public override bool Equals(object? obj) => Equals(obj as ResolvedSchema);

    public override int GetHashCode() => _hash;

    /// <summary>The first reference with a name wins, as in Confluent's registry. That also ends a cycle in a topic that another registry wrote.</summary>
    private SchemaReference[] Add(RegistryState state, string referrer, SchemaReference[] references, HashSet<string> names, int depth)
    {
        SchemaReference[] numbered = depth == 1 ? [.. references] : references;
        for (int i = 0; i < references.Length && Error is null; i++)
        {
            SchemaReference reference = references[i];
            if (depth > 1 && names.Contains(reference.Name))
            {
                continue;
            }

            string subject = SubjectNames.Resolve(referrer, reference.Subject);
            SchemaVersion? target = state.FindSubject(subject)?.Find(reference.Version, includeDeleted: true);
            Error = reference.Version == 0 ? "Invalid reference: each reference needs a name, a subject and a version from 1, or -1 for the latest."
                : target is null ? $"No schema reference found for subject {Errors.Quote(subject)} and version {reference.Version}. Register that schema first."
                : references.Length > RegistryLimits.MaxReferences ? TooMany
                : depth > RegistryLimits.MaxReferenceDepth ? $"A chain of references is longer than {RegistryLimits.MaxReferenceDepth} schemas."
                : null;
            if (Error is not null)
            {
                break;
            }

            if (depth == 1 && reference.Version == -1)
            {
                numbered[i] = reference with { Version = target!.Number };
            }

            if (names.Add(reference.Name))
            {
                Add(state, subject, target!.Content.References, names, depth + 1);
                _imports.Add(new(reference.Name, subject, target.Number, target.IsDeleted, target.Content));
                Bytes = (int)Math.Min((long)Bytes + target.Content.Text.Length, RegistryLimits.MaxReferencedBytes + 1);
                Error ??= _imports.Count > RegistryLimits.MaxReferences ? TooMany
                    : Bytes > RegistryLimits.MaxReferencedBytes ? $"The referenced schemas are larger than {RegistryLimits.MaxReferencedBytes} bytes together."
                    : null;
            }
        }

        return numbered;
    }

    private static string TooMany => $"The schema has more than {RegistryLimits.MaxReferences} direct and indirect references.";

    internal sealed class Import(string name, string subject, int version, bool isDeleted, SchemaContent content)
    {
        public string Name => name;

        public string Subject => subject;

        public int Version => version;

        public bool IsDeleted => isDeleted;

        public SchemaContent Content => content;
    }
}
