using Compat.Brokers.Platform;
using Compat.Platform;

namespace Compat.Images.Tests;

public class ImageSecretsTests
{
    private static readonly Dictionary<string, string> Compose = new()
    {
        ["KAFKA_ADVERTISED_LISTENERS"] = "SSL://localhost:9093,SSL-INTERNAL://broker:19093",
        ["KAFKA_SSL_KEYSTORE_FILENAME"] = "kafka01.keystore.jks",
        ["KAFKA_SSL_KEYSTORE_CREDENTIALS"] = "store_creds",
        ["KAFKA_SSL_KEY_CREDENTIALS"] = "key_creds",
        ["KAFKA_SSL_TRUSTSTORE_FILENAME"] = "kafka.truststore.jks",
        ["KAFKA_SSL_TRUSTSTORE_CREDENTIALS"] = "trust_creds",
    };

    [Fact]
    public void Files_of_the_image_become_settings()
    {
        IReadOnlyDictionary<string, string> resolved = ImageSecrets.Resolve(Compose, path => $"content of {path}\n");
        Assert.Equal(
            [
                "ssl.key.password=content of /etc/kafka/secrets/key_creds",
                "ssl.keystore.location=/etc/kafka/secrets/kafka01.keystore.jks",
                "ssl.keystore.password=content of /etc/kafka/secrets/store_creds",
                "ssl.truststore.location=/etc/kafka/secrets/kafka.truststore.jks",
                "ssl.truststore.password=content of /etc/kafka/secrets/trust_creds",
            ],
            EnvironmentSource.Read(resolved).Where(setting => setting.Name.StartsWith("ssl.", StringComparison.Ordinal)).Select(setting => $"{setting.Name}={setting.Value}").Order(StringComparer.Ordinal));
    }

    [Fact]
    public void What_is_set_stays_and_a_broker_without_TLS_reads_nothing()
    {
        Dictionary<string, string> own = new(Compose) { ["KAFKA_SSL_KEYSTORE_LOCATION"] = "/mine" };
        Assert.Equal("/mine", ImageSecrets.Resolve(own, _ => "")["KAFKA_SSL_KEYSTORE_LOCATION"]);
        Dictionary<string, string> plain = new(Compose) { ["KAFKA_ADVERTISED_LISTENERS"] = "PLAINTEXT://localhost:9092" };
        Assert.Same(plain, ImageSecrets.Resolve(plain, _ => throw new InvalidOperationException()));
    }

    [Theory]
    [InlineData(true, true, "/mnt/shared/config/server.properties")]
    [InlineData(true, false, null)]
    [InlineData(false, true, null)]
    public void A_container_reads_the_file_that_is_mounted_for_Kafka_s_image(bool isContainer, bool exists, string? expected) =>
        Assert.Equal(expected, ImageSecrets.FindSettings(new HostProfile(isContainer, "/data"), new MountedFiles(exists)));

    [Theory]
    [InlineData("-Xmx1g -Djava.security.auth.login.config=/etc/kafka/secrets/broker_jaas.conf", "/etc/kafka/secrets/broker_jaas.conf")]
    [InlineData("-Xmx1g", null)]
    public void The_JAAS_file_is_among_the_options_of_Java(string options, string? expected) =>
        Assert.Equal(expected, EnvironmentSource.Read(new Dictionary<string, string> { ["KAFKA_OPTS"] = options }).SingleOrDefault()?.Value);

    private sealed class MountedFiles(bool exists) : SettingFiles
    {
        public override bool Exists(string path) => exists;
    }
}
