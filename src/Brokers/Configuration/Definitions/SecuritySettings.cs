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
        Text("authorizer.class.name", "", Authorizer, "Class that decides who may do what; empty allows everything to everybody."),
        Password("super.users", "Users that may do everything, as User:name with semicolons between them."),
        Bool("allow.everyone.if.no.acl.found", "false", "Whether everybody may use what no access rule is about."),
        Class("principal.builder.class", "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder", "Class that names the principal of a connection.").PerBroker().OnlyDefault(Reasons.JavaPlugin),
        Long("connections.max.reauth.ms", "0", null, "Time in milliseconds after which a client has to authenticate again; 0 is never."),
        Text("security.providers", null, null, "Classes that create Java security providers.").WithoutEffect(Reasons.OwnTls),
        Text("ssl.client.auth", "none", OneOf("required", "requested", "none"), "Whether clients have to show a certificate: required, requested or none.").PerBroker(),
        Text("ssl.principal.mapping.rules", "DEFAULT", null, "Rules that turn the name in a certificate into a principal."),
        Bool("ssl.allow.dn.changes", "false", "Whether a new certificate may have another distinguished name.").WithoutEffect(Reasons.AnyNewNames),
        Bool("ssl.allow.san.changes", "false", "Whether a new certificate may have other alternative names.").WithoutEffect(Reasons.AnyNewNames),
        Text("ssl.protocol", "TLSv1.3", null, "TLS version contexts are made for.").PerBroker().WithoutEffect(Reasons.EnabledVersions),
        Text("ssl.provider", null, null, "Java provider of TLS.").PerBroker().WithoutEffect(Reasons.OwnTls),
        List("ssl.enabled.protocols", "TLSv1.2,TLSv1.3", ListOf(true, false), "TLS versions that are offered.").PerBroker(),
        Text("ssl.keystore.type", "JKS", null, "Format of the key store.").PerBroker(),
        Text("ssl.keystore.location", null, null, "Where the key store is.").PerBroker(),
        Password("ssl.keystore.password", "Password of the key store.").PerBroker(),
        Password("ssl.key.password", "Password of the private key.").PerBroker(),
        Password("ssl.keystore.key", "The private key itself, in PEM.").PerBroker(),
        Password("ssl.keystore.certificate.chain", "The certificate chain itself, in PEM.").PerBroker(),
        Text("ssl.truststore.type", "JKS", null, "Format of the trust store.").PerBroker(),
        Text("ssl.truststore.location", null, null, "Where the trust store is.").PerBroker(),
        Password("ssl.truststore.password", "Password of the trust store.").PerBroker(),
        Password("ssl.truststore.certificates", "The trusted certificates themselves, in PEM.").PerBroker(),
        Text("ssl.keymanager.algorithm", "SunX509", null, "Java algorithm for keys.").PerBroker().WithoutEffect(Reasons.OwnTls),
        Text("ssl.trustmanager.algorithm", "PKIX", null, "Java algorithm for trust.").PerBroker().WithoutEffect(Reasons.OwnTls),
        Text("ssl.endpoint.identification.algorithm", "https", null, "How the host name of another broker is checked; empty is not at all.").PerBroker(),
        Text("ssl.secure.random.implementation", null, null, "Java source of randomness for TLS.").PerBroker().WithoutEffect(Reasons.OwnTls),
        List("ssl.cipher.suites", "", ListOf(true, false), "Cipher suites that are offered; an empty list is the default ones.").PerBroker(),
        Class("ssl.engine.factory.class", null, "Class that creates TLS engines.").PerBroker().OnlyDefault(Reasons.JavaPlugin),
        Password("delegation.token.secret.key", "Secret that delegation tokens are signed with; the same on all nodes."),
        Long("delegation.token.max.lifetime.ms", "604800000", AtLeast(1), "Time in milliseconds after which a token can no longer be renewed."),
        Long("delegation.token.expiry.time.ms", "86400000", AtLeast(1), "Time in milliseconds a token is valid before it has to be renewed."),
        Long("delegation.token.expiry.check.interval.ms", "3600000", AtLeast(1), "Time in milliseconds between two looks for expired tokens."),
    ];
}
