using Compat.Log.Configuration;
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
        Text("cluster.id", null, NotEmpty(), "The cluster id a new data directory gets; one is made up without it. It has to match a data directory that already has one."),
        Text("java.security.auth.login.config", null, null, "JAAS file with the login modules of SASL mechanisms that have no sasl.jaas.config of their own; empty for none. KAFKA_OPTS=-Djava.security.auth.login.config=FILE sets it too."),
        Password(SecurityConfig.SystemPropertiesSetting, "Values for ${name} in that file, as -Dname=value with spaces between them. KAFKA_OPTS sets it too."),
        Text(OAuthConfig.AllowedUrls, null, null, "URLs that the settings of OAUTHBEARER may name, with commas between them. Java has it as a system property, so that KAFKA_OPTS=-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=URL sets it too."),
        Text(OAuthConfig.AllowedFiles, null, null, "The same for files: those of sasl.oauthbearer.assertion."),
        Int("metrics.port", null, Port, "Port of the HTTP listener for /metrics, /health/live and /health/ready. Off when not set; 0 takes a free port."),
        Bool("faults.enable", "false", "Whether tests may have this broker fail requests of its clients, by /faults on metrics.port. For tests only."),
        Text("metrics.host", null, NotEmpty(), "Address of that listener; every address when not set."),
    ];
}
