using System.Net;
using System.Net.Sockets;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Transport;
using Compat.Client.Peers;

namespace Compat.Brokers.Hosting;

/// <summary>
/// What clients are told of where to reach this broker: what advertised.listeners says, or else the address that they
/// dialled, with one name for the two loopback addresses. So a broker without that setting works from this machine and from a
/// container's network alike. Of several nodes all are told what is registered, where a listener without a host has the machine's name.
/// </summary>
internal sealed class AdvertisedAddresses
{
    private const string Localhost = "localhost";

    private readonly BrokerConfig _config;
    private readonly IReadOnlyDictionary<string, ListenerEndpoint> _bound;
    private readonly Lazy<string> _machine;

    /// <param name="config">What is advertised, and who the others are.</param>
    /// <param name="bound">The listeners for clients, with the ports that were taken.</param>
    /// <param name="findMachineName">Finds the name by which others reach the machine, or null.</param>
    public AdvertisedAddresses(BrokerConfig config, IEnumerable<ListenerEndpoint> bound, Func<string?> findMachineName)
    {
        _config = config;
        _bound = bound.ToDictionary(endpoint => endpoint.Name);
        _machine = new Lazy<string>(() => FindMachine(findMachineName));
    }

    /// <inheritdoc cref="BrokerOptions.IsLocalClient"/>
    public Func<IPAddress, IPAddress, bool>? IsLocalClient { get; init; }

    /// <summary>The host and port that the client of a connection is told.</summary>
    public (string Host, int Port) For(ConnectionInfo connection)
    {
        IPEndPoint dialled = connection.LocalEndPoint;
        string host = HostOf(dialled.Address, _bound.GetValueOrDefault(connection.ListenerName)?.Host is null or Localhost);
        return _config.Listeners.Advertised.TryGetValue(connection.ListenerName, out ListenerEndpoint? advertised)
            ? (advertised.Host ?? host, advertised.Port == 0 ? dialled.Port : advertised.Port)
            : (IsLocalClient?.Invoke(connection.RemoteEndPoint.Address, dialled.Address) == true ? Localhost : host, dialled.Port);
    }

    /// <summary>What the cluster's metadata says of a listener, of clients or of controllers, for those who dialled nothing.</summary>
    /// <exception cref="BrokerStartException">The others could not find this machine.</exception>
    public BrokerEndpoint Of(ListenerEndpoint bound)
    {
        (string? host, int port) = Configured(bound.Name);
        return new BrokerEndpoint(
            bound.Name, host ?? (bound.IsEveryAddress ? _machine.Value : bound.Host!), port == 0 ? bound.Port : port, (short)bound.Protocol);
    }

    /// <summary>What the settings say of where others reach a listener; the voters' setting names that of the controllers.</summary>
    private (string? Host, int Port) Configured(string listenerName)
    {
        if (_config.Listeners.Advertised.TryGetValue(listenerName, out ListenerEndpoint? advertised)
            || _config.Listeners.AdvertisedControllers.TryGetValue(listenerName, out advertised))
        {
            return (advertised.Host, advertised.Port);
        }

        (int _, string? host, int port) = _config.Quorum.Voters.FirstOrDefault(
            voter => voter.NodeId == _config.Node.NodeId && listenerName == _config.Quorum.ListenerName);
        return (host, port);
    }

    private string FindMachine(Func<string?> findName)
    {
        // Nobody can join a controller that does not listen for others, so no name server is waited for.
        if (_config.Node.IsController && _config.Listeners.ControllerListeners.Count == 0)
        {
            return Localhost;
        }

        IEnumerable<string> controllers = _config.Quorum.Voters.Select(voter => voter.Host).Concat(_config.Quorum.BootstrapServers.Select(server => server.Host));
        return findName()
            ?? (!_config.Quorum.HasOthers || controllers.All(IsLoopback)
                ? Localhost
                : throw new BrokerStartException(
                    "advertised.listeners has to be set: a listener has no host, and the other nodes cannot use the name of this machine, because it has no address"));
    }

    private static bool IsLoopback(string host) =>
        host.Equals(Localhost, StringComparison.OrdinalIgnoreCase) || (IPAddress.TryParse(host, out IPAddress? address) && IPAddress.IsLoopback(address));

    // Whoever dials localhost comes over IPv4 one time and over IPv6 another, and has to be told the same: librdkafka drops a connection
    // when the broker's address changes, and sends again what is under way on it.
    private static string HostOf(IPAddress address, bool isOnBothStacks) =>
        address.AddressFamily != AddressFamily.InterNetworkV6 || !IPAddress.IsLoopback(address) ? address.ToString()
        : isOnBothStacks ? IPAddress.Loopback.ToString()
        // Clients that put host and port together with a colon cannot read an address that has colons itself.
        : Localhost;
}
