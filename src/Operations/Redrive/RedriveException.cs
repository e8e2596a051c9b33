namespace Compat.Operations.Redrive;

/// <summary>Dead letters cannot be sent back. The message is one line for the user.</summary>
public sealed class RedriveException(string message) : Exception(message);
