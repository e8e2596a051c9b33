using Compat.Brokers.Peers;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>The APIs between brokers. They name users or apply no ACLs, so only proven brokers of this cluster get an answer.</summary>
internal static class PeerApis
{
    private const int MaxClients = 10_000;
    private const int MaxClientText = 255;

    /// <summary>Creates the handlers, in the order of their keys.</summary>
    public static ApiHandler[] Create(PeerDirectory peers, PeerServices services) =>
    [
        // The proof itself. It tells only whether the caller already has the token.
        ConfirmPeerRequest.UpToV0.Serve((request, context) =>
            new(new ConfirmPeerResponse { IsConfirmed = peers.Confirms(request, context.Connection) })),

        // A broker forwards the registry requests of all its clients over one connection.
        ForwardHttpRequest.UpToV0.ServeTo(peers, services.RunHttpAsync, isUnordered: true),
        ForwardKafkaRequest.UpToV0.ServeTo(peers, services.RunKafka),
        DescribeClientsRequest.UpToV0.ServeTo(peers, (_, _) => Task.FromResult(services.DescribeClients())),
        ReportGroupsRequest.UpToV0.ServeTo(peers, (request, _) => services.ReportGroups(request.Ids)),
        CountBacklogsRequest.UpToV0.ServeTo(peers, async (request, _) =>
            new CountBacklogsResponse { Backlogs = await services.CountBacklogs(request.Positions) }),
        ConfirmShareStateRequest.UpToV0.ServeTo(
            peers, async (request, _) => new ConfirmShareStateResponse { ErrorCode = await services.ConfirmShareState(request) }),
        ReportCompactionRequest.UpToV0.ServeTo(peers, (request, _) => services.ReportCompaction(request)),
    ];

    /// <summary>The most recently active connections. Clients choose their ids and software names, so those are cut.</summary>
    public static DescribeClientsResponse DescribeClients(IEnumerable<Connection> connections)
    {
        var response = new DescribeClientsResponse();
        foreach (Connection connection in connections.OrderByDescending(each => each.LastActiveAt).Take(MaxClients))
        {
            response.Clients.Add(new()
            {
                ClientId = Cut(connection.ClientId ?? ""),
                SoftwareName = Cut(connection.Info.SoftwareName),
                SoftwareVersion = Cut(connection.Info.SoftwareVersion),
                Host = GroupContexts.Print(connection.Info.RemoteEndPoint.Address),
                Port = connection.Info.RemoteEndPoint.Port,
                Principal = Cut(connection.Info.Principal.ToString()),
            });
        }

        return response;
    }

    private static string Cut(string text) => text.Length <= MaxClientText ? text : text[..MaxClientText];

    private static ApiHandler<TRequest, TResponse> ServeTo<TRequest, TResponse>(
        this ServedVersions<TRequest, TResponse> versions,
        PeerDirectory peers,
        Func<TRequest, RequestContext, Task<TResponse>> handle,
        bool isUnordered = false)
        where TRequest : class, IWireMessage<TRequest>, IRequest, IRequest<TResponse>, IPeerRequest
        where TResponse : class, IWireMessage<TResponse>, IResponse
    {
        return versions.Serve(HandleAsync, isUnordered: isUnordered);

        async ValueTask<TResponse> HandleAsync(TRequest request, RequestContext context)
        {
            ErrorCode refusal = await peers.VerifyAsync(request, context);
            if (refusal != ErrorCode.None)
            {
                return ((IRequest<TResponse>)request).ErrorResponse(context.ApiVersion, refusal, null);
            }

            context.IsFromNode = true;
            return await handle(request, context);
        }
    }
}
