using System.Net;
using System.Net.Sockets;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Listeners;
using Compat.Platform.Network;
using Compat.Platform.Processes;

namespace Compat.Images.ZooKeeper;

/// <summary>Derives the addresses of a broker's controller from its inter-broker listener.</summary>
internal sealed class OwnAddresses : IDisposable
{
    // Linux gives no port above 60999 to an outgoing connection, so the port is still free after a restart.
    private const int FirstPort = 61_000;

    // The id selects the port within a block. Brokers behind one host name then differ, also with ids such as 100 and 200.
    private const int BlockSize = 97;
    private const int Blocks = 46;

    private readonly ListenerEndpoint _bound;
    private readonly Address? _configured;
    private readonly Random _random;
    private Socket? _claim;

    public OwnAddresses(BrokerConfig config, Random random)
    {
        ListenerConfig listeners = config.Listeners;
        _bound = listeners.Listeners.First(listener => listener.Name == listeners.InterBrokerListenerName);
        _configured = config.ZooKeeper!.ControllerAddress is var (host, port) ? new Address(host, port) : null;
        _random = random;
        ListenerEndpoint advertised = listeners.Advertised.GetValueOrDefault(_bound.Name, _bound);
        Listener = new Address(advertised.IsEveryAddress ? HostMachine.FindName() ?? "localhost" : advertised.Host!, advertised.Port);
    }

    /// <summary>The address that the inter-broker listener advertises.</summary>
    public Address Listener { get; }

    /// <summary>The controller for this start. It keeps its former address, and its former port if that is free.</summary>
    public Peer Choose(int id, Peer? former)
    {
        if (_configured is not null)
        {
            return new Peer(id, _configured, _configured);
        }

        int port = former?.Route.Port ?? RandomPort(id);
        for (int attempt = 0; attempt < 2 * Blocks && !TryClaim(port); attempt++)
        {
            port = RandomPort(id);
        }

        Address address = Listener with { Port = port };
        return new Peer(id, former?.Controller ?? address, address);
    }

    /// <summary>
    /// Replaces a host that is not this machine, such as Docker's host or a Kubernetes service, with the machine's own address. Such a host
    /// forwards only the ports that the file publishes. This asks the name service.
    /// </summary>
    public Peer WithDirectRoute(Peer self, IHostNames names)
    {
        if (_configured is not null || names.Resolve(self.Route.Host).Any(names.IsLocal))
        {
            return self;
        }

        IPAddress? own = names.Resolve(_bound.IsEveryAddress ? Dns.GetHostName() : _bound.Host!)
            .FirstOrDefault(address => !address.IsIPv6LinkLocal && !(_bound.IsEveryAddress && IPAddress.IsLoopback(address)));
        return own is null ? self : self with { Route = self.Route with { Host = own.ToString() } };
    }

    /// <summary>Lets other brokers choose the port.</summary>
    public void Dispose() => _claim?.Dispose();

    private int RandomPort(int id) => FirstPort + (_random.Next(Blocks) * BlockSize) + (id % BlockSize);

    // The controller listens only later. Without the claim, a broker of another cluster on this machine could choose the same port meanwhile.
    private bool TryClaim(int port)
    {
        try
        {
            _claim = FreePorts.ClaimPort(port, Probe);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private void Probe(int port)
    {
        IPAddress address = _bound.BindAddresses?[0] ?? IPAddress.Any;
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        if (address.Equals(IPAddress.IPv6Any))
        {
            socket.DualMode = true;
        }

        socket.Bind(new IPEndPoint(address, port));
    }
}
