using System.Globalization;
using System.Net;

namespace Compat.Images.Containers;

/// <summary>Recognizes a client on the container's host. It has dialled a published port, and may have no route to the container's own address.</summary>
/// <param name="routes">The text of /proc/net/route; empty where no gateway forwards published ports.</param>
internal sealed class PublishedPorts(string routes)
{
    private readonly IPAddress[] _forwarders = [.. routes.Split('\n').Select(GatewayOf).OfType<IPAddress>()];

    /// <summary>
    /// Docker forwards from the network's gateway, and Docker Desktop also from the gateway of its virtual machine. Rootless Podman and
    /// <c>kubectl port-forward</c> connect inside the container, so both addresses are the same.
    /// </summary>
    public bool IsLocal(IPAddress client, IPAddress dialled) =>
        client.Equals(dialled) || (_forwarders.Length > 0 && (_forwarders.Contains(client) || client.ToString() == "192.168.65.1"));

    // The default route has the destination 0. The kernel prints an address as a number in the machine's byte order.
    private static IPAddress? GatewayOf(string line) =>
        line.Split('\t') is [_, "00000000", var gateway, ..] && uint.TryParse(gateway, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out uint address)
            ? new IPAddress(BitConverter.GetBytes(address))
            : null;
}
