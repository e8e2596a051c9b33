using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Text.Settings;

namespace Compat.Brokers.Tests.Configuration;

/// <summary>Whoever reads that a setting is wrong also reads where it was given, whichever rule it breaks.</summary>
public class SettingOriginsTests
{
    [Theory]
    [InlineData("KAFKA_LISTENERS", "PLAINTEXT://here", "listeners (environment variable KAFKA_LISTENERS): expected name://host:port")]
    [InlineData("KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://0.0.0.0:9092", "advertised.listeners (environment variable KAFKA_ADVERTISED_LISTENERS): ")]
    [InlineData("KAFKA_ADVERTISED_LISTENERS", "OTHER://localhost:9092", "listeners (from advertised.listeners, environment variable KAFKA_ADVERTISED_LISTENERS): No security protocol")]
    [InlineData("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "A", "listener.security.protocol.map (environment variable KAFKA_LISTENER_SECURITY_PROTOCOL_MAP): ")]
    [InlineData("KAFKA_CONTROLLER_QUORUM_VOTERS", "7@localhost:9093", "controller.quorum.voters (environment variable KAFKA_CONTROLLER_QUORUM_VOTERS): ")]
    [InlineData("KAFKA_MAX_CONNECTIONS_PER_IP_OVERRIDES", "me", "max.connections.per.ip.overrides (environment variable KAFKA_MAX_CONNECTIONS_PER_IP_OVERRIDES): ")]
    [InlineData("KAFKA_LOG_ROLL_MS", "0", "log.roll.ms (environment variable KAFKA_LOG_ROLL_MS): ")]
    public void The_subject_is_followed_by_its_origin(string variable, string value, string expected) =>
        Assert.Contains(expected, Refusal(() => TestConfig.LoadEnvironment((variable, value))), StringComparison.Ordinal);

    [Fact]
    public void Others_that_a_message_names_have_theirs_at_the_end()
    {
        Assert.EndsWith(
            "configuration listeners (default): with process.roles=controller there must be no listener outside of controller.listener.names"
                + " (process.roles: environment variable KAFKA_PROCESS_ROLES)",
            Refusal(() => TestConfig.LoadEnvironment(("KAFKA_PROCESS_ROLES", "controller"))),
            StringComparison.Ordinal);
        Assert.EndsWith(
            "(node.id: line 1 of server.properties, broker.id: line 2 of server.properties)",
            Refusal(() => TestConfig.LoadFile("node.id=1\nbroker.id=2")),
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_name_is_not_found_within_another_one()
    {
        SettingOrigins origins = SettingOrigins.Of([new("log.dir", "", "a"), new("node.id", "", "b")], []);
        Assert.Equal("log.dirs: controller.node.id", origins.AddTo("log.dirs: controller.node.id"));
        Assert.Equal("It has another node.id (node.id: b)", origins.AddTo("It has another node.id."));
    }

    private static string Refusal(Func<BrokerConfig> load) => Assert.Throws<ConfigException>(load).Message;
}
