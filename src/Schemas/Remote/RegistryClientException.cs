namespace Compat.Schemas.Remote;

/// <summary>A request to a registry has failed. The message names the registry and the cause, and has no credentials.</summary>
/// <param name="message">The cause.</param>
/// <param name="status">The HTTP status; 0 without a usable response.</param>
/// <param name="errorCode">The registry's <c>error_code</c>; 0 if the response has none.</param>
public sealed class RegistryClientException(string message, int status = 0, int errorCode = 0) : Exception(message)
{
    /// <summary>The HTTP status; 0 without a usable response.</summary>
    public int Status => status;

    /// <summary>Whether the registry itself says that a subject, version or schema does not exist. A wrong URL also gives 404, but not these codes.</summary>
    public bool IsNotFound => errorCode is 40401 or 40402 or 40403;
}
