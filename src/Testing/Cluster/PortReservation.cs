using System.Net;
using System.Net.Sockets;
using Compat.Platform;
using Compat.Platform.Network;

namespace Compat.Testing.Cluster;

/// <summary>
/// Reserves a broker's port while the broker is down, so that no other broker or client socket gets it. A bound socket that does not listen
/// holds the port, and Linux lets the broker bind next to it. On other systems the port is free while the broker is down.
/// </summary>
internal sealed class PortReservation : IDisposable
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
    public static PortReservation Take(IPAddress address)
    {
        IReadOnlyList<IPAddress> addresses = IPAddress.IsLoopback(address) ? [IPAddress.Loopback, IPAddress.IPv6Loopback] : [address];
        var reservation = new PortReservation(SharedPort.Bind(addresses, 0, Bind, PortOf));
        if (!Capabilities.CanHoldPorts)
        {
            reservation.Dispose();
        }

        return reservation;
    }

    public void Dispose() => _sockets.ForEach(socket => socket.Dispose());

    private static int PortOf(Socket socket) => ((IPEndPoint)socket.LocalEndPoint!).Port;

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
