namespace Compat.Log.Segments;

/// <summary>The records of a partly sent response were truncated or deleted. Its connection must close, and the client fetches again.</summary>
internal sealed class RecordsGoneException(string message) : IOException(message);
