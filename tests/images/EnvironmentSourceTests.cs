using Compat.Brokers.Configuration.Sources;

namespace Compat.Images.Tests;

public class EnvironmentSourceTests
{
    [Theory]
    [InlineData("KAFKA_LOG_RETENTION_MS", "log.retention.ms")]
    [InlineData("KAFKA_LISTENER_NAME_SASL__SSL_MAX_CONNECTIONS", "listener.name.sasl_ssl.max.connections")]
    [InlineData("KAFKA_LISTENER_NAME_A_SCRAM___SHA___256_SASL_JAAS_CONFIG", "listener.name.a.scram-sha-256.sasl.jaas.config")]
    [InlineData("CLUSTER_ID", "cluster.id")]
    public void A_variable_stands_for_a_setting(string variable, string setting)
    {
        ConfigAssignment assignment = Assert.Single(EnvironmentSource.Read(new Dictionary<string, string> { [variable] = "v" }));
        Assert.Equal((setting, "v", $"environment variable {variable}"), (assignment.Name, assignment.Value, assignment.Origin));
    }

    [Fact]
    public void System_properties_of_Java_are_settings_where_they_concern_the_broker() => Assert.Equal(
        [("java.security.auth.login.config", "/etc/jaas.conf"), ("org.apache.kafka.sasl.oauthbearer.allowed.urls", "http://a/?x=1,http://b/")],
        EnvironmentSource.Read(new Dictionary<string, string>
        {
            ["KAFKA_OPTS"] = "-Xmx1g -Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=http://a/?x=1,http://b/ -Djava.security.auth.login.config='/etc/jaas.conf'",
        }).Select(assignment => (assignment.Name, assignment.Value)));

    [Theory]
    [InlineData("PATH")]
    [InlineData("KAFKA_")]
    [InlineData("KAFKA_OPTS")]
    [InlineData("KAFKA_HEAP_OPTS")]
    [InlineData("KAFKA_VERSION")]
    [InlineData("KAFKA_JMX_PORT")]
    [InlineData("KAFKA_SERVICE_HOST")]
    [InlineData("KAFKA_PORT_9092_TCP_ADDR")]
    [InlineData("kafka_log_retention_ms")]
    public void A_variable_that_is_no_setting_is_passed_over(string variable) =>
        Assert.Empty(EnvironmentSource.Read(new Dictionary<string, string> { [variable] = "v" }));
}
