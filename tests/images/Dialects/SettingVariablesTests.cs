using Compat.Brokers.Configuration.Sources;

namespace Compat.Images.Tests.Dialects;

public class SettingVariablesTests
{
    [Theory]
    [InlineData("KAFKA_LOG_RETENTION_MS", "log.retention.ms")]
    [InlineData("KAFKA_LISTENER_NAME_SASL__SSL_MAX_CONNECTIONS", "listener.name.sasl_ssl.max.connections")]
    [InlineData("KAFKA_LISTENER_NAME_A_SCRAM___SHA___256_SASL_JAAS_CONFIG", "listener.name.a.scram-sha-256.sasl.jaas.config")]
    [InlineData("KAFKA_CFG_LISTENER_NAME_SASL_PLAINTEXT_SCRAM_SHA_512_SASL_JAAS_CONFIG", "listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config")]
    [InlineData("CLUSTER_ID", "cluster.id")]
    public void A_variable_stands_for_a_setting(string variable, string setting) =>
        Assert.Equal(new ConfigAssignment(setting, "v", $"environment variable {variable}"), Assert.Single(new Service($"{variable}=v").Image.Inputs.Environment));

    [Fact]
    public void System_properties_of_Java_are_settings_where_they_concern_the_broker() =>
        new Service("KAFKA_OPTS=-Xmx1g -Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=http://a/?x=1,http://b/ -Djava.security.auth.login.config='/etc/jaas.conf'")
            .Has("java.security.auth.login.config=/etc/jaas.conf", "org.apache.kafka.sasl.oauthbearer.allowed.urls=http://a/?x=1,http://b/");

    [Theory]
    [InlineData(@"RULE:^CN=\\s*(\\w+)\.x/$1/", @"RULE:^CN=\s*(\w+).x/$1/")]
    [InlineData(@"a\nb\u0041\=", "a\nbA=")]
    [InlineData("a,\\\n   b\nc", "a,b\nc")]
    [InlineData(@"RULE:^CN=(\w+)\t/$1/", @"RULE:^CN=(\w+)\t/$1/")]
    [InlineData(@"pass\uword", @"pass\uword")]
    [InlineData(@"password\", @"password\")]
    public void A_value_loses_one_level_of_backslashes_if_it_was_written_for_Java(string value, string expected) =>
        Assert.Equal(OperatingSystem.IsWindows() ? value : expected, new Service($"KAFKA_SSL_PRINCIPAL_MAPPING_RULES={value}")["ssl.principal.mapping.rules"]);

    [Theory]
    [InlineData("PATH=/bin")]
    [InlineData("KAFKA_=v")]
    [InlineData("KAFKA_OPTS=-Xmx1g")]
    [InlineData("kafka_log_retention_ms=1")]
    [InlineData("KAFKA_BROKER_ID=")]
    [InlineData("NODE_ID=7")]
    [InlineData("KAFKA_SERVICE_HOST=192.0.2.1")]
    [InlineData("KAFKA_UI_SERVICE_PORT_HTTP=80")]
    [InlineData("KAFKA_PORT=tcp://192.0.2.1:9092")]
    [InlineData("KAFKA_METRICS_PORT=tcp://192.0.2.1:9404")]
    [InlineData("KAFKA_HEADLESS_PORT_9092_TCP_ADDR=192.0.2.1")]
    public void Other_variables_have_no_effect_and_no_line(string variable)
    {
        var service = new Service(variable);
        Assert.Empty(service.Image.Inputs.Environment);
        Assert.Empty(service.Lines);
    }

    [Fact]
    public void Each_variable_without_a_meaning_is_in_one_line_without_its_value()
    {
        string[] names = ["KAFKA_HEAP_OPTS", "KAFKA_JMX_PORT", "JMX_PORT", "KAFKA_REST_LISTENERS", "KAFKA_CONFLUENT_LICENSE", "KAFKA_ZOOKEEPER_PASSWORD", "KAFKA_CLIENT_PASSWORDS", "KAFKA_PORT"];
        string[] lines = new Service([.. names.Select(name => $"{name}=secret")]).Lines;
        Assert.All(names, name => Assert.Single(lines, line => line.Split(' ', ',', ')').Contains(name)));
        Assert.DoesNotContain("secret", string.Concat(lines), StringComparison.Ordinal);
        Assert.Single(lines, line => line.Contains("no JMX", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("/mnt/shared/config/server.properties", true, "5")]
    [InlineData("/bitnami/kafka/config/server.properties", true, "5")]
    [InlineData("/etc/kafka/server.properties", true, "5")]
    [InlineData("/mnt/shared/config/server.properties", false, null)]
    public void A_container_reads_a_mounted_file_and_skips_one_without_settings(string path, bool isContainer, string? expected) => Assert.Equal(
        expected, new Service { IsContainer = isContainer, Mounted = { [path] = "num.partitions=5", ["/opt/kafka/config/server.properties"] = "# empty" } }["num.partitions"]);
}
