using System.Net.Sockets;
using Compat.Brokers.Configuration.Listeners;
using Compat.Platform;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Health;

/// <summary>Asks a node what clients ask first, over a connection of its own.</summary>
internal static class KafkaProbe
{
    private const short ApiVersionsVersion = 0;
    private const short MetadataVersion = 4;
    private const short ListGroupsVersion = 4;
    private const short DescribeClusterVersion = 1;
    private const sbyte Controllers = 2;

    /// <summary>
    /// Tries a listener: null when it serves, else why it does not, in a line. Without a password it can ask a SASL listener for its versions only, and at a TLS
    /// listener it connects and leaves, since a broker listens only once it serves.
    /// </summary>
    /// <param name="listener">The listener.</param>
    /// <param name="cancellation">Ends the attempt.</param>
    /// <param name="isBroker">Whether it is a broker's, and not a controller's.</param>
    public static async Task<string?> TryAsync(ListenerEndpoint listener, CancellationToken cancellation, bool isBroker = true)
    {
        try
        {
            using TcpClient client = new();
            await client.ConnectAsync(HostToDial(listener.Host), listener.Port, cancellation);
            if (listener.Protocol is SecurityProtocol.Ssl or SecurityProtocol.SaslSsl)
            {
                return null;
            }

            client.NoDelay = true;
            NetworkStream stream = client.GetStream();
            ApiVersionsResponse versions = await KafkaExchange.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(stream, new ApiVersionsRequest(), ApiVersionsVersion, cancellation);
            string? problem = versions.ErrorCode != ErrorCode.None ? $"answers ApiVersions with {versions.ErrorCode}"
                : listener.Protocol == SecurityProtocol.SaslPlaintext ? null
                : isBroker ? await TryBrokerAsync(stream, cancellation)
                : await TryControllerAsync(stream, cancellation);
            return problem is null ? null : $"{listener} {problem}";
        }
        catch (Exception e) when (e is SocketException or IOException or WireFormatException)
        {
            return $"{listener} cannot be used: {e.Message}";
        }
    }

    /// <summary>The host by which a listener on this machine can be reached.</summary>
    public static string HostToDial(string? host) => host is null or "0.0.0.0" or "::" ? "localhost" : host;

    private static async Task<string?> TryBrokerAsync(NetworkStream stream, CancellationToken cancellation)
    {
        // An empty list asks for no topic, so the answer is about brokers only.
        MetadataResponse metadata = await KafkaExchange.AskAsync<MetadataRequest, MetadataResponse>(
            stream, new MetadataRequest { Topics = [], AllowAutoTopicCreation = false }, MetadataVersion, cancellation);
        if (metadata.Brokers.Count == 0)
        {
            return "knows no broker";
        }

        // It fails while groups are loaded. No group has been dead for long, so the answer is short.
        ListGroupsResponse groups = await KafkaExchange.AskAsync<ListGroupsRequest, ListGroupsResponse>(
            stream, new ListGroupsRequest { StatesFilter = ["Dead"] }, ListGroupsVersion, cancellation);
        return groups.ErrorCode == ErrorCode.None ? null : $"cannot serve groups: {groups.ErrorCode}";
    }

    private static async Task<string?> TryControllerAsync(NetworkStream stream, CancellationToken cancellation)
    {
        DescribeClusterResponse cluster = await KafkaExchange.AskAsync<DescribeClusterRequest, DescribeClusterResponse>(
            stream, new DescribeClusterRequest { EndpointType = Controllers }, DescribeClusterVersion, cancellation);
        return cluster.ErrorCode != ErrorCode.None ? $"answers DescribeCluster with {cluster.ErrorCode}"
            : cluster.ControllerId < 0 ? "knows no active controller"
            : null;
    }
}
