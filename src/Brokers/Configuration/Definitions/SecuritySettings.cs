using Compat.Log.Configuration;
using static Compat.Brokers.Configuration.Definitions.Definition;
using static Compat.Log.Configuration.ConfigRule;

namespace Compat.Brokers.Configuration.Definitions;

/// <summary>Authorization, TLS and delegation tokens.</summary>
internal static class SecuritySettings
{
    private static ConfigRule Authorizer => new("empty or StandardAuthorizer", value => value is "" or AuthorizerConfig.StandardAuthorizer
        ? null : $"it must be empty or {AuthorizerConfig.StandardAuthorizer}, whose rules are built in; Java classes are not loaded");

    /// <summary>The heading of the group in the documentation.</summary>
    public const string Title = "Security";

    /// <summary>The settings of the group.</summary>
    public static ConfigDefinition[] All() =>
    [
        Text("authorizer.class.name", "", Authorizer, "Class that authorizes requests. If empty, all requests are allowed."),
        Password("super.users", "Users with all permissions, as semicolon-separated User:name entries."),
        Bool("allow.everyone.if.no.acl.found", "false", "Whether resources without an ACL are open to all users."),
        Class("principal.builder.class", "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder", "Class that determines the principal of a connection.").PerBroker().OnlyDefault(Reasons.JavaPlugin),
        Long("connections.max.reauth.ms", "0", null, "Time in milliseconds after which a client must reauthenticate; 0 disables reauthentication."),
        Text("security.providers", null, null, "Classes that create Java security providers.").WithoutEffect(Reasons.OwnTls),
        Text("ssl.client.auth", "none", OneOf("required", "requested", "none"), "Whether clients must present a certificate: required, requested or none.").PerBroker(),
        Text("ssl.principal.mapping.rules", "DEFAULT", null, "Rules that map a certificate's distinguished name to a principal."),
        Bool("ssl.allow.dn.changes", "false", "Whether a new certificate may have a different distinguished name.").WithoutEffect(Reasons.AnyNewNames),
        Bool("ssl.allow.san.changes", "false", "Whether a new certificate may have different subject alternative names.").WithoutEffect(Reasons.AnyNewNames),
        Text("ssl.protocol", "TLSv1.3", null, "TLS version used to create TLS contexts.").PerBroker().WithoutEffect(Reasons.EnabledVersions),
        Text("ssl.provider", null, null, "Java security provider for TLS.").PerBroker().WithoutEffect(Reasons.OwnTls),
        List("ssl.enabled.protocols", "TLSv1.2,TLSv1.3", ListOf(true, false), "Enabled TLS versions.").PerBroker(),
        Text("ssl.keystore.type", "JKS", null, "Format of the key store.").PerBroker(),
        Text("ssl.keystore.location", null, null, "Path of the key store.").PerBroker(),
        Password("ssl.keystore.password", "Password of the key store.").PerBroker(),
        Password("ssl.key.password", "Password of the private key.").PerBroker(),
        Password("ssl.keystore.key", "Private key as PEM text.").PerBroker(),
        Password("ssl.keystore.certificate.chain", "Certificate chain as PEM text.").PerBroker(),
        Text("ssl.truststore.type", "JKS", null, "Format of the trust store.").PerBroker(),
        Text("ssl.truststore.location", null, null, "Path of the trust store.").PerBroker(),
        Password("ssl.truststore.password", "Password of the trust store.").PerBroker(),
        Password("ssl.truststore.certificates", "Trusted certificates as PEM text.").PerBroker(),
        Text("ssl.keymanager.algorithm", "SunX509", null, "Algorithm of the Java key manager.").PerBroker().WithoutEffect(Reasons.OwnTls),
        Text("ssl.trustmanager.algorithm", "PKIX", null, "Algorithm of the Java trust manager.").PerBroker().WithoutEffect(Reasons.OwnTls),
        Text("ssl.endpoint.identification.algorithm", "https", null, "Algorithm for verifying another broker's host name; empty disables verification.").PerBroker(),
        Text("ssl.secure.random.implementation", null, null, "Java random number generator for TLS.").PerBroker().WithoutEffect(Reasons.OwnTls),
        List("ssl.cipher.suites", "", ListOf(true, false), "Enabled cipher suites. An empty list selects the defaults.").PerBroker(),
        Class("ssl.engine.factory.class", null, "Class that creates TLS engines.").PerBroker().OnlyDefault(Reasons.JavaPlugin),
        Password("delegation.token.secret.key", "Secret for signing delegation tokens. It must be the same on all nodes."),
        Long("delegation.token.max.lifetime.ms", "604800000", AtLeast(1), "Time in milliseconds after which a token can no longer be renewed."),
        Long("delegation.token.expiry.time.ms", "86400000", AtLeast(1), "Time in milliseconds after which a token expires unless it is renewed."),
        Long("delegation.token.expiry.check.interval.ms", "3600000", AtLeast(1), "Interval in milliseconds between checks for expired tokens."),
    ];
}
