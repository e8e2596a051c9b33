using System.Net;
using System.Net.Sockets;
using Compat.Platform;

namespace Compat.Brokers.Transport;

/// <summary>
/// Keeps Linux's BBR congestion control from pacing connections within one machine. Pacing starts a timer between packets, which costs
/// more than half of a <c>sendfile</c> over loopback. A connection that began with BBR stays paced after a change of algorithm. So
/// the listener uses Reno, and connections from other machines get BBR back.
/// </summary>
internal sealed class LocalPacing
{
    // TCP_CONGESTION and TCP_CA_NAME_MAX.
    internal const int CongestionOption = 13;
    internal const int NameBytes = 16;

    private readonly byte[] _algorithm;

    private LocalPacing(byte[] algorithm) => _algorithm = algorithm;

    /// <summary>Call it before the socket listens. Returns null, and changes nothing, if the socket does not use BBR.</summary>
    public static LocalPacing? TryDisable(Socket listener)
    {
        if (!Capabilities.CanChooseCongestionControl)
        {
            return null;
        }

        try
        {
            byte[] algorithm = new byte[NameBytes];
            listener.GetRawSocketOption((int)SocketOptionLevel.Tcp, CongestionOption, algorithm);
            if (!algorithm.AsSpan().StartsWith("bbr"u8))
            {
                return null;
            }

            // Every kernel has Reno, and every user may choose it.
            listener.SetRawSocketOption((int)SocketOptionLevel.Tcp, CongestionOption, "reno"u8);
            return new LocalPacing(algorithm);
        }
        catch (SocketException)
        {
            // Sandboxes that emulate Linux may lack the option.
            return null;
        }
    }

    /// <summary>Whether both addresses of a connection belong to this machine.</summary>
    public static bool IsLocal(IPAddress local, IPAddress remote) =>
        remote.Equals(local) || IPAddress.IsLoopback(remote.IsIPv4MappedToIPv6 ? remote.MapToIPv4() : remote);

    /// <summary>Restores the machine's algorithm if the connection comes from another machine.</summary>
    public void OnAccepted(Socket socket)
    {
        try
        {
            if (!IsLocal(((IPEndPoint)socket.LocalEndPoint!).Address, ((IPEndPoint)socket.RemoteEndPoint!).Address))
            {
                Restore(socket);
            }
        }
        catch (SocketException)
        {
            // The client has already disconnected, or its route fixes the algorithm.
        }
    }

    /// <summary>Gives a connection the algorithm that the listener had.</summary>
    internal void Restore(Socket socket) => socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, CongestionOption, _algorithm);
}
