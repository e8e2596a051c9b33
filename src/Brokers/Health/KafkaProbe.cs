using Compat.Brokers.Configuration.Listeners;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Platform.Network;
using Compat.Platform.Processes;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Health;

/// <summary>Probes a node with a client's first requests, over a new connection.</summary>
internal static class KafkaProbe
{
    private const sbyte Controllers = 2;
    private const sbyte BrokerResource = 4;
    private const short FirstWithFencedBrokers = 2;

    /// <summary>
    /// Returns null if a listener works, and otherwise the problem in one line. Without credentials, a SASL listener gets only
    /// ApiVersions. A TLS listener gets only a TCP connection, which is enough because a broker listens only when it is ready.
    /// </summary>
    /// <param name="listener">The listener.</param>
    /// <param name="cancellation">Ends the attempt.</param>
    /// <param name="isBroker">False for a controller's listener.</param>
    public static async Task<string?> TryAsync(ListenerEndpoint listener, CancellationToken cancellation, bool isBroker = true)
    {
        using var dialer = new SocketChannelDialer(new SocketOptions(-1, -1, 0));
        PeerNetwork peers = PeersOf(dialer);
        BrokerEndpoint endpoint = EndpointOf(listener);
        await using IPeerConnection connection = peers.Open(endpoint, observer: null);
        string? problem = listener.Protocol switch
        {
            SecurityProtocol.Plaintext => await (isBroker ? TryBrokerAsync(connection, cancellation) : TryControllerAsync(connection, cancellation)),
            SecurityProtocol.SaslPlaintext => Unusable(await peers.GreetAsync(endpoint, cancellation)),
            _ => Unusable(await TryDialAsync(dialer, endpoint, cancellation)),
        };
        return problem is null ? null : $"{listener} {problem}";
    }

    /// <summary>The problem if a log directory of the broker is offline; null also if it tells a client without credentials nothing.</summary>
    public static async Task<string?> FindOfflineDirectoryAsync(ListenerEndpoint listener, CancellationToken cancellation)
    {
        using var dialer = new SocketChannelDialer(new SocketOptions(-1, -1, 0));
        await using IPeerConnection connection = PeersOf(dialer).Open(EndpointOf(listener), observer: null);
        using PeerResult<DescribeLogDirsResponse> answer =
            await connection.SendAsync(PeerRequest.Of(new DescribeLogDirsRequest { Topics = [] }, Timeout.InfiniteTimeSpan), cancellation);
        return answer.IsAnswered && answer.Response.Results.Find(result => result.ErrorCode == ErrorCode.KafkaStorageError) is { } offline
            ? $"the log directory {offline.LogDir} is offline; the broker's log says why"
            : null;
    }

    /// <summary>What keeps the cluster from being healthy; null also if it tells a client without credentials nothing.</summary>
    public static async Task<string?> FindClusterProblemAsync(ListenerEndpoint listener, CancellationToken cancellation)
    {
        using var dialer = new SocketChannelDialer(new SocketOptions(-1, -1, 0));

        // The advertised addresses may not work here, so the only bootstrap server gets all requests.
        var options = new ClientOptions { BootstrapServers = [(HostToDial(listener.Host), listener.Port)], Timeout = TimeSpan.Zero };
        await using var client = new KafkaClient(PeersOf(dialer), options, HostMachine.Time, HostMachine.CreateRandom());
        return await ClusterHealth.FindTroubleAsync(client, cancellation);
    }

    /// <summary>The host by which a listener on this machine can be reached.</summary>
    public static string HostToDial(string? host) => host is null or "0.0.0.0" or "::" ? "localhost" : host;

    private static PeerNetwork PeersOf(SocketChannelDialer dialer) =>
        new(dialer, new PeerOptions { ClientId = "health", Software = KafkaClient.SoftwareName, SoftwareVersion = "1" }, HostMachine.Time);

    private static BrokerEndpoint EndpointOf(ListenerEndpoint listener) => new("", HostToDial(listener.Host), listener.Port, 0);

    private static string? Unusable(string? reason) => reason is null ? null : $"cannot be used: {reason}";

    private static async Task<string?> TryDialAsync(SocketChannelDialer dialer, BrokerEndpoint endpoint, CancellationToken cancellation)
    {
        DialResult dialled = await dialer.DialAsync(endpoint.Host, endpoint.Port, cancellation);
        dialled.Channel?.Dispose();
        cancellation.ThrowIfCancellationRequested();
        return dialled.Reason;
    }

    // An empty topic list asks for brokers only. ListGroups fails while groups are loading, and no group stays dead, so its response is short.
    private static async Task<string?> TryBrokerAsync(IPeerConnection connection, CancellationToken cancellation) =>
        await AskAsync(connection, new MetadataRequest { Topics = [] }, metadata => metadata.Brokers.Count == 0 ? "knows no broker" : null, cancellation)
            ?? await AskAsync(
                connection,
                new ListGroupsRequest { StatesFilter = ["Dead"] },
                groups => groups.ErrorCode == ErrorCode.None ? null : $"cannot serve groups: {groups.ErrorCode}",
                cancellation)
            ?? await FindFencingAsync(connection, cancellation);

    // No response names the broker that sends it, but a broker describes only its own settings. A refused request proves nothing.
    private static async Task<string?> FindFencingAsync(IPeerConnection connection, CancellationToken cancellation)
    {
        PeerRequest<DescribeClusterResponse> request = PeerRequest.From(
            ApiKey.DescribeCluster, FirstWithFencedBrokers, Timeout.InfiniteTimeSpan, _ => new DescribeClusterRequest { IncludeFencedBrokers = true });
        using PeerResult<DescribeClusterResponse> cluster = await connection.SendAsync(request, cancellation);
        var settings = new DescribeConfigsRequest();
        foreach (var broker in cluster.IsAnswered ? cluster.Response.Brokers.FindAll(broker => broker.IsFenced) : [])
        {
            settings.Resources.Add(new() { ResourceType = BrokerResource, ResourceName = $"{broker.BrokerId}", ConfigurationKeys = ["node.id"] });
        }

        if (settings.Resources.Count == 0)
        {
            return null;
        }

        return await AskAsync(
            connection,
            settings,
            described => described.Results.Exists(result => result.ErrorCode == ErrorCode.None) ? "belongs to a fenced broker" : null,
            cancellation);
    }

    private static Task<string?> TryControllerAsync(IPeerConnection connection, CancellationToken cancellation) => AskAsync(
        connection,
        new DescribeClusterRequest { EndpointType = Controllers },
        cluster => cluster.ErrorCode != ErrorCode.None ? $"answers DescribeCluster with {cluster.ErrorCode}" : cluster.ControllerId < 0 ? "knows no active controller" : null,
        cancellation);

    private static async Task<string?> AskAsync<TResponse>(IPeerConnection connection, IRequest<TResponse> request, Func<TResponse, string?> problemOf, CancellationToken cancellation)
        where TResponse : class, IWireMessage<TResponse>
    {
        // The caller's token limits the wait.
        using PeerResult<TResponse> answer = await connection.SendAsync(PeerRequest.Of(request, Timeout.InfiniteTimeSpan), cancellation);
        return answer.IsAnswered ? problemOf(answer.Response) : Unusable(answer.Reason);
    }
}
