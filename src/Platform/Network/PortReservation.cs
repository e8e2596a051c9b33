using System.Net;
using System.Net.Sockets;

namespace Compat.Platform.Network;

/// <summary>
/// Reserves a broker's port while the broker is down, and leaves connections to it refused. On Linux, a bound socket that does not listen
/// holds the port. Other systems let no broker bind next to such a socket, so there the port is claimed through <see cref="FreePorts"/>.
/// </summary>
public sealed class PortReservation : IDisposable
{
    private readonly List<Socket> _sockets;

    private PortReservation(List<Socket> sockets)
    {
        _sockets = sockets;
        Port = PortOf(sockets[0]);
    }

    /// <summary>The port.</summary>
    public int Port { get; }

    /// <summary>Reserves a free port on an address, or on both loopback addresses.</summary>
    /// <exception cref="SocketException">No port is free, or the address is not this machine's.</exception>
    public static PortReservation Take(IPAddress address, Random random) =>
        Capabilities.CanHoldPorts ? new(BindAll(AddressesOf(address), port: 0)) : Claim(address, random);

    /// <summary>Releases the port.</summary>
    public void Dispose() => _sockets.ForEach(socket => socket.Dispose());

    /// <summary>Reserves a port in the way that works on every system.</summary>
    internal static PortReservation Claim(IPAddress address, Random random) => new([FreePorts.Claim(random, port => Probe(address, port))]);

    // Windows and macOS report a conflict only for the same address. No socket listens, so no firewall prompt appears.
    private static void Probe(IPAddress address, int port)
    {
        IPAddress[][] groups = [AddressesOf(address), AddressesOf(IPAddress.Loopback), [IPAddress.Any]];
        foreach (IPAddress[] addresses in groups)
        {
            BindAll(addresses, port).ForEach(socket => socket.Dispose());
        }

        if (Socket.OSSupportsIPv6)
        {
            Bind(new IPEndPoint(IPAddress.IPv6Any, port)).Dispose();
        }
    }

    private static IPAddress[] AddressesOf(IPAddress address) => IPAddress.IsLoopback(address) ? [IPAddress.Loopback, IPAddress.IPv6Loopback] : [address];

    private static int PortOf(Socket socket) => ((IPEndPoint)socket.LocalEndPoint!).Port;

    private static List<Socket> BindAll(IPAddress[] addresses, int port) => SharedPort.Bind(addresses, port, Bind, PortOf);

    private static Socket Bind(IPEndPoint endPoint)
    {
        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (endPoint.Address.Equals(IPAddress.IPv6Any))
            {
                socket.DualMode = true;
            }

            socket.Bind(endPoint);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
