using Compat.Brokers.Cluster;
using Compat.Brokers.Http;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Platform;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// DescribeCluster: returns the cluster id, the node for controller requests, and the brokers' addresses for this client. v1 can
/// ask for controllers, which client listeners reject (KIP-919). v2 can include fenced brokers (KIP-1073). Our own tagged fields
/// list this broker's clients, or carry a request to its schema registry or its console.
/// </summary>
internal sealed class DescribeClusterHandler(
    ClusterView cluster,
    Func<IEnumerable<Connection>> connections,
    Func<ConnectionInfo, IRegistryServer?> openRegistry,
    Func<DescribeClusterRequest.RegistryRequest, RequestContext, Task<DescribeClusterResponse.RegistryResponse>> answerConsole)
    : ApiHandler<DescribeClusterRequest, DescribeClusterResponse>(DescribeClusterRequest.UpToV2)
{
    /// <summary>Begins the method of a forwarded request for the console. No HTTP client can send a method with a space.</summary>
    internal const string ConsolePrefix = "console ";

    private const int MaxClients = 10_000;
    private const int MaxClientText = 255;
    private const sbyte Brokers = 1;
    private const sbyte Controllers = 2;

    public override ValueTask<DescribeClusterResponse?> HandleAsync(DescribeClusterRequest request, RequestContext context) =>
        request.RegistryRequests is [var forwarded]
            ? new(AnswerRegistryAsync(forwarded, context))
            : new(request.EndpointType == Brokers ? Describe(request, context) : Refuse(request.EndpointType));

    /// <summary>A broker forwards the registry requests of all its clients over one connection, and they have no order.</summary>
    internal override bool MayRunConcurrentlyWith(RequestKind earlier) => earlier is DescribeClusterHandler;

    /// <summary>The error for a request that asks for another type of endpoint than this listener's.</summary>
    internal static DescribeClusterResponse Refuse(sbyte type) => type switch
    {
        Brokers => Mismatch("CONTROLLER", "BROKER"),
        Controllers => Mismatch("BROKER", "CONTROLLER"),
        _ => new() { ErrorCode = ErrorCode.UnsupportedEndpointType, ErrorMessage = $"Unsupported endpoint type {type}" },
    };

    /// <summary>The most recently active connections. Clients choose their ids and software names, so those are cut.</summary>
    internal static List<DescribeClusterResponse.ConnectedClient> ListClients(IEnumerable<Connection> connections) =>
    [
        .. connections.OrderByDescending(connection => connection.LastActiveAt).Limit(MaxClients).Select(connection => new DescribeClusterResponse.ConnectedClient
        {
            ClientId = Cut(connection.ClientId ?? ""),
            SoftwareName = Cut(connection.Info.SoftwareName),
            SoftwareVersion = Cut(connection.Info.SoftwareVersion),
            Host = GroupContexts.Print(connection.Info.RemoteEndPoint.Address),
            Port = connection.Info.RemoteEndPoint.Port,
            Principal = Cut(connection.Info.Principal.ToString()),
        }),
    ];

    private static string Cut(string text) => text.Length <= MaxClientText ? text : text[..MaxClientText];

    private static DescribeClusterResponse Mismatch(string actual, string wanted) => new()
    {
        ErrorCode = ErrorCode.MismatchedEndpointType,
        ErrorMessage = $"The request was sent to an endpoint of type {actual}, but we wanted an endpoint of type {wanted}",
    };

    private async Task<DescribeClusterResponse?> AnswerRegistryAsync(DescribeClusterRequest.RegistryRequest request, RequestContext context)
    {
        if (request.ClientAddress.Length is not (4 or 16))
        {
            return new DescribeClusterResponse { ErrorCode = ErrorCode.InvalidRequest };
        }

        // A replay or a large schema must not occupy the thread that receives other clients' requests.
        await Task.Yield();
        if (request.Method.StartsWith(ConsolePrefix, StringComparison.Ordinal))
        {
            request.Method = request.Method[ConsolePrefix.Length..];
            return new DescribeClusterResponse { RegistryResponses = [await answerConsole(request, context)] };
        }

        return openRegistry(context.Connection) is { } registry
            ? new DescribeClusterResponse { RegistryResponses = [await registry.AnswerForwardedAsync(request, context.ConnectionClosed)] }
            : new DescribeClusterResponse { ErrorCode = ErrorCode.NotLeaderOrFollower };
    }

    private DescribeClusterResponse Describe(DescribeClusterRequest request, RequestContext context)
    {
        MetadataImage image = cluster.Image;
        var response = new DescribeClusterResponse { ClusterId = cluster.ClusterId, ControllerId = cluster.ControllerId(image, context.Connection) };
        foreach (BrokerRegistration broker in image.Cluster.Brokers.Values)
        {
            if ((!broker.Fenced || request.IncludeFencedBrokers) && cluster.AddressOf(broker.Id, context.Connection) is { } address)
            {
                response.Brokers.Add(new DescribeClusterResponse.DescribeClusterBroker
                {
                    BrokerId = broker.Id,
                    Host = address.Host,
                    Port = address.Port,
                    Rack = broker.Rack,
                    IsFenced = broker.Fenced,
                });
            }
        }

        if (request.IncludeClients)
        {
            response.Clients = ListClients(connections());
        }

        if (request.IncludeClusterAuthorizedOperations)
        {
            response.ClusterAuthorizedOperations = AuthorizedOperations.Cluster;
        }

        return response;
    }
}

/// <summary>
/// DescribeCluster, v0-2, at a controller's listener: the controllers that have registered, and which of them is active. Kafka's admin
/// client begins with it when it is given <c>bootstrap.controllers</c> (KIP-919).
/// </summary>
internal sealed class ControllerDescribeClusterHandler(ClusterView cluster, IMetadataQuorum quorum)
    : ApiHandler<DescribeClusterRequest, DescribeClusterResponse>(DescribeClusterRequest.UpToV2)
{
    private const sbyte Controllers = 2;

    public override ValueTask<DescribeClusterResponse?> HandleAsync(DescribeClusterRequest request, RequestContext context) => new(request.EndpointType switch
    {
        _ when cluster.Image.Features.MetadataVersion is { HasControllerRegistration: false } version => new()
        {
            ErrorCode = ErrorCode.UnsupportedVersion,
            ErrorMessage = version.DescribeTooOld("bootstrap.controllers", MetadataVersion.ControllerRegistrationLevel),
        },
        Controllers => Describe(request, context.Connection.ListenerName),
        _ => DescribeClusterHandler.Refuse(request.EndpointType),
    });

    private DescribeClusterResponse Describe(DescribeClusterRequest request, string listenerName)
    {
        var response = new DescribeClusterResponse
        {
            EndpointType = Controllers,
            ClusterId = cluster.ClusterId,
            ControllerId = quorum.Leader.LeaderId,
        };
        foreach (RegisterControllerRecord controller in cluster.Image.Cluster.Controllers.Values)
        {
            if (controller.EndPoints.Find(endpoint => endpoint.Name == listenerName) is { } endpoint)
            {
                response.Brokers.Add(new() { BrokerId = controller.ControllerId, Host = endpoint.Host, Port = endpoint.Port });
            }
        }

        if (request.IncludeClusterAuthorizedOperations)
        {
            response.ClusterAuthorizedOperations = AuthorizedOperations.Cluster;
        }

        return response;
    }
}
