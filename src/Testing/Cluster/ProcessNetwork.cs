using System.Collections.Concurrent;
using System.Net;
using Compat.Brokers.Transport;
using Compat.Platform.Network;

namespace Compat.Testing.Cluster;

/// <summary>The network as one process of a broker sees it.</summary>
internal sealed class ProcessNetwork : INetwork, IChannelDialer
{
    private readonly ClusterNetwork _cluster;
    private readonly ProcessGate _gate;
    private readonly SocketOptions _options;
    private readonly ConcurrentDictionary<ProcessChannel, byte> _channels = new();
    private readonly ConcurrentDictionary<ProcessListener, byte> _listeners = new();
    private int _freePorts;
    private volatile bool _isEnded;

    public ProcessNetwork(ClusterNetwork cluster, Machine machine, ProcessGate gate, SocketOptions options)
    {
        _cluster = cluster;
        _gate = gate;
        _options = options;
        Machine = machine;
        cluster.Join(this);
    }

    public IChannelDialer Dialer => this;

    /// <summary>The machine that the process runs on.</summary>
    public Machine Machine { get; }

    public IChannelListener Bind(IPEndPoint endPoint)
    {
        if (ClusterNetwork.IsInternal(endPoint.Port))
        {
            return new ProcessListener(clients: null, endPoint, this);
        }

        IPEndPoint own = endPoint.Port == 0 ? new IPEndPoint(endPoint.Address, Machine.PortOf(endPoint.Address, _freePorts)) : endPoint;
        SocketChannelListener clients = SocketChannelListener.Bind(own, _options);
        _freePorts += endPoint.Port == 0 ? 1 : 0;
        return new ProcessListener(clients, clients.EndPoint, this);
    }

    public async ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation)
    {
        await _gate.PassAsync();
        if (_isEnded || _cluster.Find(port) is not { } listener)
        {
            return new DialResult(null, "Connection refused");
        }

        if (!Reaches(listener.Process.Machine))
        {
            return new DialResult(null, "No route to host");
        }

        return new DialResult(Track(await listener.ConnectAsync(), listener.Process.Machine), null);
    }

    /// <summary>Registers a channel with the process.</summary>
    public ProcessChannel Track(IByteChannel channel, Machine? peer, bool isOfClient = false, bool isOfTest = false)
    {
        var tracked = new ProcessChannel(channel, peer, isOfClient, isOfTest, _gate, this);
        _channels[tracked] = 0;
        if (IsBroken(tracked))
        {
            tracked.Abort();
        }

        return tracked;
    }

    /// <summary>Unregisters a closed channel.</summary>
    public void Forget(ProcessChannel channel) => _channels.TryRemove(channel, out _);

    /// <summary>
    /// Whether a kill or an isolation has hit a channel. Channels are aborted one by one, but all stop carrying data at once. Otherwise a
    /// controller could see its heartbeat connections break, and still replicate the fencing of the healthy brokers.
    /// </summary>
    public bool IsBroken(ProcessChannel channel) => _isEnded || IsCut(channel);

    /// <summary>Lets others connect to a listener.</summary>
    public void Open(ProcessListener listener)
    {
        _listeners[listener] = 0;
        _cluster.Open(listener);
    }

    /// <summary>Refuses connections to a listener.</summary>
    public void Close(ProcessListener listener)
    {
        _listeners.TryRemove(listener, out _);
        _cluster.Close(listener);
    }

    /// <summary>Aborts the connections that an isolation has cut.</summary>
    public void BreakLinks() => Abort(IsCut);

    /// <summary>Aborts all connections of a killed process, and refuses new ones.</summary>
    public void End()
    {
        _isEnded = true;
        foreach (ProcessListener listener in _listeners.Keys)
        {
            listener.Dispose();
        }

        Abort(_ => true);
    }

    public void Dispose() => _cluster.Leave(this);

    private bool IsCut(ProcessChannel channel) => channel.Peer is { } peer ? !Reaches(peer) : channel.IsOfClient && Machine.IsHidden;

    private bool Reaches(Machine other) => other == Machine || !(other.IsIsolated || Machine.IsIsolated);

    private void Abort(Func<ProcessChannel, bool> which)
    {
        foreach (ProcessChannel channel in _channels.Keys.Where(which))
        {
            channel.Abort();
        }
    }
}
