namespace Compat.Log;

/// <summary>A log is corrupt before its end, and its owner cannot use it without those records.</summary>
public sealed class LogDamagedException(string message) : IOException(message);
