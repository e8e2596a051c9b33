namespace Compat.Images.Tests.Dialects;

public class ApacheTests
{
    private static readonly string[] Stores = ["KAFKA_SSL_KEYSTORE_FILENAME=key.jks", "KAFKA_SSL_KEYSTORE_CREDENTIALS=store", "KAFKA_SSL_KEY_CREDENTIALS=key", "KAFKA_SSL_TRUSTSTORE_FILENAME=trust.jks"];

    [Fact]
    public void Files_of_the_secrets_directory_become_settings() =>
        new Service(["KAFKA_ADVERTISED_LISTENERS=SSL://localhost:9093", "KAFKA_INTER_BROKER_LISTENER_NAME=SSL", "KAFKA_SSL_TRUSTSTORE_LOCATION=/mine", .. Stores])
        {
            Mounted = { ["/etc/kafka/secrets/store"] = "one\n", ["/etc/kafka/secrets/key"] = "two\r\n" },
        }.Has("ssl.keystore.location=/etc/kafka/secrets/key.jks", "ssl.keystore.password=one", "ssl.key.password=two", "ssl.truststore.location=/mine");

    [Fact]
    public void A_broker_without_TLS_reads_no_secrets() => Assert.Contains("no advertised listener uses TLS", Assert.Single(new Service(Stores).Lines), StringComparison.Ordinal);

    [Theory]
    [InlineData("KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093", "5L6g3nShT-eMCtK--X86sw")]
    [InlineData("KAFKA_KRAFT_CLUSTER_ID=mine", "mine")]
    [InlineData("KAFKA_CLUSTER_ID=mine", "mine")]
    [InlineData("KAFKA_NODE_ID=1", null)]
    public void A_default_cluster_id_does_not_bind_existing_data(string variable, string? expected)
    {
        var service = new Service(variable);
        Assert.Equal((expected, null), (service.Image.NewClusterId, service["cluster.id"]));
    }

    [Theory]
    [InlineData("kafka.security.authorizer.AclAuthorizer", "kafka.security.authorizer.AclAuthorizer")]
    [InlineData("kafka.security.auth.SimpleAclAuthorizer", "kafka.security.auth.SimpleAclAuthorizer")]
    [InlineData("io.confluent.kafka.security.authorizer.ConfluentServerAuthorizer", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")]
    public void Other_ACL_authorizers_are_accepted(string name, string expected) => new Service($"KAFKA_AUTHORIZER_CLASS_NAME={name}").Has($"authorizer.class.name={expected}");

    [Fact]
    public void The_defaults_of_confluent_local_complete_a_file() =>
        new Service("KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://k:29092,PLAINTEXT_HOST://localhost:9092", "KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER", "KAFKA_CONTROLLER_QUORUM_VOTERS=1@k:29093")
            .Has("listeners=PLAINTEXT://:29092,PLAINTEXT_HOST://:9092,CONTROLLER://:29093");

    [Theory]
    [InlineData("KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092")]
    [InlineData("KAFKA_NODE_ID=1")]
    [InlineData("KAFKA_SCHEMA_REGISTRY_LISTENERS=http://:1", 1)]
    [InlineData("ADV_HOST=localhost", 8081)]
    [InlineData("RUNTESTS=0 REGISTRY_PORT=2", 2)]
    [InlineData("RUNTESTS=0 REGISTRY_PORT=0")]
    public void The_image_opens_a_registry_only_on_request_or_where_the_replaced_image_had_one(string variables, params int[] ports) =>
        Assert.Equal(ports, new Service(["COMPAT_IMAGE=1", .. variables.Split(' ')]).Config.Registry.Listeners.Select(listener => listener.Port));

    [Fact]
    public void Kerberos_without_a_keytab_is_dropped_with_a_line()
    {
        var service = new Service("KAFKA_SASL_ENABLED_MECHANISMS=GSSAPI,PLAIN");
        service.Has("sasl.enabled.mechanisms=PLAIN");
        Assert.Contains("Kerberos", Assert.Single(service.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void Kerberos_with_a_keytab_stays()
    {
        var service = new Service("KAFKA_SASL_ENABLED_MECHANISMS=GSSAPI,PLAIN", "KAFKA_OPTS=-Djava.security.auth.login.config=/jaas")
        {
            Mounted = { ["/jaas"] = """KafkaServer { Krb5LoginModule required keyTab="/broker"; }; Client { Krb5LoginModule required keyTab="/zookeeper"; };""" },
        };
        service.Has("sasl.enabled.mechanisms=GSSAPI,PLAIN");
        Assert.Equal(["/broker"], service.Image.Keytabs);
    }

    [Theory]
    [InlineData("KAFKA_NODE_ID=1")]
    [InlineData("KAFKA_REST_LISTENERS=http://:8082")]
    [InlineData("ADV_HOST=localhost")]
    public void One_line_says_that_the_REST_proxy_is_missing(string variable) =>
        Assert.Single(new Service("COMPAT_IMAGE=1", variable).Lines, line => line.Contains("REST proxy", StringComparison.Ordinal));

    [Fact]
    public void Confluent_s_composite_token_handler_needs_the_keys_of_its_own_listener()
    {
        const string Handlers = "KAFKA_LISTENER_NAME_A_OAUTHBEARER_SASL_SERVER_CALLBACK_HANDLER_CLASS=io.confluent.kafka.server.plugins.auth.token.";
        const string Composite = $"{Handlers}CompositeBearerValidatorCallbackHandler";
        const string Keys = "KAFKA_LISTENER_NAME_A_SASL_OAUTHBEARER_JWKS_ENDPOINT_URL=http://idp/keys";
        var service = new Service(Composite, Keys);

        service.Has("listener.name.a.oauthbearer.sasl.server.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler");
        Assert.Contains("only the identity provider's tokens", Assert.Single(service.Image.Warnings), StringComparison.Ordinal);
        Assert.All(
            [new Service(Composite), new Service(Composite, Keys.Replace("_A_", "_B_", StringComparison.Ordinal)), new Service($"{Handlers}TokenBearerValidatorCallbackHandler", Keys)],
            refused => Assert.Contains("needs Confluent's metadata service", refused.Refusal, StringComparison.Ordinal));
    }
}
