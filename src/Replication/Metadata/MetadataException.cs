namespace Compat.Replication.Metadata;

/// <summary>The metadata log contradicts itself. Nothing may be served from it; the process ends.</summary>
public sealed class MetadataException(string message, Exception? inner = null) : Exception(message, inner);
