using System.Net;
using Compat.Brokers.Transport;
using Compat.Platform.Network;
using Compat.Platform.Processes;

namespace Compat.Testing.Cluster;

/// <summary>
/// A loopback port in front of the schema registries of some brokers, like a load balancer. It is bound at the first use of its URL, and it outlives the
/// brokers' processes.
/// </summary>
/// <param name="brokers">The brokers that may get a connection, in order of preference.</param>
/// <param name="web">The HTTP servers.</param>
internal sealed class RegistryEndpoint(IReadOnlyList<KafkaBroker> brokers, WebSites web) : IDisposable
{
    private readonly Lock _lock = new();
    private List<SocketChannelListener>? _sockets;
    private bool _isDisposed;

    /// <summary>The URL.</summary>
    /// <exception cref="BrokerStartException">ASP.NET Core is not installed.</exception>
    public string Url
    {
        get
        {
            lock (_lock)
            {
                ObjectDisposedException.ThrowIf(_isDisposed && _sockets is null, typeof(TestKafka));
                return $"http://localhost:{(_sockets ??= Listen())[0].EndPoint.Port}";
            }
        }
    }

    /// <summary>Whether a client has ever been served.</summary>
    public bool IsUsed { get; private set; }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _sockets?.ForEach(socket => socket.Dispose());
        }
    }

    private List<SocketChannelListener> Listen()
    {
        web.Require(WebSites.Registry);
        List<SocketChannelListener> sockets = SharedPort.Bind(
            [IPAddress.Loopback, IPAddress.IPv6Loopback], 0, endPoint => SocketChannelListener.Bind(endPoint, new SocketOptions(-1, -1, 0)), socket => socket.EndPoint.Port);
        foreach (SocketChannelListener socket in sockets)
        {
            socket.Listen();
            _ = Task.Run(() => AcceptAsync(socket));
        }

        return sockets;
    }

    private async Task AcceptAsync(SocketChannelListener socket)
    {
        while (await socket.AcceptAsync() is var accepted && accepted != AcceptResult.Closed)
        {
            if (accepted.Channel is not { } channel)
            {
                await Task.Delay(ConnectionServer.AcceptPause, HostMachine.Time);
            }
            else if (brokers.Where(broker => broker.IsRunning).MinBy(broker => broker.IsPaused || broker.IsIsolated)?.Process is { } process)
            {
                IsUsed = true;
                process.ServeRegistry(channel);
            }
            else
            {
                channel.Dispose();
            }
        }
    }
}
