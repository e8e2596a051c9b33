namespace Compat.Log;

/// <summary>A log is damaged in its middle, and its owner cannot use it without those records.</summary>
public sealed class LogDamagedException(string message) : IOException(message);
