using System.Net.Sockets;
using Compat.Platform.Files;
using Compat.Platform.Network;
using Compat.Security;
using Compat.Security.Configuration;
using Compat.Security.Iam;
using Compat.Security.Jaas;
using Compat.Security.OAuth;
using Compat.Security.Sasl;
using Compat.Security.Tls;
using Compat.Text.Settings;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Client.Cluster;

/// <summary>The TLS and SASL of Kafka's client settings: <c>security.protocol</c>, <c>ssl.*</c> and <c>sasl.*</c>.</summary>
/// <param name="Plain">Opens connections without either.</param>
/// <param name="Tls">Null for no encryption.</param>
/// <param name="Login">Null for no SASL.</param>
internal sealed record ClientSecurity(IChannelDialer Plain, TlsSettings? Tls, OwnLogin? Login)
{
    private const string Name = "client";
    private const string JaasSection = "KafkaClient";

    /// <exception cref="FormatException">The settings cannot be used.</exception>
    public static ClientSecurity From(ClientSettings settings, IChannelDialer dialer, TimeProvider time)
    {
        var protocol = (SecurityProtocol)(settings.Choice("security.protocol", "PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL") ?? 0);
        var files = new SettingFiles();
        SettingReader values = SettingReader.Of(settings.Values);
        try
        {
            return new ClientSecurity(
                new CauseNamingDialer(dialer),
                protocol is SecurityProtocol.Ssl or SecurityProtocol.SaslSsl ? new TlsSettings(Name, new TlsConfig(values), isServed: false, files, time, NullLogger.Instance) : null,
                protocol is SecurityProtocol.SaslPlaintext or SecurityProtocol.SaslSsl ? ReadLogin() : null);
        }
        catch (Exception e) when (e is StoreException or FormatException or IOException or UnauthorizedAccessException)
        {
            throw new FormatException($"{SecurityProtocols.NameOf(protocol)}: {e.Message}", e);
        }

        OwnLogin ReadLogin()
        {
            // Java's default is GSSAPI, which is not supported.
            string[] mechanisms = [.. OwnLogin.Mechanisms, IamMechanism.MskName];
            string mechanism = mechanisms[settings.Choice("sasl.mechanism", mechanisms) ?? 0];
            JaasEntry? module = ModuleOf(settings, files);
            if (IamSettings.AreIn(settings))
            {
                return new OwnLogin(mechanism, new IamSigner(module, settings.Variable, time));
            }

            if (mechanism == OAuthConfig.Mechanism)
            {
                return new OwnLogin(new OAuthParts(Name, files, time, NullLogger.Instance).TokensOf(OAuthConfig.From(values, isServed: false), module));
            }

            return module?.Own is var (user, password)
                ? new OwnLogin(mechanism, user, password) { IsDelegationToken = "true".Equals(module.Options.GetValueOrDefault("tokenauth"), StringComparison.OrdinalIgnoreCase) }
                : throw new MissingLoginException($"sasl.jaas.config, or the {JaasSection} section of a JAAS file, needs a login module with username and password");
        }
    }

    /// <summary>Opens connections with everything that the settings ask for.</summary>
    public SecuredDialer Dialer(string clientId) => new(Plain, Tls, Login is null ? null : new SaslClient(Login, clientId).LogInAsync);

    private static JaasEntry? ModuleOf(ClientSettings settings, SettingFiles files) =>
        settings.Text("sasl.jaas.config") is { } text ? JaasText.ReadEntries(text).FirstOrDefault()
            : settings.Text("java.security.auth.login.config") is { } path ? JaasText.ReadFile(files.ReadText(path)).GetValueOrDefault(JaasSection)?.FirstOrDefault()
            : null;

    /// <summary>Replaces the operating system's texts for the two most common failures.</summary>
    private sealed class CauseNamingDialer(IChannelDialer dialer) : IChannelDialer
    {
        public async ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation) => await dialer.DialAsync(host, port, cancellation) switch
        {
            { Error: SocketError.ConnectionRefused } => new DialResult(null, $"nothing listens on {host}:{port}"),
            { Error: SocketError.HostNotFound or SocketError.TryAgain or SocketError.NoData } => new DialResult(null, "the name does not resolve"),
            var result => result,
        };
    }
}
