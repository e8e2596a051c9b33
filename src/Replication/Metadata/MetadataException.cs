namespace Compat.Replication.Metadata;

/// <summary>The metadata log is inconsistent. Nothing may be served from it, and the process exits.</summary>
public sealed class MetadataException(string message, Exception? inner = null) : Exception(message, inner);
