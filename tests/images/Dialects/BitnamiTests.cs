using Compat.Security.Jaas;

namespace Compat.Images.Tests.Dialects;

public class BitnamiTests
{
    private static readonly string[] Sasl =
    [
        "KAFKA_CFG_LISTENERS=CLIENT://:9092,INTERNAL://:9094,CONTROLLER://:9093",
        "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CLIENT:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
    ];

    private static readonly string[] Tls = ["KAFKA_CFG_LISTENERS=SSL://:9092", "KAFKA_CERTIFICATE_PASSWORD=pw"];

    [Fact]
    public void The_plain_variable_wins_except_for_the_data_directory() =>
        new Service("KAFKA_CFG_NUM_PARTITIONS=2", "KAFKA_NUM_PARTITIONS=3", "KAFKA_CFG_LOG_DIRS=/mine", "KAFKA_LOG_DIRS=/image", "KAFKA_CFG_NODE_ID=0", "KAFKA_MAX_MESSAGE_BYTES=5000")
            .Has("num.partitions=3", "log.dirs=/mine", "node.id=0", "message.max.bytes=5000");

    [Fact]
    public void The_advertised_port_is_not_the_listener_s() => new Service("KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://localhost:29092").Has("listeners=PLAINTEXT://:9092");

    [Fact]
    public void Each_listener_admits_the_users_of_its_role()
    {
        var service = new Service([.. Sasl, "KAFKA_CLIENT_USERS=a,b", "KAFKA_CLIENT_PASSWORDS_FILE=/run/pw", "KAFKA_INTER_BROKER_USER=i", "KAFKA_INTER_BROKER_PASSWORD=ip", "KAFKA_CONTROLLER_PASSWORD=cp"])
        {
            Mounted = { ["/run/pw"] = "p\"1;p\\2\n" },
        };
        service.Has("inter.broker.listener.name=INTERNAL", "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
        Assert.Equal("a:p\"1 b:p\\2", UsersOf(service, "client.scram-sha-512"));
        Assert.Equal("a:p\"1 b:p\\2 i:ip", UsersOf(service, "internal.plain"));
        Assert.Equal("controller_user:cp", UsersOf(service, "controller.plain"));
        Assert.Empty(service.Lines);
    }

    [Fact]
    public void The_default_password_gets_a_warning()
    {
        var service = new Service(Sasl);
        Assert.Equal("user:bitnami", UsersOf(service, "client.plain"));
        Assert.EndsWith("user, controller_user", Assert.Single(service.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void No_default_user_joins_a_JAAS_file_or_another_image_s_listener()
    {
        var mounted = new Service([.. Sasl, "KAFKA_OPTS=-Djava.security.auth.login.config=/opt/bitnami/kafka/config/kafka_jaas.conf"]) { Mounted = { ["/bitnami/kafka/config/kafka_jaas.conf"] = "" } };
        mounted.Has("java.security.auth.login.config=/bitnami/kafka/config/kafka_jaas.conf", "listener.name.client.plain.sasl.jaas.config=");
        Assert.Null(new Service("KAFKA_LISTENERS=SASL_PLAINTEXT://:9092", "ALLOW_PLAINTEXT_LISTENER=yes", "KAFKA_CFG_NUM_PARTITIONS=2")["listener.name.sasl_plaintext.plain.sasl.jaas.config"]);
    }

    [Fact]
    public void Missing_passwords_stop_the_start()
    {
        Assert.Contains("2 users", new Service([.. Sasl, "KAFKA_CLIENT_USERS=a,b", "KAFKA_CLIENT_PASSWORDS=x"]).Refusal, StringComparison.Ordinal);
        Assert.StartsWith("KAFKA_CLIENT_PASSWORDS_FILE: /no", Assert.Throws<IOException>(() => new Service("KAFKA_CLIENT_PASSWORDS_FILE=/no").Image).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Mounted_stores_become_settings()
    {
        const string Certs = "/opt/bitnami/kafka/config/certs";
        new Service(Tls) { Mounted = { [$"{Certs}/kafka.keystore.jks"] = "", [$"{Certs}/kafka.truststore.jks"] = "" } }.Has(
            $"ssl.keystore.location={Certs}/kafka.keystore.jks", $"ssl.truststore.location={Certs}/kafka.truststore.jks", "ssl.keystore.password=pw", "ssl.client.auth=required");
        new Service([.. Tls, "KAFKA_TLS_TYPE=PEM", "KAFKA_TLS_CLIENT_AUTH=none", "KAFKA_TLS_TRUSTSTORE_FILE=/ca"])
        {
            Mounted = { [$"{Certs}/kafka.keystore.pem"] = "chain", [$"{Certs}/kafka.keystore.key"] = "key", ["/ca"] = "ca" },
        }.Has("ssl.keystore.certificate.chain=chain", "ssl.keystore.key=key", "ssl.truststore.certificates=ca", "ssl.keystore.password=", "ssl.client.auth=none");
        Assert.EndsWith("mount kafka.keystore.jks in /bitnami/kafka/config/certs", new Service(Tls).Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void Data_of_a_release_that_ignored_the_variables_keeps_its_node_id() =>
        new Service("KAFKA_CFG_NODE_ID=0", "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@kafka:9093") { Mounted = { ["/var/lib/compat/meta.properties"] = "node.id=1" } }.Has("node.id=1");

    [Fact]
    public void Topics_are_declared_beside_its_variables() => Assert.Single(new Service("KAFKA_CFG_NODE_ID=0", "KAFKA_CREATE_TOPICS=a:1:1").Image.Topics);

    private static string UsersOf(Service service, string prefix) => string.Join(' ', Assert.Single(JaasText.ReadEntries(service[$"listener.name.{prefix}.sasl.jaas.config"]!))
        .Users.Select(user => $"{user.Key}:{user.Value}").Order(StringComparer.Ordinal));

    [Fact]
    public void Commands_supply_the_id_and_the_voters()
    {
        var service = new Service(
            "KAFKA_CFG_NODE_ID=0", "KAFKA_NODE_ID_COMMAND=ordinal", "KAFKA_CONTROLLER_QUORUM_VOTERS_COMMAND=voters", "KAFKA_CFG_CONTROLLER_LISTENER_NAMES=CONTROLLER")
        {
            Outputs = { ["ordinal"] = "7", ["voters"] = "7@a:9093,8@b:9093" },
        };

        service.Has("node.id=7", "controller.quorum.voters=7@a:9093,8@b:9093");
        Assert.Empty(service.Lines);
        Assert.Contains("KAFKA_NODE_ID_COMMAND failed", new Service("KAFKA_NODE_ID_COMMAND=missing").Refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a:9093", "0@a:9093:AAAAAAAAAAAAAAAAAAAAQg", "0@a:9093")]
    [InlineData("a:9093,b:9093", "0@a:9093:AAAAAAAAAAAAAAAAAAAAQg,1@b:9093:AAAAAAAAAAAAAAAAAAAAQw", "0@a:9093,1@b:9093")]
    public void The_initial_controllers_form_the_quorum(string servers, string controllers, string voters)
    {
        var service = new Service(
            "KAFKA_CFG_NODE_ID=0", "KAFKA_CFG_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093", "KAFKA_CFG_CONTROLLER_LISTENER_NAMES=CONTROLLER",
            $"KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS={servers}", $"KAFKA_INITIAL_CONTROLLERS={controllers}");

        service.Has($"controller.quorum.voters={voters}");
        Assert.NotNull(service.Image.NewClusterId);
        Assert.Empty(service.Lines);
    }
}
