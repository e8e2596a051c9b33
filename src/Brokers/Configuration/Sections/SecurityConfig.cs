using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Configuration.Sources;
using Compat.Platform.Network;
using Compat.Security.Configuration;
using Compat.Security.Kerberos;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration;

/// <summary>The security settings of the listeners. A configuration with only PLAINTEXT listeners has none.</summary>
internal sealed class SecurityConfig(SettingReader read)
{
    private const string BrokerMechanismSetting = "sasl.mechanism.inter.broker.protocol";
    private const string ControllerMechanismSetting = "sasl.mechanism.controller.protocol";

    private readonly string _brokerMechanism = read.PerBroker.Text(BrokerMechanismSetting, "GSSAPI", null,
        "SASL mechanism between brokers.");

    private readonly string _controllerMechanism = read.Text(ControllerMechanismSetting, "GSSAPI", null,
        "SASL mechanism that a node uses to authenticate to a controller.");

    public string? JaasFile { get; } = JavaOptions.PathOf(read.Path.Text("java.security.auth.login.config", null, null,
        "JAAS file with login modules for SASL mechanisms that have no sasl.jaas.config; empty means no file. KAFKA_OPTS=-Djava.security.auth.login.config=FILE also sets it."));

    public IReadOnlyDictionary<string, string> SystemProperties { get; } = JavaOptions.PropertiesIn(read.Password(JavaOptions.SystemPropertiesSetting,
        "Values for ${name} in the JAAS file, as space-separated -Dname=value entries. KAFKA_OPTS also sets it.") ?? "");

    /// <summary>The listeners that are not PLAINTEXT, by name: this node's own, and those of other nodes that it connects to.</summary>
    public Dictionary<string, ListenerSecurityConfig> ByListener { get; } = [];

    /// <summary>Reads and checks the settings; null if all listeners are PLAINTEXT.</summary>
    /// <exception cref="ConfigException">A setting is not supported, or contradicts another.</exception>
    public static SecurityConfig? From(ConfigValues values, ListenerConfig listeners, QuorumConfig quorum, Func<string, bool> isFromEnvironment)
    {
        string[] own = [.. listeners.Listeners.Concat(listeners.ControllerListeners).Select(listener => listener.Name)];

        // Even the only controller connects to the brokers, to ask for their logs.
        string[] names = quorum.HasOthers ? [.. own, listeners.InterBrokerListenerName, quorum.ListenerName] : [.. own, listeners.InterBrokerListenerName];
        SecurityConfig? config = null;
        foreach (string name in names.Distinct())
        {
            if (listeners.Protocols.GetValueOrDefault(name) is var protocol and not SecurityProtocol.Plaintext)
            {
                // Brokers can join any node that has a controller listener, even if its settings name no other node.
                bool isOfNodes = (quorum.HasOthers || listeners.ControllerListeners.Count > 0) && (name == listeners.InterBrokerListenerName || name == quorum.ListenerName);
                config ??= new SecurityConfig(values.Read);
                TlsConfig? tls = protocol is SecurityProtocol.Ssl or SecurityProtocol.SaslSsl ? TlsOf(values, name, protocol) : null;
                SaslConfig? sasl = protocol is SecurityProtocol.SaslPlaintext or SecurityProtocol.SaslSsl
                    ? SaslConfig.From(values, name, own.Contains(name), enabled => isOfNodes ? config.MechanismOfNodes(name, own.Contains(name), enabled, quorum) : null, isFromEnvironment)
                    : null;
                config.ByListener[name] = new ListenerSecurityConfig(name, protocol, isOfNodes, isOfNodes && quorum.HasOthers, tls, sasl);
            }
        }

        return config;
    }

    private static TlsConfig TlsOf(ConfigValues values, string listener, SecurityProtocol protocol)
    {
        // SASL already identifies the client, so only the listener's own setting requests a certificate too (KIP-684).
        var tls = new TlsConfig(values.ForListener(listener));
        return protocol == SecurityProtocol.Ssl || values.IsSetForListener(listener, "ssl.client.auth") ? tls : tls with { ClientCertificates = ClientCertificates.None };
    }

    /// <summary>The mechanism for logins to other nodes; null if the settings name no other node and the listener does not offer the mechanism.</summary>
    private string? MechanismOfNodes(string listener, bool isServed, IReadOnlyList<string> enabled, QuorumConfig quorum)
    {
        (string setting, string mechanism) = listener == quorum.ListenerName ? (ControllerMechanismSetting, _controllerMechanism) : (BrokerMechanismSetting, _brokerMechanism);
        if (!quorum.HasOthers)
        {
            return (isServed ? enabled : SaslConfig.Mechanisms).Contains(mechanism) ? mechanism : null;
        }

        // GSSAPI is the default, so it is usually an oversight. It must therefore be enabled explicitly.
        return (mechanism == KerberosIdentity.Mechanism ? enabled : SaslConfig.Mechanisms).Contains(mechanism)
            ? mechanism
            : throw new ConfigException(setting, mechanism, $"nodes authenticate to each other with one of {string.Join(", ", SaslConfig.Mechanisms)}; GSSAPI must also be in sasl.enabled.mechanisms");
    }
}

/// <summary>The security settings of one listener.</summary>
/// <param name="ListenerName">The listener's name in upper case.</param>
/// <param name="Protocol">Its security protocol.</param>
/// <param name="IsBetweenNodes">Whether nodes connect to each other by it, now or after another node has joined.</param>
/// <param name="NeedsOwnLogin">Whether the settings name other nodes, so that this one cannot start without a login for them.</param>
/// <param name="Tls">Its TLS settings; null without encryption.</param>
/// <param name="Sasl">Its SASL settings; null without SASL.</param>
internal sealed record ListenerSecurityConfig(string ListenerName, SecurityProtocol Protocol, bool IsBetweenNodes, bool NeedsOwnLogin, TlsConfig? Tls, SaslConfig? Sasl);
