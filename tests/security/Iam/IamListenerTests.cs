using Compat.Brokers.Configuration;
using Compat.Brokers.Security;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Security;
using Compat.Brokers.Tests.Transport;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Security.Iam;
using Compat.Security.Sasl;
using Compat.Testing;
using Compat.Text.Settings;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Security.Tests.Iam.IamLogins;

namespace Compat.Security.Tests.Iam;

public class IamListenerTests
{
    private const string Enable = "sasl.aws.iam.enable=true";
    private const string Users = "listener.name.sasl_plaintext.plain.sasl.jaas.config=PlainLoginModule required "
        + """username="node" password="node-pw" user_node="node-pw" user_alice="alice-pw" user_bob="bob-pw";""";

    private readonly KafkaClock _clock = new();

    [Fact]
    public async Task IAM_is_off_by_default()
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync();
        using SocketClient client = await broker.ConnectClientAsync();
        Assert.Equal(ErrorCode.UnsupportedSaslMechanism, (await client.ChooseAsync(Msk)).ErrorCode);
    }

    [Theory]
    [InlineData("PLAIN,OAUTHBEARER", "another token check")]
    [InlineData("SCRAM-SHA-256", "needs PLAIN")]
    [InlineData(Msk, Enable)]
    public async Task Unsuitable_mechanisms_stop_the_start(string mechanisms, string advice)
    {
        var error = await Assert.ThrowsAsync<ConfigException>(() => SaslBroker.StartAsync(Enable, $"sasl.enabled.mechanisms={mechanisms}"));
        Assert.Contains(advice, error.Message);
    }

    [Theory]
    [InlineData("alice", "wrong-pw", 0, "Access denied", "wrong signature")]
    [InlineData("nobody", "", 0, "Access denied", "unknown key")]
    [InlineData("node", "node-pw", 0, "Access denied", "unknown key")]
    [InlineData("alice", "alice-pw", 1, "Access denied", "in the future")]
    [InlineData("alice", "alice-pw", -1, "Session too short", "has expired")]
    public async Task A_refusal_logs_its_cause_and_no_secret(string key, string secret, int hoursAhead, string error, string cause)
    {
        foreach (string mechanism in Mechanisms)
        {
            await using BrokerFixture broker = await StartAsync();
            using SocketClient client = await broker.ConnectClientAsync();
            SaslAuthenticateResponse response = await LogInAsync(client, mechanism, Sign(mechanism, _clock.GetUtcNow().AddHours(hoursAhead), key, secret));
            Assert.Equal(ErrorCode.SaslAuthenticationFailed, response.ErrorCode);
            Assert.EndsWith($"]: {error}", response.ErrorMessage);
            await AssertClosedAsync(broker, client, cause);
        }
    }

    [Theory]
    [InlineData(Msk)]
    [InlineData(Bearer)]
    public async Task A_signature_can_be_reused_until_it_expires_and_its_sessions_end_then(string mechanism)
    {
        await using BrokerFixture broker = await StartAsync();
        using SocketClient renewing = await broker.ConnectClientAsync();
        using SocketClient idle = await broker.ConnectClientAsync();
        string login = Sign(mechanism, _clock.GetUtcNow(), "alice", "alice-pw");
        Assert.Equal(ErrorCode.None, (await LogInAsync(idle, mechanism, login)).ErrorCode);
        Assert.Equal(ErrorCode.None, (await LogInAsync(renewing, mechanism, login)).ErrorCode);

        // The broker starts a session after it has sent the login's response.
        await idle.AskAsync<MetadataRequest, MetadataResponse>(new(), 12);
        _clock.Advance(TimeSpan.FromSeconds(600));
        Assert.InRange((await LogInAsync(renewing, mechanism, login)).SessionLifetimeMs, 1, 300_000);
        Assert.Single((await idle.AskAsync<MetadataRequest, MetadataResponse>(new(), 12)).Brokers);

        _clock.Advance(TimeSpan.FromSeconds(360));
        Assert.EndsWith("Session too short", (await LogInAsync(renewing, mechanism, login)).ErrorMessage);
        await idle.SendAsync(TestClient.Encode(ApiKey.Metadata, 12, 9, body => body.Write(new MetadataRequest(), 12)));
        await AssertClosedAsync(broker, idle, "its session or token has expired");
    }

    [Theory]
    [InlineData(Msk)]
    [InlineData(Bearer)]
    public async Task A_reauthentication_with_another_key_is_refused(string mechanism)
    {
        await using BrokerFixture broker = await StartAsync();
        using SocketClient client = await broker.ConnectClientAsync();
        await LogInAsync(client, mechanism, Sign(mechanism, _clock.GetUtcNow(), "alice", "alice-pw"));
        await LogInAsync(client, mechanism, Sign(mechanism, _clock.GetUtcNow(), "bob", "bob-pw"));
        await AssertClosedAsync(broker, client, "Cannot change principals during re-authentication from User.alice: User.bob");
    }

    [Fact]
    public async Task HTTP_refuses_a_valid_token()
    {
        var defaults = SettingReader.Of(new Dictionary<string, string>());
        var mechanism = new IamMechanism(Bearer, new Dictionary<string, string> { ["app"] = "secret" }, _clock);
        var server = new SaslServer(new SaslConfig(defaults, defaults), [mechanism], null, _ => false, _clock);
        var request = IamRequest.Sign("localhost", "us-east-1", new IamCredentials("app", "secret", null), _clock.GetUtcNow());
        var logins = new HttpLogins(() => server, () => MetadataImage.Empty);
        Assert.Null(await logins.CheckAsync($"Bearer {IamToken.Write(request, "test")}", TestContext.Current.CancellationToken));
    }

    private static async Task<SaslAuthenticateResponse> LogInAsync(SocketClient client, string mechanism, string login)
    {
        await client.ChooseAsync(mechanism);
        return await client.AuthenticateAsync(Wrap(mechanism, login));
    }

    private static async Task AssertClosedAsync(BrokerFixture broker, SocketClient client, string cause)
    {
        Assert.Null(await client.ReadFrameAsync());
        await Eventually.True(() => broker.Loggers.Lines.Any(line => line.Text.Contains(cause)));
        Assert.All(broker.Loggers.Lines, line => Assert.DoesNotMatch(@"\b(alice|bob|node|wrong)-pw|temporary|\w{40}", line.Text));
    }

    private Task<BrokerFixture> StartAsync()
    {
        var options = BrokerFixture.Options(new MemoryStorage(_clock), new LevelLoggers(), SaslBroker.Settings(Enable, Users));
        return BrokerFixture.StartAsync(options with { ClientTime = _clock });
    }
}
