namespace Compat.Log;

/// <summary>A log is corrupt before its end, and its owner cannot use it without those records.</summary>
public sealed class LogDamagedException(string message) : IOException(message)
{
    /// <summary>The part of the message that describes the damage, without a remedy.</summary>
    internal string? Finding { get; init; }
}
