using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Listeners;

namespace Compat.Brokers.Hosting;

/// <summary>This part prepares a restart in the same process.</summary>
public sealed partial class Broker
{
    /// <summary>The options for a broker that replaces this running one. Automatically selected ports are kept, so that clients can reconnect.</summary>
    public BrokerOptions OptionsForRestart()
    {
        BrokerConfig config = Config;
        if (config.Listeners.Listeners.Any(IsFree))
        {
            config = config.With("listeners", string.Join(',', Listeners.Concat(ControllerListeners)));
        }

        if (config.Metrics.Port == 0)
        {
            config = config.With("metrics.port", $"{MetricsPort}");
        }

        if (RegistryUrls.Count > 0 && config.Registry.Listeners.Any(IsFree))
        {
            config = config.With(RegistryConfig.ListenersSetting, _registry!.BoundListeners);
        }

        return _options with { Config = config, Gate = null };

        static bool IsFree(ListenerEndpoint endpoint) => endpoint.Port == 0;
    }
}
