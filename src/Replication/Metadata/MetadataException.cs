namespace Compat.Replication.Metadata;

/// <summary>The metadata log is inconsistent. Nothing may be served from it, and the process exits.</summary>
public sealed class MetadataException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>Whether a file is damaged or missing. Other causes, such as wrong settings, would remain with a new copy.</summary>
    internal bool IsDamage { get; private init; }

    /// <summary>The exception for a damaged file. Its message names the file.</summary>
    internal static MetadataException OfDamage(string message) => new(message) { IsDamage = true };
}
