using System.Text.Json;

namespace Compat.Schemas.Remote;

/// <summary>How a <see cref="RegistryClient"/> reaches its registry.</summary>
public interface IRegistryConnection
{
    /// <summary>The registry's address, for messages.</summary>
    string Url { get; }

    /// <summary>Sends GET, or POST if there is a body, and blocks until the response is there.</summary>
    /// <exception cref="RegistryClientException">The request was refused, or the registry has not answered.</exception>
    JsonDocument Send(string path, byte[]? body = null);
}
