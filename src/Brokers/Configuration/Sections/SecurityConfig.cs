using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Configuration.Sources;
using Compat.Log.Configuration;
using Compat.Platform;
using Compat.Security.Configuration;

namespace Compat.Brokers.Configuration;

/// <summary>How listeners protect their connections. There is none of it in a configuration with nothing but PLAINTEXT.</summary>
internal sealed class SecurityConfig
{
    private SecurityConfig(IReadOnlyDictionary<string, ListenerSecurityConfig> byListener) => ByListener = byListener;

    /// <summary>
    /// The listeners that are not PLAINTEXT, by name: this node's own, and those of other nodes that it connects to.
    /// </summary>
    public IReadOnlyDictionary<string, ListenerSecurityConfig> ByListener { get; }

    /// <summary>java.security.auth.login.config: the file with the login modules of listeners that have none of their own.</summary>
    public string? JaasFile { get; private init; }

    /// <summary>java.system.properties: the values of <c>${name}</c> in that file.</summary>
    public required IReadOnlyDictionary<string, string> SystemProperties { get; init; }

    /// <summary>Reads and checks the settings; null if all listeners are PLAINTEXT.</summary>
    /// <exception cref="ConfigException">One asks for what does not exist here, or contradicts another.</exception>
    public static SecurityConfig? From(ConfigValues values, ListenerConfig listeners, QuorumConfig quorum, Func<string, bool> isFromEnvironment)
    {
        string[] own = [.. listeners.Listeners.Concat(listeners.ControllerListeners).Select(listener => listener.Name)];
        string[] names = quorum.HasOthers ? [.. own, listeners.InterBrokerListenerName, quorum.ListenerName] : own;
        Dictionary<string, ListenerSecurityConfig>? found = null;
        foreach (string name in names.Distinct())
        {
            if (listeners.Protocols.GetValueOrDefault(name) is var protocol and not SecurityProtocol.Plaintext)
            {
                // Brokers can join any node that has a controller listener, also one whose settings name nobody else.
                bool isOfNodes = (quorum.HasOthers || listeners.ControllerListeners.Count > 0) && (name == listeners.InterBrokerListenerName || name == quorum.ListenerName);
                found ??= new(StringComparer.Ordinal);
                found[name] = new ListenerSecurityConfig
                {
                    ListenerName = name,
                    Protocol = protocol,
                    IsBetweenNodes = isOfNodes,
                    NeedsOwnLogin = isOfNodes && quorum.HasOthers,
                    Tls = protocol is SecurityProtocol.Ssl or SecurityProtocol.SaslSsl ? TlsOf(values, name, protocol) : null,
                    Sasl = protocol is SecurityProtocol.SaslPlaintext or SecurityProtocol.SaslSsl
                        ? SaslConfig.From(values, name, own.Contains(name), isOfNodes ? MechanismOfNodes(values, name, quorum) : null, isFromEnvironment)
                        : null,
                };
            }
        }

        return found is null ? null : new SecurityConfig(found)
        {
            JaasFile = PathOf(values.Optional<string>("java.security.auth.login.config")),
            SystemProperties = JavaOptions.PropertiesIn(values.Optional<string>(JavaOptions.SystemPropertiesSetting) ?? ""),
        };
    }

    /// <summary>A setting reader for src/Security that rejects values with the broker's exception.</summary>
    public static SecurityValues SettingsOf(Func<string, object?> find) => new(find, (name, value, problem) => new ConfigException(name, value, problem));

    // With SASL the client has a name already, so only the listener's own setting asks for a certificate too (KIP-684).
    private static TlsConfig TlsOf(ConfigValues values, string listener, SecurityProtocol protocol) => TlsConfig.From(
        SettingsOf(name => values.ForListener<object>(listener, name)), protocol == SecurityProtocol.Ssl || values.IsSetForListener(listener, "ssl.client.auth"));

    /// <summary>Java also takes a file: URL, and a second equals sign that makes the file the only one.</summary>
    private static string? PathOf(string? location) => location?.TrimStart('=') is not { Length: > 0 } path ? null
        : path.StartsWith("file:", StringComparison.Ordinal) ? Uri.TryCreate(path, UriKind.Absolute, out Uri? url) ? url.LocalPath : path["file:".Length..]
        : path;

    /// <summary>The mechanism by which this node logs in at others; null if it knows of none, and the listener does not offer the mechanism.</summary>
    private static string? MechanismOfNodes(ConfigValues values, string listener, QuorumConfig quorum)
    {
        string setting = listener == quorum.ListenerName ? "sasl.mechanism.controller.protocol" : "sasl.mechanism.inter.broker.protocol";
        string mechanism = values.Required<string>(setting);
        if (!quorum.HasOthers)
        {
            return values.ForListener<string[]>(listener, "sasl.enabled.mechanisms")!.Contains(mechanism) ? mechanism : null;
        }

        return SaslConfig.Mechanisms.Contains(mechanism)
            ? mechanism
            : throw new ConfigException(setting, mechanism, $"nodes log in at each other by {string.Join(", ", SaslConfig.Mechanisms)}");
    }
}

/// <summary>How one listener protects its connections.</summary>
internal sealed class ListenerSecurityConfig
{
    /// <summary>The listener's name in upper case.</summary>
    public required string ListenerName { get; init; }

    /// <summary>What it speaks.</summary>
    public required SecurityProtocol Protocol { get; init; }

    /// <summary>Whether nodes connect to each other by it, now or after another one has joined.</summary>
    public required bool IsBetweenNodes { get; init; }

    /// <summary>Whether the settings name other nodes, so that this one cannot start without a login for them.</summary>
    public required bool NeedsOwnLogin { get; init; }

    /// <summary>How it encrypts; null if it does not.</summary>
    public required TlsConfig? Tls { get; init; }

    /// <summary>How clients log in; null if they need not.</summary>
    public required SaslConfig? Sasl { get; init; }
}
