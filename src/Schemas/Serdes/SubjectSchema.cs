using Compat.Schemas.Formats;

namespace Compat.Schemas.Serdes;

/// <summary>A version of a subject.</summary>
/// <param name="Schema">The schema with its references resolved.</param>
/// <param name="Id">Its number in the registry.</param>
public sealed record SubjectSchema(ParsedSchema Schema, int Id);
