using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Numerics;
using System.Text.RegularExpressions;

namespace Compat.Platform.Containers;

/// <summary>
/// Tells this machine and its containers from other machines. Linux accepts a packet for a bridge's address on every interface, so a
/// listener's address keeps nobody out. A socket cannot be bound to the bridges either, because later networks get new ones.
/// </summary>
internal static partial class ContainerPeers
{
    public const string DefaultBridge = "docker0";

    /// <summary>Whether the peer of an accepted TCP connection is this machine, or is behind an engine's bridge.</summary>
    public static bool Includes(IPEndPoint peer)
    {
        if (IPAddress.IsLoopback(peer.Address))
        {
            return true;
        }

        try
        {
            // The peer has completed the handshake, so the route to its address shows where it is. A subnet alone could overlap with a VPN's.
            // A route alone could lead through a container that is a VPN's gateway.
            IPAddress source = SourceFor(peer);
            return source.Equals(peer.Address) || UnicastsOf(adapter => IsBridge(adapter.Name))
                .Any(bridge => bridge.Address.Equals(source) && SharesPrefix(source, peer.Address, bridge.PrefixLength));
        }
        catch (Exception e) when (e is SocketException or NetworkInformationException)
        {
            return false;
        }
    }

    /// <summary>Whether Docker or Podman gives its bridges such a name. Another bridge, such as br0, may lead to a LAN.</summary>
    public static bool IsBridge(string name) => BridgeName().IsMatch(name);

    /// <summary>The addresses of some network interfaces.</summary>
    public static IEnumerable<IPAddress> AddressesOf(Func<NetworkInterface, bool> isWanted) => UnicastsOf(isWanted).Select(unicast => unicast.Address);

    /// <summary>Whether two addresses of one family begin with the same bits.</summary>
    public static bool SharesPrefix(IPAddress first, IPAddress second, int bits) => HostBitsDropped(first, bits) == HostBitsDropped(second, bits);

    private static BigInteger HostBitsDropped(IPAddress address, int prefixBits)
    {
        byte[] bytes = address.GetAddressBytes();
        return new BigInteger(bytes, isUnsigned: true, isBigEndian: true) >> ((bytes.Length * 8) - prefixBits);
    }

    private static IEnumerable<UnicastIPAddressInformation> UnicastsOf(Func<NetworkInterface, bool> isWanted) =>
        NetworkInterface.GetAllNetworkInterfaces().Where(isWanted).SelectMany(adapter => adapter.GetIPProperties().UnicastAddresses);

    // Connecting a datagram socket only looks up the route. Nothing is sent.
    private static IPAddress SourceFor(IPEndPoint peer)
    {
        using var socket = new Socket(peer.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        socket.Connect(peer);
        return ((IPEndPoint)socket.LocalEndPoint!).Address;
    }

    [GeneratedRegex("^(docker[0-9]+|docker_gwbridge|br-[0-9a-f]{12}|(cni-)?podman[0-9]+)$")]
    private static partial Regex BridgeName();
}
