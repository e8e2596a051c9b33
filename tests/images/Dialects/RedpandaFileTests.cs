namespace Compat.Images.Tests.Dialects;

public class RedpandaFileTests
{
    private const string Listeners = """
        redpanda:
          kafka_api:
            - { name: out, address: 0.0.0.0, port: 1 }
            - { name: in, address: '::', port: 2, authentication_method: none }
          advertised_kafka_api:
            - { name: out, address: localhost, port: 3 }
            - { name: in, address: 127.0.0.1, port: 2 }
          kafka_api_tls: [{ name: out, enabled: false }]
          rack: east
        """;

    [Fact]
    public void Addresses_and_properties_become_settings() => Start(Listeners).Has(
        "listeners=OUT://0.0.0.0:1,IN://[::]:2",
        "advertised.listeners=OUT://localhost:3,IN://127.0.0.1:2",
        "inter.broker.listener.name=IN",
        "broker.rack=east");

    [Fact]
    public void Flags_override_the_file() => Start(Listeners, "--advertise-kafka-addr out://a:4,in://b:5 --set redpanda.rack=west")
        .Has("advertised.listeners=OUT://a:4,IN://b:5", "broker.rack=west");

    [Theory]
    [InlineData("", "schema.registry.listeners=")]
    [InlineData("schema_registry: {}", "schema.registry.listeners=http://0.0.0.0:8081")]
    [InlineData("schema_registry: { schema_registry_api: { address: h, port: 1 } }", "schema.registry.listeners=http://h:1")]
    [InlineData("schema_registry: { schema_registry_api_tls: { enabled: true } }", "schema.registry.listeners=")]
    [InlineData(
        "redpanda: { kafka_api: { address: h, port: 1, authentication_method: sasl } }",
        "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT")]
    public void A_section_decides_its_setting(string yaml, string expected) => Start(yaml).Has(expected);

    [Fact]
    public void Keys_that_would_hide_existing_data_are_ignored_with_a_line()
    {
        Service service = Start("redpanda: { node_id: 5, data_directory: /other, rpc_server: { address: h, port: 1 } }");

        service.Has("node.id=0", "log.dirs=", "cluster.id=");
        Assert.EndsWith("ignored: node_id, data_directory, rpc_server", Assert.Single(service.Lines), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("redpanda: [", "redpanda.yaml:")]
    [InlineData("redpanda:\n  kafka_api: { address: h }", "redpanda.yaml:2: port is missing")]
    [InlineData("redpanda: { kafka_api_tls: { enabled: true } }", "is not supported")]
    public void A_file_without_a_translation_is_refused(string yaml, string expected) =>
        Assert.Contains(expected, Start(yaml).Refusal, StringComparison.Ordinal);

    private static Service Start(string yaml, string flags = "") =>
        new() { Command = ["redpanda", "start", flags], Mounted = { ["/etc/redpanda/redpanda.yaml"] = yaml } };
}
