using System.Buffers.Binary;
using System.Net;
using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Peers;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Platform.Background;
using Compat.Platform.Network;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Hosting;

/// <summary>
/// This part is the console's Kafka client. Its connections are in memory and have the principal and the address of the console's user, so the broker's
/// own ACL checks and quotas apply to every request. Requests for another broker are tunnelled to such a connection there, or relayed
/// by <see cref="UserRelay"/> if that broker is foreign.
/// </summary>
public sealed partial class ConsoleHost
{
    private const int MaxClients = 256;
    private const int RetrySeconds = 5;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(15);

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
                Time.StartWork("console client eviction", OnFailure.Continue, () => evicted.DisposeAsync().AsTask());
            }

            var network = new UserNetwork(this, principal, address, session.Ended.Token);
            var options = new ClientOptions
            {
                Directory = network,
                ClientId = ClientId,
                RequestTimeout = RequestTimeout,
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

    /// <summary>Connects to this broker or to a relay. The connection counts toward no connection limit, and ends with <paramref name="end"/>.</summary>
    private MemoryChannel Connect(Principal principal, IPAddress address, UserRelay? relay, CancellationToken end)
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
        IRequestDispatcher dispatcher = relay is null
            ? _dispatcher!
            : new RequestDispatcher(ApiHandlerList.CreateRelay(_parts, relay), Time, _parts.DeferredWork);
        var connection = new Connection(server, info, Config.Connections.MaxRequestBytes, dispatcher, Time, Options.Loggers.CreateLogger<ConsoleHost>());
        Time.StartWork("console connection", OnFailure.Continue, RunAsync);
        return client;

        async Task RunAsync()
        {
            using CancellationTokenRegistration ending = end.Register(connection.Abort);
            await connection.RunAsync();
            await (relay?.DisposeAsync() ?? default);
        }
    }

    /// <summary>The far end of a tunnel. The other broker has one connection for each tunnel, and sends one request at a time.</summary>
    internal async Task<ForwardKafkaResponse> RunForUserAsync(ForwardKafkaRequest request, RequestContext context)
    {
        if (request.ClientAddress.Length is not (4 or 16) || !UserRelay.IsConsoleRequest(request.Frame.Span))
        {
            return new ForwardKafkaResponse { ErrorCode = ErrorCode.InvalidRequest };
        }

        if (!IsOn || _dispatcher is null)
        {
            return new ForwardKafkaResponse { ErrorCode = ErrorCode.BrokerNotAvailable };
        }

        var address = new IPAddress(request.ClientAddress.Span);
        if (context.Connection.ConsoleTunnel is not { } tunnel)
        {
            MemoryChannel channel = Connect(new Principal("User", request.User), address, relay: null, context.ConnectionClosed);
            tunnel = (channel, request.User, address);
            context.Connection.ConsoleTunnel = tunnel;
        }

        if (tunnel.User != request.User || !tunnel.Address.Equals(address))
        {
            return new ForwardKafkaResponse { ErrorCode = ErrorCode.InvalidRequest };
        }

        // The inner request must not run inside this connection's burst.
        await Task.Yield();
        if (!await tunnel.Channel.SendAsync([request.Frame]) || await ReadFrameAsync(new FrameReader(tunnel.Channel)) is not { } response)
        {
            return new ForwardKafkaResponse { ErrorCode = ErrorCode.NetworkException };
        }

        return new ForwardKafkaResponse { Frame = response };
    }

    /// <summary>The near end of a tunnel. A failure closes the channel, and the client retries.</summary>
    private async Task TunnelAsync(MemoryChannel channel, int brokerId, Principal principal, IPAddress address, CancellationToken end)
    {
        await using var peers = new PeerClient(_parts.Peers);
        using (channel)
        {
            var reader = new FrameReader(channel);
            while (await ReadFrameAsync(reader) is { } frame)
            {
                var request = new ForwardKafkaRequest { Frame = frame, User = principal.Name, ClientAddress = address.GetAddressBytes() };
                using PeerResult<ForwardKafkaResponse> answer = await peers.ForwardAsync(brokerId, request, RequestTimeout, end);
                if (!answer.IsAnswered || answer.Response.ErrorCode != ErrorCode.None || !await channel.SendAsync([answer.Response.Frame]))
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

        public async ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation)
        {
            if (port == console.NodeId)
            {
                return new DialResult(console.Connect(principal, address, relay: null, end), null);
            }

            PeerDirectory peers = console._parts.Peers;
            PeerSupport peer = await peers.FindSupportAsync(port, RequestTimeout).WaitAsync(cancellation);
            if (peer.Kind == PeerKind.Unknown)
            {
                return new DialResult(null, peer.Reason);
            }

            if (peer.Kind == PeerKind.Foreign)
            {
                var relay = new UserRelay(peers.OpenChannels(), port, RequestTimeout);
                return new DialResult(console.Connect(principal, address, relay, end), null);
            }

            (MemoryChannel client, MemoryChannel server) = MemoryChannel.CreatePair(new IPEndPoint(address, 0), new IPEndPoint(IPAddress.Loopback, 0));
            console.Time.StartWork("console tunnel", OnFailure.Continue, () => console.TunnelAsync(server, port, principal, address, end));
            return new DialResult(client, null);
        }
    }
}
