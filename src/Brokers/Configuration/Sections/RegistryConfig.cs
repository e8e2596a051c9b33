using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Configuration.Sources;
using Compat.Platform.Network;
using Compat.Security.Configuration;
using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Brokers.Configuration;

/// <summary>The settings of the schema registry.</summary>
public sealed class RegistryConfig(SettingReader read)
{
    public const string ListenersSetting = BrokerDefaults.RegistrySetting;

    private const string SecuritySetting = "schema.registry.security.listener";

    private readonly string[] _urls = read.List(ListenersSetting, "", null,
        "URLs on which the schema registry listens, such as http://0.0.0.0:8081 or https://localhost:8082. An empty list disables it. Port 0 selects a free port.");

    private readonly string? _securityListener = read.Text(SecuritySetting, null, NotEmpty(),
        "Client listener whose users and certificates the schema registry uses. If not set, a listener that requires authentication is preferred.");

    public string DefaultCompatibility { get; } = read.Text("schema.registry.compatibility.level", "BACKWARD",
        OneOfIgnoringCase("NONE", "BACKWARD", "BACKWARD_TRANSITIVE", "FORWARD", "FORWARD_TRANSITIVE", "FULL", "FULL_TRANSITIVE"),
        "Compatibility level of subjects for which the schema registry stores none.").ToUpperInvariant();

    public bool ValidatesNewSchemas { get; } = read.Bool("schema.registry.validate.new.schemas", true,
        "Whether the schema registry refuses new Avro schemas with invalid defaults or namespaces. False accepts them, as Confluent 7 does.");

    /// <summary>The registry's listeners. The name of each is its scheme, http or https.</summary>
    public IReadOnlyList<ListenerEndpoint> Listeners { get; private set; } = [];

    /// <summary>Whether the listener is only a default, so that the broker also starts without it.</summary>
    public bool IsOptional { get; private set; }

    /// <summary>The security of the client listener that the registry follows; null if that is PLAINTEXT.</summary>
    internal ListenerSecurityConfig? Security { get; private set; }

    /// <summary>Reads and checks the settings.</summary>
    /// <exception cref="ConfigException">A URL is malformed, or would let clients avoid authentication.</exception>
    internal static RegistryConfig From(ConfigValues values, NodeConfig node, ListenerConfig listeners, SecurityConfig? security)
    {
        var config = new RegistryConfig(values.Read) { IsOptional = !values.IsSet(ListenersSetting) };

        // Controllers often share their settings with the brokers.
        if (!node.IsBroker)
        {
            return config;
        }

        config.Listeners = Array.ConvertAll(config._urls, Parse);
        config.Security = config.ChooseSecurity(listeners, security);
        if (config.Security is { Sasl: null, Tls.ClientCertificates: ClientCertificates.Required } secured
            && config.Listeners.FirstOrDefault(listener => listener.Protocol == SecurityProtocol.Plaintext) is { } open)
        {
            throw new ConfigException(ListenersSetting, open.ToString(),
                $"listener {secured.ListenerName} requires client certificates, which need https; to serve without authentication, name a PLAINTEXT listener in {SecuritySetting}");
        }

        return config;
    }

    private static ListenerEndpoint Parse(string url) => ParseUrl(url) ?? throw new ConfigException(ListenersSetting, url, "write http://HOST:PORT or https://HOST:PORT");

    /// <summary>Reads http://HOST:PORT or https://HOST:PORT; null if it is neither.</summary>
    public static ListenerEndpoint? ParseUrl(string url)
    {
        int start = url.IndexOf("://", StringComparison.Ordinal);
        string scheme = start < 0 ? "" : url[..start].ToLowerInvariant();
        string address = start < 0 ? "" : url[(start + 3)..].TrimEnd('/');

        // Without a host it listens on every address, as in listeners.
        bool hasHost = !address.StartsWith(':');
        return scheme is "http" or "https" && HostAndPort.Parse(hasHost ? address : $"any{address}") is var (host, port)
            ? new ListenerEndpoint(scheme, scheme == "http" ? SecurityProtocol.Plaintext : SecurityProtocol.Ssl, hasHost ? host : null, port)
            : null;
    }

    private ListenerSecurityConfig? ChooseSecurity(ListenerConfig listeners, SecurityConfig? security)
    {
        if (_securityListener?.ToUpperInvariant() is { } name)
        {
            return listeners.Listeners.Any(listener => listener.Name == name)
                ? security?.ByListener.GetValueOrDefault(name)
                : throw new ConfigException(SecuritySetting, _securityListener, "listeners has no client listener of that name");
        }

        ListenerSecurityConfig? best = null;
        foreach (ListenerEndpoint listener in listeners.Listeners)
        {
            if (security?.ByListener.GetValueOrDefault(listener.Name) is { } candidate && (best is null || Rank(candidate) > Rank(best)))
            {
                best = candidate;
            }
        }

        return best;

        // The inter-broker listener usually knows only the brokers.
        int Rank(ListenerSecurityConfig listener) =>
            (listener.Sasl is not null || listener.Tls?.ClientCertificates == ClientCertificates.Required ? 2 : 0) + (listener.ListenerName == listeners.InterBrokerListenerName ? 0 : 1);
    }
}
