using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Configuration.Sources;
using Compat.Security.Configuration;
using Compat.Text.Settings;

namespace Compat.Images.Dialects;

/// <summary>An HTTP listener of Confluent Server. Of its routes only the cluster id is served.</summary>
public sealed class ClusterIdPort(ListenerEndpoint endpoint, TlsConfig tls)
{
    /// <summary>Its address.</summary>
    public ListenerEndpoint Endpoint => endpoint;

    /// <summary>Its key store for https.</summary>
    public TlsConfig Tls => tls;

    /// <summary>Takes the listeners and their key stores out of the settings.</summary>
    /// <exception cref="ConfigException">A URL is malformed.</exception>
    internal static List<ClusterIdPort> Take(Translation translation)
    {
        List<ClusterIdPort> ports = [];
        foreach (string prefix in (string[])["confluent.metadata.server.", "confluent.http.server."])
        {
            if (Take(translation, $"{prefix}listeners") is not { } listeners)
            {
                continue;
            }

            Dictionary<string, string> store = [];
            foreach (string name in (string[])["ssl.keystore.location", "ssl.keystore.password", "ssl.keystore.type", "ssl.key.password"])
            {
                if (Take(translation, prefix + name) is { } setting)
                {
                    store[name] = setting.Value;
                }
            }

            foreach (string url in ConfigText.SplitLoosely(listeners.Value))
            {
                ListenerEndpoint endpoint = RegistryConfig.ParseUrl(url) ?? throw new ConfigException($"{listeners.Name} ({listeners.Origin}): write http://HOST:PORT or https://HOST:PORT");
                if (!ports.Exists(port => port.Endpoint.Port == endpoint.Port))
                {
                    ports.Add(new ClusterIdPort(endpoint, new TlsConfig(SettingReader.Of(store))));
                    translation.Warnings.Add($"{endpoint} serves only /v1/metadata/id, without a login: Confluent's metadata service, role bindings and REST API are not included");
                }
            }
        }

        return ports;
    }

    private static ConfigAssignment? Take(Translation translation, string name)
    {
        ConfigAssignment? found = translation.Remove(name);
        translation.Take(SettingVariables.Prefix + name.ToUpperInvariant().Replace('.', '_'));
        return found;
    }
}
