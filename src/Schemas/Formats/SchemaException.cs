namespace Compat.Schemas.Formats;

/// <summary>A schema is invalid, or a value does not fit its schema. The message says where, and what to change.</summary>
public sealed class SchemaException(string message) : Exception(message);
