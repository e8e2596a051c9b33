namespace Compat.Checking.Setup;

/// <summary>A run cannot be judged. The message tells the user why, and what to do.</summary>
internal sealed class CheckException(string message) : Exception(message);
