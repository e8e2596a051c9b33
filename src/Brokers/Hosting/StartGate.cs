using System.Net;
using Compat.Brokers.Transport;
using Compat.Client.Peers;
using Compat.Platform;
using Compat.Wire;

namespace Compat.Brokers.Hosting;

/// <summary>Keeps the client listeners of the brokers in one process closed while seed data is applied. <see cref="Broker.Listen"/> opens them.</summary>
/// <param name="random">For the principal's name.</param>
/// <param name="connectsReplicas">Whether the brokers reach each other in memory meanwhile, so that followers can copy records.</param>
public sealed class StartGate(Random random, bool connectsReplicas)
{
    private readonly Dictionary<string, MemoryChannelListener> _listeners = [];

    /// <summary>While true, the controllers of this process delete topics in spite of delete.topic.enable=false.</summary>
    public bool IsRemoving { get; set; }

    /// <summary>The principal of <see cref="SeedHost.CreateClient"/>, a super user. Its name is random, so no login can have it.</summary>
    internal Principal Principal { get; } = new("Seed", Uuid.Create(random).ToString());

    internal IChannelDialer Wrap(IChannelDialer network) => connectsReplicas ? new Dialer(this, network) : network;

    /// <summary>Takes the other brokers' connections to an advertised address, until <see cref="Remove"/>. Null if replicas need no connections.</summary>
    internal MemoryChannelListener? Add(BrokerEndpoint advertised)
    {
        lock (_listeners)
        {
            return connectsReplicas ? _listeners[$"{advertised.Host}:{advertised.Port}"] = new(new IPEndPoint(IPAddress.Loopback, advertised.Port)) : null;
        }
    }

    /// <summary>Sends new connections to the socket. Existing ones stay, because a broken one would make the leader look dead.</summary>
    internal void Remove(BrokerEndpoint advertised)
    {
        lock (_listeners)
        {
            _listeners.Remove($"{advertised.Host}:{advertised.Port}");
        }
    }

    private MemoryChannelListener? Find(string host, int port)
    {
        lock (_listeners)
        {
            return _listeners.GetValueOrDefault($"{host}:{port}");
        }
    }

    private sealed class Dialer(StartGate gate, IChannelDialer network) : IChannelDialer
    {
        public async ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation)
        {
            if (gate.Find(host, port) is not { } listener)
            {
                return await network.DialAsync(host, port, cancellation);
            }

            return listener.TryConnect() is { } channel ? new DialResult(channel, null) : new DialResult(null, "Connection refused");
        }
    }
}
