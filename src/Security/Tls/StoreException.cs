namespace Compat.Security.Tls;

/// <summary>A key or trust store cannot be used. The message is one line without secrets.</summary>
public sealed class StoreException(string message, Exception? inner = null) : Exception(message, inner);
