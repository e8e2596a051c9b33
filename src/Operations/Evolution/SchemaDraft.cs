using Compat.Operations.Sending;
using Compat.Schemas.Formats;
using Compat.Schemas.Registry;
using Compat.Schemas.Remote;

namespace Compat.Operations.Evolution;

/// <summary>A schema that a user proposes.</summary>
/// <param name="Schema">The schema, whose references name versions in <paramref name="Imports"/>.</param>
/// <param name="Imports">The registry that has its imports: the real one, or one in memory with the imported files.</param>
internal sealed record SchemaDraft(RemoteSchema Schema, RemoteSchemas Imports)
{
    /// <summary>
    /// A text without files around it. An import keeps the subject and the version that it has in an earlier version of the schema.
    /// A new import means the latest version of the subject with its name.
    /// </summary>
    /// <param name="registry">The registry.</param>
    /// <param name="subject">The schema's subject.</param>
    /// <param name="outline">The text.</param>
    /// <param name="basedOn">The earlier version, or <see cref="RegistryClient.Latest"/>.</param>
    /// <param name="updatesImports">Whether the earlier imports move to the latest versions of their subjects.</param>
    /// <exception cref="SchemaException">The syntax is invalid.</exception>
    public static SchemaDraft OfText(RemoteSchemas registry, string subject, SchemaOutline outline, int basedOn, bool updatesImports)
    {
        RegistryClient client = registry.Client;
        bool exists = outline.Needed.Count > 0 && client.ListVersions(subject).Count > 0;
        IReadOnlyList<RemoteReference> earlier = exists ? client.Get(subject, basedOn).References : [];
        List<RemoteReference> references = [];
        foreach (string name in outline.Needed)
        {
            RemoteReference? known = earlier.FirstOrDefault(reference => reference.Name == name);
            string source = known?.Subject ?? name;
            if (known is not null && !updatesImports)
            {
                references.Add(known);
            }
            else if (client.ListVersions(SubjectNames.Resolve(subject, source)) is [.., var latest])
            {
                references.Add(new RemoteReference(name, source, latest));
            }
        }

        return new SchemaDraft(new RemoteSchema(outline.Type, outline.Text) { Subject = subject, References = references }, registry);
    }

    /// <summary>Parses the schema as a registry parses a new one.</summary>
    /// <exception cref="SchemaException">It is invalid, or lacks an import.</exception>
    public ParsedSchema Parse() => Imports.ParseStrictly(Schema);

    public SchemaDraft ImportOf(RemoteReference reference) => new(Imports.Client.Get(reference.Subject, reference.Version), Imports);
}
