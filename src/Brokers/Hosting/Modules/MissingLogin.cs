using Compat.Client.Peers;
using Compat.Platform.Network;

namespace Compat.Brokers.Hosting.Modules;

/// <summary>Kafka's controllers never connect to brokers. So the settings of a separate controller often say nothing of the brokers' listener.</summary>
internal static class MissingLogin
{
    /// <summary>The settings that this node needs to connect to a broker; null if it has them, or needs none.</summary>
    public static string? Describe(BrokerEndpoint? endpoint, SecurityModule? security)
    {
        if (endpoint is null || security?.Find(endpoint.ListenerName) is not null)
        {
            return null;
        }

        const string Sasl = "sasl.mechanism.inter.broker.protocol and listener.name.LISTENER.MECHANISM.sasl.jaas.config";
        const string Tls = "the ssl.* settings of that listener";
        var protocol = (SecurityProtocol)endpoint.SecurityProtocol;
        string? settings = protocol switch
        {
            SecurityProtocol.Ssl => Tls,
            SecurityProtocol.SaslPlaintext => Sasl,
            SecurityProtocol.SaslSsl => $"{Tls}, {Sasl}",
            _ => null,
        };
        return settings is null
            ? null
            : $"it has no login for the listener {endpoint.ListenerName} ({SecurityProtocols.NameOf(protocol)}). "
                + $"Restart the controller with the brokers' values of inter.broker.listener.name, listener.security.protocol.map, {settings}";
    }
}
