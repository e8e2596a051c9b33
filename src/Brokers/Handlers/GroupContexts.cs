using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Compat.Brokers.Clients;
using Compat.Brokers.Requests;
using Compat.Coordination.Groups.Common;

namespace Compat.Brokers.Handlers;

/// <summary>Converts a request's context for the group coordinator.</summary>
internal static class GroupContexts
{
    private const int Groups = 8;

    /// <summary>The coordinator's view of a request.</summary>
    public static GroupRequestContext ForGroups(this RequestContext context) =>
        new(context.ApiVersion, context.ClientId ?? "", "/" + Print(context.Connection.RemoteEndPoint.Address))
        {
            Sight = context.SeesTopic is { } sees ? new TopicVisibility(context.Connection.Principal.ToString(), sees) : null,
            Connection = ConnectionActivity.Of(context),
            AllowsHeldJoin = context.ClientGets(Departures.HeldJoins),
            AllowsShortInterval = context.ClientGets(Departures.ShortHeartbeats),
        };

    /// <summary>An address as java.net.InetAddress prints it, which is what tools show as a member's host: IPv6 without abbreviation.</summary>
    internal static string Print(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6)
        {
            address = address.MapToIPv4();
        }

        if (address.AddressFamily != AddressFamily.InterNetworkV6)
        {
            return address.ToString();
        }

        byte[] bytes = address.GetAddressBytes();
        return string.Join(':', Enumerable.Range(0, Groups).Select(
            group => ((bytes[2 * group] << 8) | bytes[(2 * group) + 1]).ToString("x", CultureInfo.InvariantCulture)));
    }
}
