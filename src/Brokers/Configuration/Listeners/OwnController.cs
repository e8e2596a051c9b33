using System.Net;
using Compat.Platform.Network;

namespace Compat.Brokers.Configuration.Listeners;

/// <summary>
/// Tells whether an address in controller.quorum.bootstrap.servers is this node's own. A controller that names only itself
/// creates a cluster, as in the configuration that comes with Apache Kafka. One that names another controller must wait for it.
/// </summary>
internal static class OwnController
{
    /// <summary>Whether a connection to the address reaches a controller listener of this node.</summary>
    public static bool IsAt(string host, int port, NodeConfig node, ListenerConfig listeners, IHostNames names)
    {
        if (listeners.AdvertisedControllers.Values.Any(advertised => advertised.Port == port && HasHost(advertised, host)))
        {
            return true;
        }

        ListenerEndpoint[] bound = [.. listeners.ControllerListeners.Where(listener => listener.Port == port)];
        if (bound.Length == 0)
        {
            return false;
        }

        if (Array.Exists(bound, listener => HasHost(listener, host)))
        {
            return true;
        }

        IReadOnlyList<IPAddress> addresses = AddressesOf(bound[0] with { Host = host }, names);
        if (addresses.Count == 0)
        {
            // The name of another node may be unknown until that node runs. A node without a cluster id cannot join one.
            return node.ClusterId is null || (listeners.AdvertisedControllers.Count == 0 && listeners.Advertised.Values.Any(advertised => HasHost(advertised, host)));
        }

        // A name of several controllers, such as a headless service, includes this one without being its own.
        return Array.Exists(bound, listener => listener.IsEveryAddress
            ? addresses.All(address => IPAddress.IsLoopback(address) || names.IsLocal(address))
            : addresses.Any(AddressesOf(listener, names).Contains));
    }

    private static bool HasHost(ListenerEndpoint endpoint, string host) => host.Equals(endpoint.Host, StringComparison.OrdinalIgnoreCase);

    private static IReadOnlyList<IPAddress> AddressesOf(ListenerEndpoint endpoint, IHostNames names) => endpoint.BindAddresses ?? names.Resolve(endpoint.Host!);
}
