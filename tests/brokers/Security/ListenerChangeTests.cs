using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Security.Tests;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Security;

/// <summary>Changes of a listener's stores and login modules while the broker runs.</summary>
public class ListenerChangeTests
{
    private const sbyte Broker = 4;

    [Theory]
    [InlineData("ssl.keystore.location", "missing.pem", "there is no such file")]
    [InlineData("ssl.keystore.location", "ca.pem", "there is no private key in it")]
    [InlineData("ssl.truststore.location", "missing.pem", "there is no such file")]
    [InlineData("ssl.truststore.location", "alice.pem", "brokers would no longer trust each other")]
    [InlineData("ssl.cipher.suites", "TLS_NONE", "ssl.cipher.suites")]
    [InlineData("plain.sasl.jaas.config", "PlainLoginModule required", "expected the name of an option")]
    [InlineData("sasl.enabled.mechanisms", "PLAIN,OAUTHBEARER", "has no OAuthBearerLoginModule")]
    [InlineData("ssl.keystore.location", "server.pem", null)]
    public async Task A_change_that_the_listener_cannot_use_is_refused(string setting, string value, string? expected)
    {
        await using BrokerFixture broker = await BrokerFixture.StartAsync(
        [
            "listeners=PLAINTEXT://localhost:0,SASL_SSL://localhost:0,CONTROLLER://localhost:0", "inter.broker.listener.name=SASL_SSL", "sasl.enabled.mechanisms=PLAIN",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT", "controller.listener.names=CONTROLLER",
            "sasl.jaas.config=PlainLoginModule required;", .. TestStores.KeyStore("PEM"), .. TestStores.TrustStore("PEM"),
        ]);
        using SocketClient client = await broker.ConnectClientAsync();
        string name = $"listener.name.sasl_ssl.{setting}";
        value = setting.EndsWith(".location", StringComparison.Ordinal) ? TestStores.PathOf(value) : value;

        IncrementalAlterConfigsResponse incremental = await client.AskAsync<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(
            new() { Resources = [new() { ResourceType = Broker, ResourceName = "1", Configs = [new() { Name = name, Value = value }] }] }, 1);
        AlterConfigsResponse whole = await client.AskAsync<AlterConfigsRequest, AlterConfigsResponse>(
            new() { Resources = [new() { ResourceType = Broker, ResourceName = "1", Configs = [new() { Name = name, Value = value }] }] }, 2);

        ErrorCode error = expected is null ? ErrorCode.None : ErrorCode.InvalidRequest;
        Assert.Equal((error, error), (incremental.Responses[0].ErrorCode, whole.Responses[0].ErrorCode));
        Assert.Contains(expected ?? "", incremental.Responses[0].ErrorMessage ?? "", StringComparison.Ordinal);
        Assert.Equal(expected is null, broker.Broker.Parts.Config.Current.DynamicOwn.ContainsKey(name));
    }
}
