namespace Compat.Operations.Pulling;

/// <summary>A pull has failed and written no file. The message is one line for the user.</summary>
public sealed class PullException(string message) : Exception(message);
