using System.Net;
using System.Net.Sockets;

namespace Compat.Platform.Network;

/// <summary>Binds several addresses of this machine to one port, as for localhost, which has two addresses.</summary>
public static class SharedPort
{
    private const int AttemptsForFreePort = 20;

    /// <summary>Binds all addresses, except those that this machine lacks.</summary>
    /// <param name="addresses">At least one.</param>
    /// <param name="port">The port; 0 takes one that is free on all addresses.</param>
    /// <param name="bind">Binds one address.</param>
    /// <param name="portOf">The port that a socket has taken.</param>
    /// <exception cref="SocketException">The port is taken, or the machine has none of the addresses.</exception>
    public static List<T> Bind<T>(IReadOnlyList<IPAddress> addresses, int port, Func<IPEndPoint, T> bind, Func<T, int> portOf)
        where T : IDisposable
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return BindAll(addresses, port, bind, portOf);
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse && port == 0 && attempt < AttemptsForFreePort)
            {
                // The port that was free on the first address is taken on another: try the next free one.
            }
        }
    }

    private static List<T> BindAll<T>(IReadOnlyList<IPAddress> addresses, int port, Func<IPEndPoint, T> bind, Func<T, int> portOf)
        where T : IDisposable
    {
        var sockets = new List<T>();
        try
        {
            SocketException? missing = null;
            foreach (IPAddress address in addresses)
            {
                try
                {
                    sockets.Add(bind(new IPEndPoint(address, port)));
                    port = portOf(sockets[^1]);
                }
                catch (SocketException e) when (e.SocketErrorCode is SocketError.AddressNotAvailable or SocketError.AddressFamilyNotSupported)
                {
                    // A machine without IPv6 still has a localhost, whichever of its addresses comes first.
                    missing = e;
                }
            }

            return sockets.Count > 0 ? sockets : throw missing!;
        }
        catch
        {
            sockets.ForEach(socket => socket.Dispose());
            throw;
        }
    }
}
