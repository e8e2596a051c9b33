using System.Net;
using System.Net.Sockets;
using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Transport;
using Compat.Platform;
using Compat.Platform.Network;

namespace Compat.Brokers.Hosting;

/// <summary>A configured listener with its bound sockets.</summary>
/// <param name="Endpoint">The configured endpoint, with the bound port.</param>
/// <param name="Sockets">One socket per address; localhost has two.</param>
internal sealed record BoundListener(ListenerEndpoint Endpoint, IReadOnlyList<IChannelListener> Sockets)
{
    /// <summary>Binds every address of a listener. Port 0 selects a port that is free on all of them.</summary>
    /// <exception cref="BrokerStartException">The port is in use, or the host is not this machine.</exception>
    public static BoundListener Bind(ListenerEndpoint endpoint, INetwork network, params IEnumerable<ListenerEndpoint> allListeners)
    {
        IReadOnlyList<IPAddress> addresses = endpoint.BindAddressesAmong(allListeners) ?? Resolve(endpoint);
        try
        {
            List<IChannelListener> sockets = SharedPort.Bind(addresses, endpoint.Port, network.Bind, socket => socket.EndPoint.Port);
            return new BoundListener(endpoint with { Port = sockets[0].EndPoint.Port }, sockets);
        }
        catch (SocketException e)
        {
            throw CannotListen(e, endpoint);
        }
    }

    /// <summary>Reserves a free port on every address of a listener, for a later <see cref="Bind"/>.</summary>
    /// <exception cref="BrokerStartException">No port is free, or the host is not this machine.</exception>
    public static int Reserve(ListenerEndpoint endpoint, ReservedPorts ports, Random random)
    {
        try
        {
            return ports.Reserve(endpoint.BindAddresses ?? Resolve(endpoint), random);
        }
        catch (SocketException e)
        {
            throw CannotListen(e, endpoint);
        }
    }

    /// <summary>Starts listening. Until then, connections are refused.</summary>
    /// <exception cref="BrokerStartException">Another process has started to listen on the port since it was bound.</exception>
    public void Listen()
    {
        try
        {
            foreach (IChannelListener socket in Sockets)
            {
                socket.Listen();
            }
        }
        catch (SocketException e)
        {
            throw CannotListen(e, Endpoint);
        }
    }

    private static IPAddress[] Resolve(ListenerEndpoint endpoint)
    {
        try
        {
            return LimitedLookup.AddressesOf(endpoint.Host!);
        }
        catch (SocketException e)
        {
            throw new BrokerStartException($"listeners: the host of {endpoint} is not known: {e.Message}", e);
        }
    }

    private static BrokerStartException CannotListen(SocketException e, ListenerEndpoint endpoint) =>
        new($"listeners: cannot listen on {endpoint}: {Explain(e, endpoint)}", e) { IsOfListener = true };

    /// <summary>Why an address cannot be bound, in words for the user.</summary>
    public static string Explain(SocketException e, ListenerEndpoint endpoint) => e.SocketErrorCode switch
    {
        SocketError.AddressAlreadyInUse => $"port {endpoint.Port} is in use",
        // Hyper-V, which Docker Desktop and WSL 2 use, reserves whole port ranges at each boot.
        SocketError.AccessDenied when Capabilities.HasExcludedPortRanges =>
            $"Windows has reserved port {endpoint.Port}: see netsh interface ipv4 show excludedportrange protocol=tcp",
        SocketError.AccessDenied => $"port {endpoint.Port} needs privileges that this process does not have",
        SocketError.AddressNotAvailable => "the address does not belong to this machine",
        _ => e.Message,
    };
}
