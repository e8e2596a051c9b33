namespace Compat.Images.Tests.Dialects;

/// <summary>Outside a container, no setting opens all interfaces silently.</summary>
public class LoopbackTests
{
    [Theory]
    [InlineData("KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:1", "localhost", 1)]
    [InlineData("KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://[::1]:1", "localhost", 1)]
    [InlineData("KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://127.0.0.2:1", "127.0.0.2", 1)]
    [InlineData("KAFKA_ADVERTISED_HOST_NAME=127.0.0.1", "localhost", 9092)]
    public void An_advertised_loopback_address_binds_loopback_except_in_a_container(string variable, string host, int port)
    {
        new Service(variable) { IsContainer = false }.Has($"listeners=PLAINTEXT://{host}:{port}");
        new Service(variable).Has($"listeners=PLAINTEXT://:{port}");
    }

    [Fact]
    public void An_advertised_localhost_in_an_argument_binds_loopback_without_a_warning()
    {
        var service = new Service { IsContainer = false, Overrides = ["advertised.listeners=PLAINTEXT://LocalHost:1", "metrics.port=2"] };

        service.Has("listeners=PLAINTEXT://localhost:9092");
        Assert.Null(service.Config.OpenPortsWarning);
    }

    [Theory]
    [InlineData("PLAINTEXT://:9092 (listeners)", "advertised.listeners=PLAINTEXT://kafka:9092")]
    [InlineData("CONTROLLER://:2 (listeners)", "listeners=PLAINTEXT://localhost:1,CONTROLLER://:2")]
    [InlineData("http://0.0.0.0:1 (schema.registry.listeners)", "schema.registry.listeners=http://0.0.0.0:1")]
    [InlineData("port 1 (metrics.host)", "metrics.port=1", "metrics.host=0.0.0.0")]
    public void An_open_port_gets_a_warning_except_in_a_container(string expected, params string[] settings)
    {
        string? warning = new Service { IsContainer = false, Overrides = settings }.Config.OpenPortsWarning;

        Assert.Contains($" to {expected}. ", warning, StringComparison.Ordinal);
        Assert.Null(new Service { Overrides = settings }.Config.OpenPortsWarning);
    }

    [Theory]
    [InlineData("localhost", "localhost")]
    [InlineData("kafka", "")]
    public void An_implied_controller_listener_follows_the_voter_s_host(string voter, string bound)
    {
        string[] variables =
            ["KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:1", $"KAFKA_CONTROLLER_QUORUM_VOTERS=1@{voter}:2,2@{voter}:3"];

        new Service(variables) { IsContainer = false }.Has($"listeners=PLAINTEXT://localhost:1,CONTROLLER://{bound}:2");
    }

    [Fact]
    public void A_listener_with_a_login_gets_no_warning()
    {
        var service = new Service("RP_BOOTSTRAP_USER=a:b") { IsContainer = false, Command = ["redpanda start --set enable_sasl=true"] };

        Assert.Null(service.Config.OpenPortsWarning);
    }
}
