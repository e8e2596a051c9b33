using System.Buffers.Binary;
using System.Net;
using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Platform;
using Microsoft.Extensions.Logging;
using static Compat.Wire.Messages.DescribeClusterRequest;
using static Compat.Wire.Messages.DescribeClusterResponse;

namespace Compat.Brokers.Hosting;

/// <summary>
/// This part is the console's Kafka client. Its connections are in memory and have the principal and the address of the console's user, so the broker's
/// own ACL checks and quotas apply to every request. Requests for another broker are tunnelled to such a connection there.
/// </summary>
public sealed partial class ConsoleHost
{
    /// <summary>The method of a forwarded request whose body is a Kafka request.</summary>
    private const string KafkaMethod = "KAFKA";

    private const int MaxClients = 256;
    private const int RequestTimeoutSeconds = 15;
    private const int RetrySeconds = 5;

    private long _lastConnectionId;

    /// <summary>A client that acts for a user. It lasts until the console is idle.</summary>
    public KafkaClient ClientOf(Principal principal, IPAddress address)
    {
        string key = $"{address} {principal}";
        lock (_lock)
        {
            Session session = Current;
            if (session.Clients.TryGetValue(key, out KafkaClient? client))
            {
                return client;
            }

            if (session.Clients.Count >= MaxClients && session.Clients.Remove(session.Clients.Keys.First(), out KafkaClient? evicted))
            {
                _ = evicted.DisposeAsync().AsTask();
            }

            var network = new UserNetwork(this, principal, address, session.Ended.Token);
            var options = new ClientOptions
            {
                Directory = network,
                ClientId = ClientId,
                RequestTimeout = TimeSpan.FromSeconds(RequestTimeoutSeconds),
                Timeout = TimeSpan.FromSeconds(RetrySeconds),

                // The page shows new topics and partitions at once, and the client must know them too.
                MetadataMaxAge = TimeSpan.FromMilliseconds(250),
            };
            var peers = new PeerOptions { ClientId = ClientId, Software = ClientId, SoftwareVersion = StartLine.Version };
            return session.Clients[key] = new KafkaClient(new PeerNetwork(network, peers, Time), options, Time, Options.CreateRandom());
        }
    }

    private static byte[] WithLength(ReadOnlySpan<byte> frame)
    {
        byte[] bytes = new byte[sizeof(int) + frame.Length];
        BinaryPrimitives.WriteInt32BigEndian(bytes, frame.Length);
        frame.CopyTo(bytes.AsSpan(sizeof(int)));
        return bytes;
    }

    /// <summary>The next frame with its length; null at the end of the channel.</summary>
    private static async Task<byte[]?> ReadFrameAsync(FrameReader reader)
    {
        if (await reader.ReadAsync(int.MaxValue) is not { } frame)
        {
            reader.ReleaseBuffer();
            return null;
        }

        byte[] bytes = WithLength(frame.Memory.Span);
        frame.Buffer.Release();
        reader.ReleaseEmptyBuffer();
        return bytes;
    }

    /// <summary>Connects to this broker. The connection counts toward no connection limit, and ends with <paramref name="end"/>.</summary>
    private MemoryChannel Connect(Principal principal, IPAddress address, CancellationToken end)
    {
        // All brokers have the inter-broker listener, so its metadata lists them all.
        ListenerEndpoint listener = Listeners.FirstOrDefault(each => each.Name == Options.Config.Listeners.InterBrokerListenerName) ?? Listeners[0];
        (MemoryChannel client, MemoryChannel server) = MemoryChannel.CreatePair(new IPEndPoint(address, 0), new IPEndPoint(IPAddress.Loopback, listener.Port));
        var info = new ConnectionInfo(-Interlocked.Increment(ref _lastConnectionId), listener.Name, server.LocalEndPoint, server.RemoteEndPoint)
        {
            Protocol = listener.Protocol,
            Principal = principal,
            IsFromConsole = true,
        };
        _ = RunAsync(new Connection(server, info, Config.Connections.MaxRequestBytes, _dispatcher!, Time, Options.Loggers.CreateLogger<ConsoleHost>()));
        return client;

        async Task RunAsync(Connection connection)
        {
            using CancellationTokenRegistration ending = end.Register(connection.Abort);
            await connection.RunAsync();
        }
    }

    /// <summary>The far end of a tunnel. The other broker has one connection for each tunnel, and sends one request at a time.</summary>
    private async Task<RegistryResponse> RunKafkaRequestAsync(RegistryRequest request, RequestContext context)
    {
        IByteChannel channel = context.Connection.ConsoleTunnel ??= Connect(new Principal("User", request.User), new IPAddress(request.ClientAddress.Span), context.ConnectionClosed);
        return await channel.SendAsync([request.Body]) && await ReadFrameAsync(new FrameReader(channel)) is { } response
            ? new RegistryResponse { Body = response }
            : new RegistryResponse { Problem = "The connection was closed." };
    }

    /// <summary>The near end of a tunnel. A failure closes the channel, and the client retries.</summary>
    private async Task TunnelAsync(MemoryChannel channel, int brokerId, Principal principal, IPAddress address, CancellationToken end)
    {
        await using BrokerChannels channels = OpenChannels();
        using (channel)
        {
            var reader = new FrameReader(channel);
            while (await ReadFrameAsync(reader) is { } frame)
            {
                var request = new RegistryRequest { Method = KafkaMethod, Body = frame, User = principal.Name, ClientAddress = address.GetAddressBytes() };
                RegistryResponse response = await SendAsync(channels, brokerId, request, TimeSpan.FromSeconds(RequestTimeoutSeconds), end);
                if (response.Problem is not null || !await channel.SendAsync([response.Body]))
                {
                    return;
                }
            }
        }
    }

    /// <summary>The brokers as one user's client sees them. The port of an endpoint is the broker's id.</summary>
    private sealed class UserNetwork(ConsoleHost console, Principal principal, IPAddress address, CancellationToken end) : IBrokerDirectory, IChannelDialer
    {
        public int? PickBroker() => console.NodeId;

        public BrokerEndpoint? EndpointOf(int brokerId) => console.IsUp(brokerId) ? new BrokerEndpoint("", "broker", brokerId, 0) : null;

        public ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation)
        {
            if (port == console.NodeId)
            {
                return new(new DialResult(console.Connect(principal, address, end), null));
            }

            (MemoryChannel client, MemoryChannel server) = MemoryChannel.CreatePair(new IPEndPoint(address, 0), new IPEndPoint(IPAddress.Loopback, 0));
            _ = console.TunnelAsync(server, port, principal, address, end);
            return new(new DialResult(client, null));
        }
    }
}
