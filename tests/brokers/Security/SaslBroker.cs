using System.Text;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Security;

/// <summary>A broker whose only listener wants a login, and the first steps of its clients.</summary>
internal static class SaslBroker
{
    private const string Users = """org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="alice-pw" user_admin="admin-pw";""";

    public static Task<BrokerFixture> StartAsync(params string[] settings) => BrokerFixture.StartAsync(Settings(settings));

    public static string[] Settings(params string[] settings) =>
    [
        "listeners=SASL_PLAINTEXT://localhost:0", "inter.broker.listener.name=SASL_PLAINTEXT", "sasl.enabled.mechanisms=SCRAM-SHA-256,PLAIN",
        $"listener.name.sasl_plaintext.plain.sasl.jaas.config={Users}", "connection.failed.authentication.delay.ms=1", .. settings,
    ];

    public static Task<SaslHandshakeResponse> ChooseAsync(this SocketClient client, string mechanism = "PLAIN", short version = 1) =>
        client.AskAsync<SaslHandshakeRequest, SaslHandshakeResponse>(new() { Mechanism = mechanism }, version);

    public static Task<SaslAuthenticateResponse> AuthenticateAsync(this SocketClient client, string message, short version = 2) =>
        client.AskAsync<SaslAuthenticateRequest, SaslAuthenticateResponse>(new() { AuthBytes = Encoding.UTF8.GetBytes(message) }, version);

    /// <summary>Logs in as alice.</summary>
    public static async Task<SocketClient> LogInAsync(this BrokerFixture broker)
    {
        SocketClient client = await broker.ConnectClientAsync();
        await client.ChooseAsync();
        await client.AuthenticateAsync("\0alice\0alice-pw");
        return client;
    }
}
