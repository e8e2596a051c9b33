namespace Compat.Log;

/// <summary>
/// A log directory cannot be used until an administrator acts: another broker holds it, or it belongs to another cluster. The message names
/// the directory and the reason.
/// </summary>
public sealed class LogDirectoryException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>Whether another broker holds the directory's lock.</summary>
    public bool IsLocked { get; init; }

    /// <summary>Whether the directory's <c>meta.properties</c> is damaged.</summary>
    internal bool IsDamage { get; init; }
}
