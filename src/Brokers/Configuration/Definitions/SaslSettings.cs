using Compat.Log.Configuration;
using Compat.Security.Configuration;
using static Compat.Brokers.Configuration.Definitions.Definition;
using static Compat.Log.Configuration.ConfigRule;

namespace Compat.Brokers.Configuration.Definitions;

/// <summary>Authentication by SASL.</summary>
internal static class SaslSettings
{
    /// <summary>The heading of the group in the documentation.</summary>
    public const string Title = "SASL";

    /// <summary>The settings of the group.</summary>
    public static ConfigDefinition[] All() =>
    [
        Int("sasl.server.max.receive.size", "524288", null, "Maximum request size in bytes before authentication."),
        List("sasl.enabled.mechanisms", "GSSAPI", ListOf(true, false), "Enabled SASL mechanisms.").PerBroker(),
        Text("sasl.mechanism.inter.broker.protocol", "GSSAPI", null, "SASL mechanism between brokers.").PerBroker(),
        Password("sasl.jaas.config", "Login module and its options, in JAAS format.").PerBroker(),
        OneClass("sasl.server.callback.handler.class", null, OAuthConfig.ServerHandlers, "Class that validates credentials. By default, tokens must be signed if sasl.oauthbearer.jwks.endpoint.url is set, and need no signature otherwise."),
        Class("sasl.client.callback.handler.class", null, "Class that supplies credentials.").OnlyDefault(Reasons.JavaPlugin),
        Class("sasl.login.class", null, "Class that performs the login.").OnlyDefault(Reasons.JavaPlugin),
        OneClass("sasl.login.callback.handler.class", null, OAuthConfig.LoginHandlers, "Class that supplies login credentials. By default, this node requests tokens if sasl.oauthbearer.token.endpoint.url is set, and creates its own otherwise."),
        Number("sasl.login.refresh.window.factor", "0.8", null, "Fraction of a credential's lifetime after which it is renewed.").PerBroker(),
        Number("sasl.login.refresh.window.jitter", "0.05", null, "Random jitter applied to sasl.login.refresh.window.factor.").PerBroker(),
        Short("sasl.login.refresh.min.period.seconds", "60", null, "Minimum time in seconds between credential renewals.").PerBroker(),
        Short("sasl.login.refresh.buffer.seconds", "300", null, "Minimum time in seconds between a credential's renewal and its expiry.").PerBroker(),
        Int("sasl.login.connect.timeout.ms", null, null, "Timeout in milliseconds for connecting to the identity provider."),
        Int("sasl.login.read.timeout.ms", null, null, "Timeout in milliseconds for a response from the identity provider."),
        Long("sasl.login.retry.backoff.ms", "100", null, "Backoff in milliseconds before a failed login is retried."),
        Long("sasl.login.retry.backoff.max.ms", "10000", null, "Maximum backoff in milliseconds between login attempts."),
        List("sasl.kerberos.principal.to.local.rules", "DEFAULT", ListOf(true, false), "Rules that map a Kerberos principal to a user name.").PerBroker().WithoutEffect(Reasons.NoKerberos),
        Text("sasl.kerberos.service.name", null, null, "Kerberos service name of the broker.").PerBroker().WithoutEffect(Reasons.NoKerberos),
        Text("sasl.kerberos.kinit.cmd", "/usr/bin/kinit", null, "Path of the kinit command.").PerBroker().WithoutEffect(Reasons.NoKerberos),
        Number("sasl.kerberos.ticket.renew.window.factor", "0.8", null, "Fraction of a ticket's lifetime after which it is renewed.").PerBroker().WithoutEffect(Reasons.NoKerberos),
        Number("sasl.kerberos.ticket.renew.jitter", "0.05", null, "Random jitter applied to sasl.kerberos.ticket.renew.window.factor.").PerBroker().WithoutEffect(Reasons.NoKerberos),
        Long("sasl.kerberos.min.time.before.relogin", "60000", null, "Time in milliseconds between attempts to renew a ticket.").PerBroker().WithoutEffect(Reasons.NoKerberos),
        OneClass("sasl.oauthbearer.jwt.retriever.class", OAuthConfig.Retrievers[0], OAuthConfig.Retrievers, "Class that fetches tokens."),
        OneClass("sasl.oauthbearer.jwt.validator.class", OAuthConfig.Validators[0], OAuthConfig.Validators, "Class that validates tokens."),
        Text("sasl.oauthbearer.scope", null, null, "Scope to request for a token."),
        Text("sasl.oauthbearer.client.credentials.client.id", null, null, "Client id sent to the identity provider."),
        Password("sasl.oauthbearer.client.credentials.client.secret", "Client secret sent to the identity provider."),
        Text("sasl.oauthbearer.assertion.algorithm", "RS256", OneOfIgnoringCase("ES256", "RS256"), "Algorithm for signing assertions."),
        Text("sasl.oauthbearer.assertion.claim.aud", null, null, "Audience of an assertion."),
        Int("sasl.oauthbearer.assertion.claim.exp.seconds", "300", Between(0, 86400), "Lifetime of an assertion in seconds."),
        Text("sasl.oauthbearer.assertion.claim.iss", null, null, "Issuer of an assertion."),
        Bool("sasl.oauthbearer.assertion.claim.jti.include", "false", "Whether each assertion includes a unique id."),
        Int("sasl.oauthbearer.assertion.claim.nbf.seconds", "60", Between(0, 3600), "Time in seconds by which the start of an assertion's validity is backdated."),
        Text("sasl.oauthbearer.assertion.claim.sub", null, null, "Subject of an assertion."),
        Text("sasl.oauthbearer.assertion.file", null, null, "File with a pre-generated assertion."),
        Text("sasl.oauthbearer.assertion.private.key.file", null, null, "File with the private key for signing assertions."),
        Password("sasl.oauthbearer.assertion.private.key.passphrase", "Passphrase of the private key for signing assertions."),
        Text("sasl.oauthbearer.assertion.template.file", null, null, "File with a template for assertions."),
        Text("sasl.oauthbearer.scope.claim.name", "scope", null, "Claim that holds the scope."),
        Text("sasl.oauthbearer.sub.claim.name", "sub", null, "Claim that holds the subject."),
        Text("sasl.oauthbearer.token.endpoint.url", null, null, "URL of the identity provider's token endpoint."),
        Text("sasl.oauthbearer.jwks.endpoint.url", null, null, "URL of the identity provider's key set (JWKS)."),
        Long("sasl.oauthbearer.jwks.endpoint.refresh.ms", "3600000", null, "Interval in milliseconds between refreshes of the key set."),
        Long("sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", "100", null, "Backoff in milliseconds before a failed read of the key set is retried."),
        Long("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", "10000", null, "Maximum backoff in milliseconds between attempts to read the key set."),
        Int("sasl.oauthbearer.clock.skew.seconds", "30", null, "Allowed clock skew in seconds for token validation."),
        Bool("sasl.oauthbearer.allow.unverified.audience", "false", "Whether the broker may accept tokens without checking their audience."),
        List("sasl.oauthbearer.expected.audience", "", ListOf(true, false), "Accepted token audiences."),
        Bool("sasl.oauthbearer.allow.unverified.issuer", "false", "Whether the broker may accept tokens without checking their issuer."),
        Text("sasl.oauthbearer.expected.issuer", null, null, "Required token issuer."),
    ];

    /// <summary>A class of Kafka's own that is built in under its name.</summary>
    private static ConfigDefinition OneClass(string name, string? defaultText, IReadOnlyList<string> known, string documentation) => Class(name, defaultText, documentation) with
    {
        Rule = new ConfigRule(
            string.Join(", ", known.Select(known => known[(known.LastIndexOf('.') + 1)..])),
            value => string.IsNullOrEmpty(value as string) || known.Contains(value) ? null : $"it must be one of {string.Join(", ", known)}, which are built in; Java classes are not loaded"),
    };
}
