namespace Compat.Security.Tls;

/// <summary>Why a key or trust store cannot be used, in a line that gives no secret away.</summary>
public sealed class StoreException(string message, Exception? inner = null) : Exception(message, inner);
