using System.Net;
using System.Text.Json;
using Compat.Brokers.Http;
using Compat.Platform.Processes;
using Compat.Schemas.Remote;
using Compat.Wire.Messages;

namespace Compat.Testing.Cluster;

/// <summary>
/// The test server's connection to the schema registry, for registering and sending. It is in memory, needs no login, and is not hit by faults.
/// Reads use <see cref="ClusterSchemas"/>.
/// </summary>
internal sealed class ClusterRegistry(TestKafka kafka) : IRegistryConnection
{
    public string Url => "this cluster";

    /// <summary>A new cache for one operation, because a restore can change the schemas.</summary>
    public static RemoteSchemas OpenSchemas(TestKafka kafka) => ClusterSchemas.Open(new ClusterRegistry(kafka));

    public JsonDocument Send(string path, byte[]? body = null)
    {
        var request = new ForwardHttpRequest
        {
            Method = body is null ? "GET" : "POST",
            Target = path,
            Headers = ["Content-Type", "application/json"],
            Body = body,
            User = ClusterClient.Principal.Name,
            ClientAddress = IPAddress.Loopback.GetAddressBytes(),
        };

        // The request runs on the thread pool, because the caller may block the last thread of its context.
        ForwardHttpResponse response = Task.Run(() => AskAsync(request)).GetAwaiter().GetResult();
        if (response.Problem is { } problem)
        {
            throw new RegistryClientException(problem);
        }

        if (response.Status == (int)HttpStatusCode.OK)
        {
            return JsonDocument.Parse(response.Body);
        }

        using var refusal = JsonDocument.Parse(response.Body);
        string message = refusal.RootElement.GetProperty("message").ToString();
        throw new RegistryClientException(message, response.Status, refusal.RootElement.GetProperty("error_code").GetInt32());
    }

    private async Task<ForwardHttpResponse> AskAsync(ForwardHttpRequest request)
    {
        IRegistryServer registry = kafka.Broker(kafka.Client.PickBroker()!.Value).Broker.Parts.Registry.Open()
            ?? throw new RegistryClientException("The broker has stopped.");

        // The registry's own timeouts do not run while its broker is paused.
        return await registry.AnswerAsync(request, CancellationToken.None).WaitAsync(Patience.Default, HostMachine.RunningTime);
    }
}
