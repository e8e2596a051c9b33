namespace Compat.Schemas.Registry;

/// <summary>A record of <c>_schemas</c>.</summary>
/// <param name="Key">JSON in Confluent's format. Compaction compares these bytes.</param>
/// <param name="Value">JSON in Confluent's format, or null for a tombstone.</param>
public sealed record RegistryRecord(byte[] Key, byte[]? Value);
