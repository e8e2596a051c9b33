using System.Net;
using Compat.Brokers.Transport;
using Compat.Client.Peers;
using Compat.Platform.Network;
using Compat.Wire;

namespace Compat.Brokers.Hosting;

/// <summary>Keeps the client listeners of the brokers in one process closed while seed data is applied. <see cref="Broker.Listen"/> opens them.</summary>
/// <param name="random">For the principal's name.</param>
/// <param name="connectsReplicas">Whether the brokers reach each other in memory meanwhile, so that followers can copy records.</param>
public sealed class StartGate(Random random, bool connectsReplicas)
{
    private readonly Dictionary<string, Entry> _entries = [];

    /// <summary>While true, the controllers of this process delete topics in spite of delete.topic.enable=false.</summary>
    public bool IsRemoving { get; set; }

    /// <summary>While a restore loads its state, the ids that the controllers of this process give to topics with these names.</summary>
    public IReadOnlyDictionary<string, Uuid>? TopicIds { get; set; }

    /// <summary>The principal of <see cref="SeedHost.CreateClient"/>, a super user. Its name is random, so no login can have it.</summary>
    internal Principal Principal { get; } = new("Seed", Uuid.Create(random).ToString());

    internal IChannelDialer Wrap(IChannelDialer network) => new Dialer(this, network);

    /// <summary>
    /// Accepts other brokers' connections to an advertised address at the returned listener, until <see cref="Remove"/>. If
    /// replicas need no connections yet, it returns null, and the brokers wait instead of logging refused connections.
    /// </summary>
    internal MemoryChannelListener? Add(BrokerEndpoint advertised)
    {
        var entry = new Entry(connectsReplicas ? new(new IPEndPoint(IPAddress.Loopback, advertised.Port)) : null);
        lock (_entries)
        {
            _entries[$"{advertised.Host}:{advertised.Port}"] = entry;
        }

        return entry.Listener;
    }

    /// <summary>Sends new connections to the socket. Existing ones stay, because a broken one would make the leader look dead.</summary>
    internal void Remove(BrokerEndpoint advertised)
    {
        lock (_entries)
        {
            if (_entries.Remove($"{advertised.Host}:{advertised.Port}", out Entry? entry))
            {
                entry.Opened.SetResult();
            }
        }
    }

    private Entry? Find(string host, int port)
    {
        lock (_entries)
        {
            return _entries.GetValueOrDefault($"{host}:{port}");
        }
    }

    private sealed class Entry(MemoryChannelListener? listener)
    {
        public MemoryChannelListener? Listener => listener;

        public TaskCompletionSource Opened { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed class Dialer(StartGate gate, IChannelDialer network) : IChannelDialer
    {
        public IChannelDialer Streaming => new Dialer(gate, network.Streaming);

        public async ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation)
        {
            Entry? entry = gate.Find(host, port);
            if (entry?.Listener is { } listener)
            {
                return listener.TryConnect() is { } channel ? new DialResult(channel, null) : new DialResult(null, "Connection refused");
            }

            // The network reports a cancellation in its own way.
            await (entry?.Opened.Task.WaitAsync(cancellation) ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return await network.DialAsync(host, port, cancellation);
        }
    }
}
