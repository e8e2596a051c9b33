using Compat.Platform;
using Compat.Platform.Settings;

namespace Compat.Brokers.Configuration.Listeners;

/// <summary>Where clients connect and what they are told about it.</summary>
public sealed record ListenerConfig
{
    /// <summary>The listeners for clients and brokers.</summary>
    public required IReadOnlyList<ListenerEndpoint> Listeners { get; init; }

    /// <summary>
    /// The listeners of the controller role, for controllers and brokers. A quorum of one needs none.
    /// </summary>
    public required IReadOnlyList<ListenerEndpoint> ControllerListeners { get; init; }

    /// <summary>
    /// The addresses that <c>advertised.listeners</c> gives, by listener name. A client of a listener that is not in here is told the address and
    /// port it dialled; where the host is null, the address it dialled and the port given here.
    /// </summary>
    public required IReadOnlyDictionary<string, ListenerEndpoint> Advertised { get; init; }

    /// <summary>The same for the listeners of the controller role, which controllers and brokers connect to.</summary>
    public required IReadOnlyDictionary<string, ListenerEndpoint> AdvertisedControllers { get; init; }

    /// <summary>The listener that other brokers use.</summary>
    public required string InterBrokerListenerName { get; init; }

    /// <summary>listener.security.protocol.map: how connections to each listener are protected, by its name in upper case.</summary>
    internal IReadOnlyDictionary<string, SecurityProtocol> Protocols { get; init; } = new Dictionary<string, SecurityProtocol>();

    /// <summary>How connections to controllers are protected.</summary>
    public required SecurityProtocol ControllerProtocol { get; init; }

    /// <summary>Reads and checks everything about listeners.</summary>
    /// <exception cref="ConfigException">A setting contradicts itself or another.</exception>
    internal static ListenerConfig From(ListenerSettings settings, ConfigValues values, NodeConfig node)
    {
        string[] controllerNames = settings.ControllerNames;
        Dictionary<string, SecurityProtocol> protocols = ProtocolMap.From(settings, values);
        IReadOnlyList<ListenerEndpoint> all = new ListenerParser("listeners", protocols).Parse(settings.Listeners, distinctPorts: true);
        IReadOnlyList<ListenerEndpoint> advertised = new ListenerParser("advertised.listeners", protocols).Parse(settings.Advertised, distinctPorts: false);
        ListenerConfig config = new()
        {
            Listeners = [.. all.Where(endpoint => !controllerNames.Contains(endpoint.Name))],
            ControllerListeners = [.. all.Where(endpoint => controllerNames.Contains(endpoint.Name))],
            Advertised = advertised.Where(endpoint => !controllerNames.Contains(endpoint.Name)).ToDictionary(endpoint => endpoint.Name),
            AdvertisedControllers = advertised.Where(endpoint => controllerNames.Contains(endpoint.Name)).ToDictionary(endpoint => endpoint.Name),
            InterBrokerListenerName = InterBrokerName(settings, values, protocols),
            Protocols = protocols,
            ControllerProtocol = protocols.GetValueOrDefault(controllerNames[0]),
        };
        ListenerRules.Check(config, settings, values, node);
        return config;
    }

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
