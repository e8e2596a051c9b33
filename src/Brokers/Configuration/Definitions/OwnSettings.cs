using Compat.Log.Configuration;
using Compat.Security.Configuration;
using static Compat.Brokers.Configuration.Definitions.Definition;
using static Compat.Log.Configuration.ConfigRule;

namespace Compat.Brokers.Configuration.Definitions;

/// <summary>Settings that Apache Kafka does not have. They carry no prefix, so they read and travel like Kafka's own.</summary>
internal static class OwnSettings
{
    /// <summary>The heading of the group in the documentation.</summary>
    public const string Title = "Not in Apache Kafka";

    private static ConfigRule Port => new("[0,...,65535]", value =>
        value is null or (>= 0 and <= 65535) ? null : "Value must be between 0 and 65535");

    /// <summary>The settings of the group.</summary>
    public static ConfigDefinition[] All() =>
    [
        Text("cluster.id", null, NotEmpty(), "Cluster id for a new data directory. If not set, the broker generates one. It must match the id of an existing data directory."),
        Text("java.security.auth.login.config", null, null, "JAAS file with login modules for SASL mechanisms that have no sasl.jaas.config; empty means no file. KAFKA_OPTS=-Djava.security.auth.login.config=FILE also sets it."),
        Password(SecurityConfig.SystemPropertiesSetting, "Values for ${name} in the JAAS file, as space-separated -Dname=value entries. KAFKA_OPTS also sets it."),
        Text(OAuthConfig.AllowedUrls, null, null, "Comma-separated URLs that OAUTHBEARER settings may use. It is a system property in Java, so KAFKA_OPTS=-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=URL also sets it."),
        Text(OAuthConfig.AllowedFiles, null, null, "Comma-separated files that the sasl.oauthbearer.assertion settings may use. KAFKA_OPTS can also set it as a system property."),
        Int("metrics.port", null, Port, "Port of the HTTP listener for /metrics, /health/live and /health/ready. If not set, the listener is disabled. Port 0 selects a free port."),
        Bool("faults.enable", "false", "Whether /faults on metrics.port can inject failures into client requests. For tests only."),
        Text("metrics.host", null, NotEmpty(), "Address of the HTTP listener on metrics.port. If not set, it binds all addresses."),
    ];
}
