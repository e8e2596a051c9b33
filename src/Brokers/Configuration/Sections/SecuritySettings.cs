using Compat.Brokers.Configuration.Sources;
using Compat.Log.Configuration;
using Compat.Security.Configuration;
using static Compat.Log.Configuration.ConfigRule;

namespace Compat.Brokers.Configuration;

/// <summary>The settings of TLS and SASL, which are read for each listener.</summary>
internal static class SecuritySettings
{
    public static void Declare(SettingReader read)
    {
        read.Int("connection.failed.authentication.delay.ms", 100, AtLeast(0), "Delay in milliseconds before the broker responds to a failed authentication.");
        read.Text("sasl.mechanism.controller.protocol", "GSSAPI", null, "SASL mechanism that a node uses to authenticate to a controller.");
        read.Path.Text("java.security.auth.login.config", null, null, "JAAS file with login modules for SASL mechanisms that have no sasl.jaas.config; empty means no file. KAFKA_OPTS=-Djava.security.auth.login.config=FILE also sets it.");
        read.Password(JavaOptions.SystemPropertiesSetting, "Values for ${name} in the JAAS file, as space-separated -Dname=value entries. KAFKA_OPTS also sets it.");
        read.Text(OAuthConfig.AllowedUrls, null, null, "Comma-separated URLs that OAUTHBEARER settings may use. It is a system property in Java, so KAFKA_OPTS=-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=URL also sets it.");
        read.Text(OAuthConfig.AllowedFiles, null, null, "Comma-separated files that the sasl.oauthbearer.assertion settings may use. KAFKA_OPTS can also set it as a system property.");
        read.Long("connections.max.reauth.ms", 0, null, "Time in milliseconds after which a client must reauthenticate; 0 disables reauthentication.");
        read.PerBroker.Text("ssl.client.auth", "none", OneOf("required", "requested", "none"), "Whether clients must present a certificate: required, requested or none.");
        read.Text("ssl.principal.mapping.rules", "DEFAULT", null, "Rules that map a certificate's distinguished name to a principal.");
        read.PerBroker.List("ssl.enabled.protocols", "TLSv1.2,TLSv1.3", ListOf(true, false), "Enabled TLS versions.");
        read.PerListener.Text("ssl.keystore.type", "JKS", null, "Format of the key store.");
        read.PerListener.Path.Text("ssl.keystore.location", null, null, "Path of the key store.");
        read.PerListener.Password("ssl.keystore.password", "Password of the key store.");
        read.PerListener.Password("ssl.key.password", "Password of the private key.");
        read.PerListener.Password("ssl.keystore.key", "Private key as PEM text.");
        read.PerListener.Password("ssl.keystore.certificate.chain", "Certificate chain as PEM text.");
        read.PerListener.Text("ssl.truststore.type", "JKS", null, "Format of the trust store.");
        read.PerListener.Path.Text("ssl.truststore.location", null, null, "Path of the trust store.");
        read.PerListener.Password("ssl.truststore.password", "Password of the trust store.");
        read.PerListener.Password("ssl.truststore.certificates", "Trusted certificates as PEM text.");
        read.PerBroker.Text("ssl.endpoint.identification.algorithm", "https", null, "Algorithm for verifying another broker's host name; empty disables verification.");
        read.PerBroker.List("ssl.cipher.suites", "", ListOf(true, false), "Enabled cipher suites. An empty list selects the defaults.");
        read.Int("sasl.server.max.receive.size", 524_288, null, "Maximum request size in bytes before authentication.");
        read.PerBroker.List("sasl.enabled.mechanisms", "GSSAPI", ListOf(true, false), "Enabled SASL mechanisms.");
        read.PerBroker.Text("sasl.mechanism.inter.broker.protocol", "GSSAPI", null, "SASL mechanism between brokers.");
        read.PerBroker.Password("sasl.jaas.config", "Login module and its options, in JAAS format.");
        read.Class("sasl.server.callback.handler.class", null, OneClass(OAuthConfig.ServerHandlers), "Class that validates credentials. By default, tokens must be signed if sasl.oauthbearer.jwks.endpoint.url is set, and need no signature otherwise.");
        read.Class("sasl.login.callback.handler.class", null, OneClass(OAuthConfig.LoginHandlers), "Class that supplies login credentials. By default, this node requests tokens if sasl.oauthbearer.token.endpoint.url is set, and creates its own otherwise.");
        read.PerBroker.Number("sasl.login.refresh.window.factor", 0.8, null, "Fraction of a credential's lifetime after which it is renewed.");
        read.PerBroker.Number("sasl.login.refresh.window.jitter", 0.05, null, "Random jitter applied to sasl.login.refresh.window.factor.");
        read.PerBroker.Short("sasl.login.refresh.min.period.seconds", 60, null, "Minimum time in seconds between credential renewals.");
        read.PerBroker.Short("sasl.login.refresh.buffer.seconds", 300, null, "Minimum time in seconds between a credential's renewal and its expiry.");
        read.IntIfSet("sasl.login.connect.timeout.ms", null, null, "Timeout in milliseconds for connecting to the identity provider.");
        read.IntIfSet("sasl.login.read.timeout.ms", null, null, "Timeout in milliseconds for a response from the identity provider.");
        read.Long("sasl.login.retry.backoff.ms", 100, null, "Backoff in milliseconds before a failed login is retried.");
        read.Long("sasl.login.retry.backoff.max.ms", 10_000, null, "Maximum backoff in milliseconds between login attempts.");
        read.Class("sasl.oauthbearer.jwt.retriever.class", OAuthConfig.Retrievers[0], OneClass(OAuthConfig.Retrievers), "Class that fetches tokens.");
        read.Class("sasl.oauthbearer.jwt.validator.class", OAuthConfig.Validators[0], OneClass(OAuthConfig.Validators), "Class that validates tokens.");
        read.Text("sasl.oauthbearer.scope", null, null, "Scope to request for a token.");
        read.Text("sasl.oauthbearer.client.credentials.client.id", null, null, "Client id sent to the identity provider.");
        read.Password("sasl.oauthbearer.client.credentials.client.secret", "Client secret sent to the identity provider.");
        read.Text("sasl.oauthbearer.assertion.algorithm", "RS256", OneOfIgnoringCase("ES256", "RS256"), "Algorithm for signing assertions.");
        read.Text("sasl.oauthbearer.assertion.claim.aud", null, null, "Audience of an assertion.");
        read.Int("sasl.oauthbearer.assertion.claim.exp.seconds", 300, Between(0, 86400), "Lifetime of an assertion in seconds.");
        read.Text("sasl.oauthbearer.assertion.claim.iss", null, null, "Issuer of an assertion.");
        read.Bool("sasl.oauthbearer.assertion.claim.jti.include", false, "Whether each assertion includes a unique id.");
        read.Int("sasl.oauthbearer.assertion.claim.nbf.seconds", 60, Between(0, 3600), "Time in seconds by which the start of an assertion's validity is backdated.");
        read.Text("sasl.oauthbearer.assertion.claim.sub", null, null, "Subject of an assertion.");
        read.Text("sasl.oauthbearer.assertion.file", null, null, "File with a pre-generated assertion.");
        read.Text("sasl.oauthbearer.assertion.private.key.file", null, null, "File with the private key for signing assertions.");
        read.Password("sasl.oauthbearer.assertion.private.key.passphrase", "Passphrase of the private key for signing assertions.");
        read.Text("sasl.oauthbearer.assertion.template.file", null, null, "File with a template for assertions.");
        read.Text("sasl.oauthbearer.scope.claim.name", "scope", null, "Claim that holds the scope.");
        read.Text("sasl.oauthbearer.sub.claim.name", "sub", null, "Claim that holds the subject.");
        read.Text("sasl.oauthbearer.token.endpoint.url", null, null, "URL of the identity provider's token endpoint.");
        read.Text("sasl.oauthbearer.jwks.endpoint.url", null, null, "URL of the identity provider's key set (JWKS).");
        read.Long("sasl.oauthbearer.jwks.endpoint.refresh.ms", 3_600_000, null, "Interval in milliseconds between refreshes of the key set.");
        read.Long("sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", 100, null, "Backoff in milliseconds before a failed read of the key set is retried.");
        read.Long("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", 10_000, null, "Maximum backoff in milliseconds between attempts to read the key set.");
        read.Int("sasl.oauthbearer.clock.skew.seconds", 30, null, "Allowed clock skew in seconds for token validation.");
        read.Bool("sasl.oauthbearer.allow.unverified.audience", false, "Whether the broker may accept tokens without checking their audience.");
        read.List("sasl.oauthbearer.expected.audience", "", ListOf(true, false), "Accepted token audiences.");
        read.Bool("sasl.oauthbearer.allow.unverified.issuer", false, "Whether the broker may accept tokens without checking their issuer.");
        read.Text("sasl.oauthbearer.expected.issuer", null, null, "Required token issuer.");
    }

    /// <summary>The rule for classes of Kafka that are built in.</summary>
    private static ConfigRule OneClass(IReadOnlyList<string> known) => new(
        string.Join(", ", known.Select(known => known[(known.LastIndexOf('.') + 1)..])),
        value => string.IsNullOrEmpty(value as string) || known.Contains(value) ? null : $"it must be one of {string.Join(", ", known)}, which are built in; Java classes are not loaded");
}
