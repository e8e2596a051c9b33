using System.Text;
using Compat.Brokers.Tests.Configuration;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Security;
using Compat.Brokers.Tests.Transport;
using Compat.Client.Peers;
using Compat.Platform.Files;
using Compat.Platform.Network;
using Compat.Security.Configuration;
using Compat.Security.Jaas;
using Compat.Security.OAuth;
using Compat.Security.Sasl;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Security.Tests.OAuth;

/// <summary>Logins by a token, answered as Apache Kafka 4.4 answers them.</summary>
public class OAuthLoginTests
{
    private const string InvalidToken = """{"status":"invalid_token"}""";

    [Fact]
    public async Task A_token_lets_a_client_in_for_as_long_as_it_lives()
    {
        await using IdentityProvider provider = new();
        await using BrokerFixture broker = await StartAsync(provider);
        using SocketClient client = await broker.ConnectClientAsync();
        SaslHandshakeResponse offered = await client.ChooseAsync("OAUTHBEARER");
        Assert.Equal("PLAIN,SCRAM-SHA-256,OAUTHBEARER", string.Join(',', offered.Mechanisms));

        SaslAuthenticateResponse answer = await client.AuthenticateAsync(Message(provider.Sign()));

        Assert.Equal((ErrorCode.None, "", 0), (answer.ErrorCode, answer.ErrorMessage, answer.AuthBytes.Length));
        Assert.InRange(answer.SessionLifetimeMs, 3_500_000, 3_600_000);
        Assert.Single((await client.AskAsync<MetadataRequest, MetadataResponse>(new(), 12)).Brokers);
        Assert.Equal("User:alice", Assert.Single(broker.Broker.Server.Connections.Connections).Info.Principal.ToString());

        // It may go on with the next token of the same user.
        await client.ChooseAsync("OAUTHBEARER");
        Assert.Equal(ErrorCode.None, (await client.AuthenticateAsync(Message(provider.Sign(life: TimeSpan.FromHours(2))))).ErrorCode);
        Assert.Single((await client.AskAsync<MetadataRequest, MetadataResponse>(new(), 12)).Brokers);
        await client.ChooseAsync("OAUTHBEARER");
        Assert.StartsWith("Cannot change principals", (await client.AuthenticateAsync(Message(provider.Sign("bob")))).ErrorMessage, StringComparison.Ordinal);
        Assert.Null(await client.ReadFrameAsync());
    }

    [Fact]
    public async Task Its_session_is_as_long_as_the_shorter_of_two_limits()
    {
        await using IdentityProvider provider = new();
        await using BrokerFixture broker = await StartAsync(provider, "connections.max.reauth.ms=60000");
        Assert.Equal(60000, await LifetimeAsync(broker, provider.Sign()));
        Assert.InRange(await LifetimeAsync(broker, provider.Sign(life: TimeSpan.FromSeconds(30))), 20_000, 30_000);

        using SocketClient late = await broker.ConnectClientAsync();
        await late.ChooseAsync("OAUTHBEARER");
        Assert.Equal(0, (await late.AuthenticateAsync(Message(provider.Sign(life: TimeSpan.FromSeconds(0))))).SessionLifetimeMs);
        await late.SendAsync(TestClient.Encode(ApiKey.Metadata, 12, 9, body => body.Write(new MetadataRequest(), 12)));
        Assert.Null(await late.ReadFrameAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_token_that_is_not_taken_is_answered_before_it_is_refused(bool isAcknowledged)
    {
        await using IdentityProvider provider = new();
        await using BrokerFixture broker = await StartAsync(provider);
        string token = provider.Sign(life: TimeSpan.FromHours(-1));
        using (SocketClient client = await broker.ConnectClientAsync())
        {
            await client.ChooseAsync("OAUTHBEARER");
            SaslAuthenticateResponse told = await client.AuthenticateAsync(Message(token));
            Assert.Equal((ErrorCode.None, "", InvalidToken), (told.ErrorCode, told.ErrorMessage, Encoding.UTF8.GetString(told.AuthBytes.Span)));
            if (isAcknowledged)
            {
                SaslAuthenticateResponse refused = await client.AuthenticateAsync("\u0001");
                Assert.Equal((ErrorCode.SaslAuthenticationFailed, InvalidToken, 0), (refused.ErrorCode, refused.ErrorMessage, refused.AuthBytes.Length));
                Assert.Null(await client.ReadFrameAsync());
            }
        }

        await Eventually.True(() => broker.Loggers.Lines.Any(line => line.Text.Contains("its login failed: its token is rejected: it expires before its issue time", StringComparison.Ordinal)
            || line.Text.Contains("its login failed: its token is rejected: it has expired", StringComparison.Ordinal)));
        AssertNothingTold(broker, token, provider.Sign());
    }

    [Fact]
    public async Task A_malformed_OAUTHBEARER_message_is_refused_at_once()
    {
        await using IdentityProvider provider = new();
        await using BrokerFixture broker = await StartAsync(provider);
        using SocketClient client = await broker.ConnectClientAsync();
        await client.ChooseAsync("OAUTHBEARER");
        SaslAuthenticateResponse answer = await client.AuthenticateAsync("hello");
        Assert.Equal(
            (ErrorCode.SaslAuthenticationFailed, "Authentication failed during authentication due to invalid credentials with SASL mechanism OAUTHBEARER"),
            (answer.ErrorCode, answer.ErrorMessage));
        Assert.Null(await client.ReadFrameAsync());
    }

    [Fact]
    public async Task Without_keys_anybody_is_let_in_and_the_log_warns()
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync("sasl.enabled.mechanisms=OAUTHBEARER", "sasl.jaas.config=OAuthBearerLoginModule required;");
        Assert.Single(broker.Loggers.Lines, line => line.Text.Contains("accepts tokens without a signature", StringComparison.Ordinal));
        string token = TestSigningKey.Rsa("k").Sign(IdentityProvider.Claims("alice", DateTimeOffset.UtcNow, TimeSpan.FromHours(1)), new { alg = "none" }, _ => []);
        Assert.InRange(await LifetimeAsync(broker, token), 3_500_000, 3_600_000);
    }

    [Fact]
    public async Task A_large_token_is_refused_on_a_living_connection_too()
    {
        await using IdentityProvider provider = new();
        await using BrokerFixture broker = await StartAsync(provider, "sasl.server.max.receive.size=2000");
        using SocketClient client = await broker.ConnectClientAsync();
        await client.ChooseAsync("OAUTHBEARER");
        await client.AuthenticateAsync(Message(provider.Sign()));
        await client.ChooseAsync("OAUTHBEARER");
        SaslAuthenticateResponse answer = await client.AuthenticateAsync(Message(new string('x', 2000)));
        Assert.Equal("Authentication failed: a message has more than 2000 bytes", answer.ErrorMessage);
    }

    /// <summary>Brokers that let a connection end with its token would count as gone.</summary>
    [Fact]
    [Trait("Needs", "Time")]
    public async Task A_node_proves_itself_again_before_its_token_ends()
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync("sasl.enabled.mechanisms=OAUTHBEARER", "sasl.jaas.config=OAuthBearerLoginModule required;");
        using SocketChannelDialer dialer = new(new SocketOptions(0, 0, 0));
        OAuthConfig config = TestConfig.Load("listeners=SASL_PLAINTEXT://:9092", "inter.broker.listener.name=SASL_PLAINTEXT", "sasl.enabled.mechanisms=OAUTHBEARER")
            .Security!.ByListener["SASL_PLAINTEXT"].Sasl!.OAuth!;
        var module = new JaasEntry("OAuthBearerLoginModule", new Dictionary<string, string> { ["unsecuredLoginStringClaim_sub"] = "node", ["unsecuredLoginLifetimeSeconds"] = "3" });
        using var parts = new OAuthParts("test", new SettingFiles(), TimeProvider.System, NullLogger.Instance);
        var client = new SaslClient(new OwnLogin(parts.TokensOf(config, module)), "1");
        var network = new PeerNetwork(new LoggingInDialer(dialer, client), new PeerOptions { ClientId = "1", SoftwareVersion = "1" }, TimeProvider.System);
        await using IPeerConnection peer = network.Open(new BrokerEndpoint("x", "127.0.0.1", broker.Broker.Listeners[0].Port, 0), null);
        DateTimeOffset end = TimeProvider.System.GetUtcNow().AddSeconds(5);
        HashSet<long> connections = [];
        await Eventually.True(async () =>
        {
            using PeerResult<MetadataResponse> answer = await peer.SendAsync(PeerRequest.Of(new MetadataRequest(), Eventually.Patience), CancellationToken.None);
            Assert.True(answer.IsAnswered, answer.Reason);
            connections.Add(Assert.Single(broker.Broker.Server.Connections.Connections).Info.Id);
            return TimeProvider.System.GetUtcNow() > end;
        });
        Assert.Single(connections);
    }

    [Fact]
    public async Task A_login_module_with_a_store_that_is_missing_is_refused()
    {
        await using IdentityProvider provider = new(TestStores.Stranger);
        await using BrokerFixture broker = await StartAsync(provider);
        using SocketClient alice = await broker.LogInAsync();
        IncrementalAlterConfigsResponse changed = await alice.AskAsync<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(
            new()
            {
                Resources =
                [
                    new()
                    {
                        ResourceType = 4,
                        ResourceName = "1",
                        Configs = [new() { Name = "listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config", Value = "OAuthBearerLoginModule required ssl.truststore.location=\"/nowhere/ca.jks\";" }],
                    },
                ],
            },
            1);

        Assert.Equal(ErrorCode.InvalidRequest, changed.Responses[0].ErrorCode);
        Assert.Contains("/nowhere/ca.jks", changed.Responses[0].ErrorMessage, StringComparison.Ordinal);
        Assert.False(broker.Broker.Fatal.IsCompleted);
    }

    private static async Task<long> LifetimeAsync(BrokerFixture broker, string token)
    {
        using SocketClient client = await broker.ConnectClientAsync();
        await client.ChooseAsync("OAUTHBEARER");
        return (await client.AuthenticateAsync(Message(token))).SessionLifetimeMs;
    }

    private sealed class LoggingInDialer(IChannelDialer dialer, SaslClient client) : IChannelDialer
    {
        public async ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation)
        {
            DialResult dialled = await dialer.DialAsync(host, port, cancellation);
            (CloseReason? problem, IRenewableLogin? login) = await client.LogInAsync(dialled.Channel!, "localhost", cancellation);
            return new DialResult(problem is null ? dialled.Channel : null, problem?.Text, login);
        }
    }

    private static string Message(string token) => $"n,,\u0001auth=Bearer {token}\u0001\u0001";

    private static void AssertNothingTold(BrokerFixture broker, params string[] tokens)
    {
        string log = string.Concat(broker.Loggers.Lines);
        Assert.All(tokens, token => Assert.DoesNotContain(token.Split('.')[2], log, StringComparison.Ordinal));
    }

    private static Task<BrokerFixture> StartAsync(IdentityProvider provider, params string[] settings) => SaslBroker.StartAsync(
    [
        "sasl.enabled.mechanisms=SCRAM-SHA-256,PLAIN,OAUTHBEARER", $"sasl.oauthbearer.jwks.endpoint.url={provider.Url}/keys", $"{OAuthConfig.AllowedUrls}={provider.Url}/keys",
        $"sasl.oauthbearer.expected.issuer={IdentityProvider.Issuer}", $"sasl.oauthbearer.expected.audience=other,{IdentityProvider.Audience}", .. settings,
    ]);
}
