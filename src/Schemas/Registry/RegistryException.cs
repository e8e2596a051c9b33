namespace Compat.Schemas.Registry;

/// <summary>A refused request, with the parts of Confluent's error object.</summary>
public sealed class RegistryException(int status, int errorCode, string message) : Exception(message)
{
    /// <summary>The HTTP status.</summary>
    public int Status => status;

    /// <summary>The <c>error_code</c> that clients read, such as 40401.</summary>
    public int ErrorCode => errorCode;
}
