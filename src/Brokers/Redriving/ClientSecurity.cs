using Compat.Brokers.Configuration;
using Compat.Log.Configuration;
using Compat.Platform;
using Compat.Security;
using Compat.Security.Configuration;
using Compat.Security.Jaas;
using Compat.Security.OAuth;
using Compat.Security.Sasl;
using Compat.Security.Tls;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Brokers.Redriving;

/// <summary>Connects as Kafka's client settings say: <c>security.protocol</c>, <c>ssl.*</c>, <c>sasl.mechanism</c> and <c>sasl.jaas.config</c>.</summary>
internal static class ClientSecurity
{
    private const string Name = "client";

    /// <summary>Protects the connections of a dialer, if the settings ask for it.</summary>
    /// <exception cref="ConfigException">They cannot be used.</exception>
    public static IChannelDialer Secure(IChannelDialer dialer, IReadOnlyDictionary<string, string> settings, string clientId, TimeProvider time)
    {
        string chosen = settings.GetValueOrDefault("security.protocol", "PLAINTEXT");
        if (!SecurityProtocols.TryParse(chosen, out SecurityProtocol protocol))
        {
            throw new ConfigException("security.protocol", chosen, "there is no such protocol");
        }

        try
        {
            TlsSettings? tls = protocol is SecurityProtocol.Ssl or SecurityProtocol.SaslSsl
                ? new TlsSettings(Name, TlsConfig.From(SecurityValues.OfClient(settings)), isServed: false, new SettingFiles(), time, NullLogger.Instance)
                : null;
            SaslClient? login = protocol is SecurityProtocol.SaslPlaintext or SecurityProtocol.SaslSsl ? new SaslClient(LoginOf(settings, time), clientId) : null;
            return protocol == SecurityProtocol.Plaintext ? dialer : new SecuredDialer(dialer, tls, login is null ? null : login.LogInAsync);
        }
        catch (Exception e) when (e is StoreException or FormatException)
        {
            throw new RedriveException($"{chosen}: {e.Message}");
        }
    }

    private static OwnLogin LoginOf(IReadOnlyDictionary<string, string> settings, TimeProvider time)
    {
        string mechanism = settings.GetValueOrDefault("sasl.mechanism", "PLAIN");
        JaasEntry? module = settings.TryGetValue("sasl.jaas.config", out string? text) ? JaasText.ReadEntries(text).FirstOrDefault() : null;
        if (mechanism == OAuthConfig.Mechanism)
        {
            OAuthConfig config = OAuthConfig.From(SecurityValues.OfClient(settings), isServed: false);
            return new OwnLogin(new OAuthParts(Name, new SettingFiles(), time, NullLogger.Instance).TokensOf(config, module));
        }

        return !SaslConfig.Mechanisms.Contains(mechanism) ? throw new ConfigException("sasl.mechanism", mechanism, $"only {string.Join(", ", SaslConfig.Mechanisms)} are known")
            : module?.Own is not var (user, password) ? throw new FormatException("sasl.jaas.config needs a login module with username and password")
            : new OwnLogin(mechanism, user, password);
    }
}
