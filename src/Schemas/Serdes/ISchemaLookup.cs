using Compat.Schemas.Formats;

namespace Compat.Schemas.Serdes;

/// <summary>Where a decoder gets its schemas. It asks for every record, so an implementation caches them.</summary>
public interface ISchemaLookup
{
    /// <summary>The schema with its references resolved.</summary>
    /// <param name="id">The id in the record.</param>
    /// <param name="subject">The subject that probably has the schema. It selects the context of a number.</param>
    /// <exception cref="SchemaException">The schema is unknown or invalid.</exception>
    ParsedSchema Find(SchemaId id, string subject);

    /// <summary>Like <see cref="Find"/>, but it may return null with the reason. Exceptions would slow a search.</summary>
    ParsedSchema? TryFind(SchemaId id, string subject, out string? problem)
    {
        problem = null;
        return Find(id, subject);
    }

    /// <summary>The subjects of a schema that <see cref="Find"/> has returned; empty if they are not known.</summary>
    IReadOnlyList<string> SubjectsOf(SchemaId id, string subject) => [];

    /// <summary>The latest schema of a subject, for records without an id; null with the reason if there is none.</summary>
    ParsedSchema? TryFindLatest(string subject, out string? problem)
    {
        problem = "Schemas are found only by their id here.";
        return null;
    }

    /// <summary>The versions before the one that <see cref="TryFindLatest"/> has returned, the newest first.</summary>
    IReadOnlyList<ParsedSchema> FindEarlier(string subject) => [];
}
