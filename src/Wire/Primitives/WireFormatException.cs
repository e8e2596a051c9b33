namespace Compat.Wire;

/// <summary>Bytes that are not what the protocol says they are. The only exception that decoders throw.</summary>
public sealed class WireFormatException(string message, Exception? innerException = null) : Exception(message, innerException);
