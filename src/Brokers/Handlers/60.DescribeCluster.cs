using Compat.Brokers.Cluster;
using Compat.Brokers.Requests;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// DescribeCluster: returns the cluster id, the node for controller requests, and the brokers' addresses for this client. v1 can
/// ask for controllers, which client listeners reject (KIP-919). v2 can include fenced brokers (KIP-1073).
/// </summary>
internal sealed class DescribeClusterHandler(ClusterView cluster)
    : ApiHandler<DescribeClusterRequest, DescribeClusterResponse>(DescribeClusterRequest.UpToV2)
{
    private const sbyte Brokers = 1;
    private const sbyte Controllers = 2;

    public override ValueTask<DescribeClusterResponse?> HandleAsync(DescribeClusterRequest request, RequestContext context) =>
        new(request.EndpointType == Brokers ? Describe(request, context) : Refuse(request.EndpointType));

    /// <summary>The error for a request that asks for another type of endpoint than this listener's.</summary>
    internal static DescribeClusterResponse Refuse(sbyte type) => type switch
    {
        Brokers => Mismatch("CONTROLLER", "BROKER"),
        Controllers => Mismatch("BROKER", "CONTROLLER"),
        _ => new() { ErrorCode = ErrorCode.UnsupportedEndpointType, ErrorMessage = $"Unsupported endpoint type {type}" },
    };

    private static DescribeClusterResponse Mismatch(string actual, string wanted) => new()
    {
        ErrorCode = ErrorCode.MismatchedEndpointType,
        ErrorMessage = $"The request was sent to an endpoint of type {actual}, but we wanted an endpoint of type {wanted}",
    };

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
