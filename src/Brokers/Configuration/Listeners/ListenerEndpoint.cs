using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Compat.Platform.Network;

namespace Compat.Brokers.Configuration.Listeners;

/// <summary>A listener, or the address that one advertises.</summary>
/// <param name="Name">Its name in upper case.</param>
/// <param name="Protocol">Its security protocol.</param>
/// <param name="Host">Host name or address without brackets; null for every address of the machine.</param>
/// <param name="Port">0 to 65535; 0 selects a free port.</param>
public sealed record ListenerEndpoint(string Name, SecurityProtocol Protocol, string? Host, int Port)
{
    /// <summary>True for a wildcard address, which clients cannot connect to.</summary>
    public bool IsEveryAddress => Host is null or "0.0.0.0" or "::";

    /// <summary>
    /// The addresses to bind, if they need no DNS lookup: the dual-stack wildcard, both loopback addresses for <c>localhost</c>,
    /// or a literal address. Null if the host name must be resolved.
    /// </summary>
    public IReadOnlyList<IPAddress>? BindAddresses => Host switch
    {
        // Java binds 0.0.0.0 for both address families.
        null or "0.0.0.0" => [Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any],
        _ when Host.Equals("localhost", StringComparison.OrdinalIgnoreCase) => [IPAddress.Loopback, IPAddress.IPv6Loopback],
        _ => IPAddress.TryParse(Host, out IPAddress? address) ? [address] : null,
    };

    /// <summary>Like <see cref="BindAddresses"/>, but 0.0.0.0 leaves IPv6 to another listener on the same port (KIP-797).</summary>
    /// <param name="listeners">The node's listeners, which may include this one.</param>
    public IReadOnlyList<IPAddress>? BindAddressesAmong(IEnumerable<ListenerEndpoint> listeners)
    {
        if (Host == "0.0.0.0" && Port != 0 && listeners.Any(other => other.Port == Port && other != this))
        {
            return [IPAddress.Any];
        }

        return BindAddresses;
    }

    /// <summary>The endpoint in the syntax of <c>listeners</c>.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Name}://{HostAndPort.WithBrackets(Host ?? "")}:{Port}");
}
