using Compat.Platform.Network;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration.Listeners;

/// <summary>The listeners and their advertised addresses.</summary>
public sealed class ListenerConfig
{
    /// <exception cref="ConfigException">A setting contradicts itself or another.</exception>
    internal ListenerConfig(ListenerSettings settings, ConfigValues values, DiscoveredQuorum? discovered)
    {
        Dictionary<string, SecurityProtocol> protocols = ProtocolMap.From(settings, values);
        IReadOnlyList<ListenerEndpoint> all = new ListenerParser("listeners", protocols).Parse(settings.Listeners, distinctPorts: true);
        IReadOnlyList<ListenerEndpoint> advertised = new ListenerParser("advertised.listeners", protocols).Parse(settings.Advertised, distinctPorts: false);
        Listeners = [.. all.Where(endpoint => !IsController(endpoint))];
        ControllerListeners = [.. all.Where(IsController)];
        Advertised = advertised.Where(endpoint => !IsController(endpoint)).ToDictionary(endpoint => endpoint.Name);
        AdvertisedControllers = advertised.Where(IsController).ToDictionary(endpoint => endpoint.Name);
        InterBrokerListenerName = InterBrokerName(settings, values, protocols);
        Protocols = protocols;
        ControllerProtocol = protocols.GetValueOrDefault(settings.ControllerNames[0]);
        if (discovered is not null)
        {
            ListenerEndpoint controller = Listeners.First(listener => listener.Name == InterBrokerListenerName) with { Name = DiscoveredQuorum.ListenerName, Port = discovered.Port };
            ControllerListeners = [controller];
            AdvertisedControllers = new Dictionary<string, ListenerEndpoint> { [controller.Name] = controller with { Host = discovered.Address.Host, Port = discovered.Address.Port } };
            ControllerProtocol = controller.Protocol;
        }

        bool IsController(ListenerEndpoint endpoint) => settings.ControllerNames.Contains(endpoint.Name);
    }

    /// <summary>The listeners for clients and brokers.</summary>
    public IReadOnlyList<ListenerEndpoint> Listeners { get; }

    /// <summary>
    /// The listeners of the controller role, for controllers and brokers. A quorum of one needs none.
    /// </summary>
    public IReadOnlyList<ListenerEndpoint> ControllerListeners { get; }

    /// <summary>
    /// The addresses in <c>advertised.listeners</c>, by listener name. A listener without an entry advertises the address and
    /// port that the client connected to. An entry with a null host advertises that address with the entry's port.
    /// </summary>
    public IReadOnlyDictionary<string, ListenerEndpoint> Advertised { get; }

    /// <summary>The advertised addresses of the controller listeners.</summary>
    public IReadOnlyDictionary<string, ListenerEndpoint> AdvertisedControllers { get; }

    /// <summary>The listener that other brokers use.</summary>
    public string InterBrokerListenerName { get; }

    /// <summary>listener.security.protocol.map: the protocol of each listener, by name in upper case.</summary>
    internal IReadOnlyDictionary<string, SecurityProtocol> Protocols { get; }

    /// <summary>The security protocol of connections to controllers.</summary>
    public SecurityProtocol ControllerProtocol { get; }

    private static string InterBrokerName(ListenerSettings settings, ConfigValues values, Dictionary<string, SecurityProtocol> protocols)
    {
        if (settings.InterBrokerName is not { } name)
        {
            return settings.InterBrokerProtocol;
        }

        if (values.IsSet("security.inter.broker.protocol"))
        {
            throw new ConfigException("Only one of inter.broker.listener.name and security.inter.broker.protocol can be set");
        }

        return protocols.ContainsKey(name)
            ? name
            : throw new ConfigException("inter.broker.listener.name", name, "listener.security.protocol.map does not contain it");
    }
}
