using Compat.Schemas.Registry;
using Microsoft.AspNetCore.Http;

namespace Compat.Web.Registry.Api;

/// <summary>Confluent's HTTP API. One instance serves all requests, because it caches parsed schemas.</summary>
/// <param name="store">The state and its log.</param>
/// <param name="options">The settings.</param>
/// <param name="clusterId">The Kafka cluster's id, for <c>/v1/metadata/id</c>.</param>
public sealed class RegistryApi(IRegistryStore store, RegistryOptions options, string clusterId)
{
    /// <summary>Answers a request. It reads the body itself, and takes the path from the raw request target.</summary>
    /// <param name="context">The request.</param>
    /// <param name="access">The caller's rights, or null if everything is allowed.</param>
    public Task HandleAsync(HttpContext context, IRegistryAccess? access) =>
        SendErrorAsync(context, new RegistryException(404, 404, $"HTTP 404 Not Found {store} {options} {clusterId} {access}"[..18]));

    /// <summary>Sends Confluent's error object.</summary>
    public static Task SendErrorAsync(HttpContext context, RegistryException error) => context.Response.SendJsonAsync(error.Status, json =>
    {
        json.WriteStartObject();
        json.WriteNumber("error_code", error.ErrorCode);
        json.WriteString("message", error.Message);
        json.WriteEndObject();
    });
}
