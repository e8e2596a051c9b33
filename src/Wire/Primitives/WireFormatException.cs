namespace Compat.Wire;

/// <summary>Bytes that violate the protocol. It is the only exception that decoders throw.</summary>
public sealed class WireFormatException(string message, Exception? innerException = null) : Exception(message, innerException);
