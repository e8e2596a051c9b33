using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Brokers.Hosting.Modules;
using Compat.Brokers.Tests.Configuration;
using Compat.Client.Peers;
using Compat.Platform.Files;
using Compat.Platform.Network;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Brokers.Tests.Hosting;

/// <summary>The only controller is no broker, and the brokers' listener is secured.</summary>
public class MissingLoginTests
{
    [Theory]
    [InlineData(SecurityProtocol.Plaintext, false, false)]
    [InlineData(SecurityProtocol.Ssl, true, false)]
    [InlineData(SecurityProtocol.SaslPlaintext, false, true)]
    [InlineData(SecurityProtocol.SaslSsl, true, true)]
    public void The_message_names_the_settings_of_the_protocol(SecurityProtocol protocol, bool needsTls, bool needsSasl)
    {
        string message = Describe(protocol) ?? "";

        Assert.Equal((needsTls, needsSasl), (message.Contains("ssl.*", StringComparison.Ordinal), message.Contains("sasl.jaas.config", StringComparison.Ordinal)));
    }

    [Fact]
    public void Those_settings_give_the_controller_its_login()
    {
        string[] settings =
        [
            "inter.broker.listener.name=INTERNAL",
            "listener.security.protocol.map=CONTROLLER:PLAINTEXT,INTERNAL:SASL_PLAINTEXT",
            "sasl.mechanism.inter.broker.protocol=PLAIN",
            "listener.name.internal.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=\"a\" password=\"b\";",
        ];

        Assert.Null(Describe(SecurityProtocol.SaslPlaintext, settings));
        Assert.Equal("PLAIN", Controller(settings).Security!.ByListener["INTERNAL"].Sasl!.ClientMechanism);
    }

    [Fact]
    public void A_store_that_only_the_brokers_have_does_not_stop_the_start() => Assert.NotNull(Describe(
        SecurityProtocol.Ssl,
        "inter.broker.listener.name=INTERNAL",
        "listener.security.protocol.map=CONTROLLER:PLAINTEXT,INTERNAL:SSL",
        "ssl.truststore.location=/absent/trust.jks"));

    private static BrokerConfig Controller(string[] settings) => TestConfig.Load(
        ["process.roles=controller", "listeners=CONTROLLER://localhost:9093", "controller.listener.names=CONTROLLER", "controller.quorum.voters=1@localhost:9093", .. settings]);

    private static string? Describe(SecurityProtocol protocol, params string[] settings)
    {
        BrokerOptions options = BrokerFixture.Options(new MemoryStorage(new FakeTimeProvider()), new ListLogger()) with { Config = Controller(settings) };
        return MissingLogin.Describe(new BrokerEndpoint("INTERNAL", "broker", 9092, (short)protocol), SecurityModule.Create(options));
    }
}
