using Compat.Text.Settings;

namespace Compat.Brokers.Configuration.Listeners;

/// <summary>The constraints between listener settings.</summary>
internal static class ListenerRules
{
    /// <summary>Checks all constraints.</summary>
    /// <exception cref="ConfigException">A constraint is violated.</exception>
    public static void Check(ListenerConfig config, ListenerSettings settings, ConfigValues values, NodeConfig node)
    {
        CheckControllers(config, settings, values, node);
        if (node.IsBroker)
        {
            CheckAdvertised(config);
        }
    }

    private static void CheckControllers(ListenerConfig config, ListenerSettings settings, ConfigValues values, NodeConfig node)
    {
        if (!node.IsController)
        {
            if (config.ControllerListeners.Count > 0)
            {
                throw new ConfigException("listeners", string.Join(',', config.ControllerListeners), "with process.roles=broker there must be no listener of controller.listener.names");
            }

            return;
        }

        string[] controllerNames = settings.ControllerNames;

        // A configuration for Apache Kafka names its controller listeners. They must then exist.
        if (values.IsSet("controller.listener.names") && config.ControllerListeners.Count != controllerNames.Length)
        {
            string missing = controllerNames.First(name => config.ControllerListeners.All(endpoint => endpoint.Name != name));
            throw new ConfigException("controller.listener.names", string.Join(',', controllerNames), $"listener {missing} is not one of listeners");
        }

        bool hasOthers = settings.Voters.Length > 1 || settings.BootstrapServers.Length > 0;
        if (config.ControllerListeners.Count == 0 && hasOthers)
        {
            throw new ConfigException("listeners", string.Join(',', config.Listeners), $"one of them has to be {controllerNames[0]}, by which the other controllers reach this node");
        }

        if (!node.IsBroker && config.Listeners.Count > 0)
        {
            throw new ConfigException("listeners", string.Join(',', config.Listeners), "with process.roles=controller there must be no listener outside of controller.listener.names");
        }

        if (node.IsBroker && config.Listeners.Count == 0)
        {
            throw new ConfigException("listeners", string.Join(',', config.ControllerListeners), "at least one listener must not be in controller.listener.names");
        }
    }

    /// <summary>Checks that no wildcard address is advertised.</summary>
    /// <param name="config">The listeners.</param>
    /// <param name="hasOthers">Whether there are other nodes.</param>
    /// <exception cref="ConfigException">A wildcard address would be advertised.</exception>
    public static void CheckHosts(ListenerConfig config, bool hasOthers)
    {
        IEnumerable<ListenerEndpoint> advertised = config.Advertised.Values.Concat(config.AdvertisedControllers.Values);
        if (advertised.FirstOrDefault(IsWildcard) is { } endpoint)
        {
            throw new ConfigException("advertised.listeners", endpoint.ToString(), "clients need an address they can connect to, not a wildcard address");
        }

        // A standalone broker advertises the address that each client connected to. A broker in a cluster needs a fixed one.
        if (hasOthers && config.Advertised.Count == 0 && config.Listeners.FirstOrDefault(IsWildcard) is { } bound)
        {
            throw new ConfigException("listeners", bound.ToString(),
                "the other nodes and their clients cannot connect to a wildcard address: set advertised.listeners, or omit the host to advertise this machine's name");
        }
    }

    private static bool IsWildcard(ListenerEndpoint endpoint) => endpoint is { Host: not null, IsEveryAddress: true };

    private static void CheckAdvertised(ListenerConfig config)
    {
        string[] names = [.. config.Listeners.Select(endpoint => endpoint.Name)];
        if (config.Advertised.Values.FirstOrDefault(endpoint => !names.Contains(endpoint.Name)) is { } unknown)
        {
            throw new ConfigException("advertised.listeners", unknown.ToString(), $"listener {unknown.Name} is not one of listeners, which are {string.Join(", ", names)}");
        }

        string[] reachable = config.Advertised.Count > 0 ? [.. config.Advertised.Keys] : names;
        if (!reachable.Contains(config.InterBrokerListenerName))
        {
            throw new ConfigException("inter.broker.listener.name", config.InterBrokerListenerName, $"it must be one of the advertised listeners, which are {string.Join(", ", reachable)}");
        }
    }
}
