using System.Net;
using System.Net.Sockets;

namespace Compat.Platform.Network;

/// <summary>The real name service and network interfaces.</summary>
public sealed class MachineHostNames : IHostNames
{
    /// <inheritdoc/>
    public IReadOnlyList<IPAddress> Resolve(string host) => LimitedLookup.Run(() => Dns.GetHostAddresses(host), LimitedLookup.Long) ?? [];

    /// <inheritdoc/>
    public bool IsLocal(IPAddress address)
    {
        try
        {
            // Only a local address can be bound. Nothing is sent.
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(address, 0));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
