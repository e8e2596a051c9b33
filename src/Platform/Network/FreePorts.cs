using System.Net;
using System.Net.Sockets;

namespace Compat.Platform.Network;

/// <summary>
/// Free ports for listeners whose address must be known before they are bound. They are below the ephemeral range, because an
/// outgoing connection could take an ephemeral port before the listener does, or while its broker is down.
/// </summary>
public static class FreePorts
{
    private const int Lowest = 12_000;
    private const int Highest = 32_000;

    private const int Attempts = 1000;

    /// <summary>Finds distinct ports that are free now. Another process may take them at any time.</summary>
    /// <exception cref="SocketException">No port can be bound on this machine.</exception>
    public static int[] Take(int count, Random random)
    {
        var ports = new HashSet<int>();
        while (ports.Count < count)
        {
            ports.Add(Find(random, Probe));
        }

        return [.. ports];
    }

    /// <summary>Tries random ports until <paramref name="bind"/> succeeds, and returns that port.</summary>
    /// <exception cref="SocketException">No port can be bound on this machine.</exception>
    public static int Find(Random random, Action<int> bind)
    {
        using Socket claim = Claim(random, bind);
        return ((IPEndPoint)claim.LocalEndPoint!).Port;
    }

    /// <summary>
    /// Finds a port like <see cref="Find"/>, and returns a UDP socket with the same number. While that socket is open, the searches
    /// of all processes skip the port. It has no effect on TCP, and it ends with its process.
    /// </summary>
    internal static Socket Claim(Random random, Action<int> bind)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return ClaimPort(random.Next(Lowest, Highest), bind);
            }
            catch (SocketException) when (attempt < Attempts)
            {
                // The port is in use, claimed, or reserved by the system.
            }
        }
    }

    /// <summary>Claims a port on which <paramref name="bind"/> succeeds. No process can claim it again until the result is disposed.</summary>
    /// <exception cref="SocketException">The port is in use, claimed, or reserved by the system.</exception>
    public static Socket ClaimPort(int port, Action<int> bind)
    {
        var claim = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            claim.Bind(new IPEndPoint(IPAddress.Loopback, port));
            bind(port);
            return claim;
        }
        catch
        {
            claim.Dispose();
            throw;
        }
    }

    private static void Probe(int port)
    {
        Listen(IPAddress.Loopback, port);
        Listen(IPAddress.Any, port);
    }

    private static void Listen(IPAddress address, int port)
    {
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(address, port));
        // Linux allows two sockets to bind the same port until one of them listens.
        socket.Listen();
    }
}
