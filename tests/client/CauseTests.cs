using System.Net.Sockets;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Platform.Files;
using Compat.Platform.Network;
using Compat.Security.Tls;
using Compat.Testing;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Time.Testing;
using static Compat.Client.Tests.Clients;

namespace Compat.Client.Tests;

/// <summary>Logins, and what a user reads when a connection fails.</summary>
public sealed class CauseTests : IDisposable
{
    private const string NoRetry = "default.api.timeout.ms=0";
    private const string Alice = "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=\"alice\" password=\"secret\";";

    private readonly string _directory = Directory.CreateTempSubdirectory("compat-client-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_closed_port_is_named_at_each_retry_and_at_the_deadline()
    {
        using var dead = new ClosedPort();
        List<string> warnings = [];
        var time = new FakeTimeProvider();

        // The pause is longer than the backoff of a connection, so no attempt waits.
        TimeSpan pause = TimeSpan.FromSeconds(1);
        void OnRetry(KafkaException error)
        {
            warnings.Add(error.Message);
            time.Advance(pause);
        }

        string[] settings = ["default.api.timeout.ms=3000", "request.timeout.ms=60000", "retry.backoff.ms=0"];
        await using KafkaClient client = Connect(dead.Address, settings, onRetry: OnRetry, time: time);
        string cause = $"nothing listens on {dead.Address}";
        Assert.Equal(cause, (await Assert.ThrowsAsync<KafkaException>(() => client.ConnectAsync())).Message);
        time.Advance(pause);
        KafkaException timeout = await Assert.ThrowsAsync<KafkaException>(() => client.DescribeTopicsAsync(null));
        Assert.Equal((ErrorCode.RequestTimedOut, $"timed out after 3000 ms: {cause}"), (timeout.Error, timeout.Message));
        Assert.Equal([cause, cause, cause], warnings);
    }

    [Fact]
    public async Task An_advertised_name_that_does_not_resolve_is_named()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Settings = Pairs("advertised.listeners=PLAINTEXT://kafka:9092") });
        using var dialer = new NoResolver();
        await using KafkaClient client = Connect(kafka.BootstrapServers, [NoRetry], dialer);
        Assert.EndsWith(
            "broker 1 advertises kafka:9092, which cannot be reached from here: the name does not resolve",
            (await Assert.ThrowsAsync<KafkaException>(() => client.ListGroupsAsync())).Message);
        await using KafkaClient direct = Connect("kafka:9092", [NoRetry], dialer);
        Assert.Equal("kafka:9092: the name does not resolve", (await Assert.ThrowsAsync<KafkaException>(() => direct.ConnectAsync())).Message);
    }

    [Fact]
    public async Task A_silent_broker_is_named_and_a_slow_one_is_awaited()
    {
        await using TestKafka kafka = await StartAsync();
        await using KafkaClient client = kafka.Connect(NoRetry);
        await client.ConnectAsync();
        KafkaFault hold = kafka.Faults.On(Api.ListGroups).Hold();
        KafkaException silent = await Assert.ThrowsAsync<KafkaException>(
            () => client.SendAsync(Destination.Any, client.Request(new ListGroupsRequest()) with { Timeout = TimeSpan.FromMilliseconds(50) }));
        Assert.EndsWith($"{kafka.BootstrapServers}: no answer to ListGroups within 50 ms", silent.Message);

        await hold.HitAsync();
        Task<ListGroupsResponse> slow = client.SendAsync(Destination.Any, new ListGroupsRequest());
        await hold.HitAsync(2);
        hold.Release();
        Assert.Equal(ErrorCode.None, (await slow).ErrorCode);
    }

    [Theory]
    [InlineData("PLAINTEXT", "SSL", "that port does not speak TLS; set security.protocol=PLAINTEXT")]
    [InlineData("SASL_PLAINTEXT", "SASL_SSL", "that port does not speak TLS; set security.protocol=SASL_PLAINTEXT")]
    [InlineData("PLAINTEXT", "SASL_PLAINTEXT", "that port does not use SASL; set security.protocol=PLAINTEXT")]
    [InlineData("SSL", "PLAINTEXT", "that port expects TLS")]
    [InlineData("SASL_SSL", "SASL_PLAINTEXT", "that port expects TLS")]
    [InlineData("SASL_PLAINTEXT", "PLAINTEXT", "that port expects SASL; set security.protocol=SASL_PLAINTEXT, sasl.mechanism=PLAIN or SCRAM-SHA-256")]
    [InlineData("SASL_SSL", "SSL", "that port expects SASL; set security.protocol=SASL_SSL")]
    public async Task A_wrong_protocol_fails_at_once(string listener, string chosen, string cause)
    {
        await using TestKafka kafka = await StartSecuredAsync(listener);
        await AssertFailsAsync(kafka, ErrorCode.InvalidConfig, cause, [$"security.protocol={chosen}", Alice, .. Trust]);
    }

    [Fact]
    public async Task Wrong_credentials_fail_at_once()
    {
        await using TestKafka kafka = await StartSecuredAsync("SASL_SSL");
        string[] secured = ["security.protocol=SASL_SSL", .. Trust];
        await AssertFailsAsync(kafka, ErrorCode.SaslAuthenticationFailed, "wrong user name or password", [.. secured, Alice.Replace("secret", "guess")]);
        await AssertFailsAsync(kafka, ErrorCode.SaslAuthenticationFailed, "wrong user name or password", [.. secured, Alice, "sasl.mechanism=SCRAM-SHA-256"]);
        await AssertFailsAsync(kafka, ErrorCode.InvalidConfig, "does not offer SCRAM-SHA-512", [.. secured, Alice, "sasl.mechanism=SCRAM-SHA-512"]);
        await AssertFailsAsync(kafka, ErrorCode.InvalidConfig, "check ssl.truststore", ["security.protocol=SASL_SSL", Alice]);
    }

    [Fact]
    public async Task A_missing_client_certificate_fails_every_time_without_a_hang()
    {
        await using TestKafka kafka = await StartSecuredAsync("SSL", "ssl.client.auth=required");

        // The alert races with the first request.
        for (int i = 0; i < 8; i++)
        {
            await AssertFailsAsync(kafka, ErrorCode.InvalidConfig, "requires a client certificate", ["security.protocol=SSL", .. Trust])
                .WaitAsync(Eventually.Patience);
        }
    }

    [Theory]
    [InlineData("TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384")]
    [InlineData("TLS_AES_256_GCM_SHA384")]
    public async Task Cipher_suites_of_only_one_TLS_version_work_on_both_sides(string suites)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "other systems choose the suites");
        await using TestKafka kafka = await StartSecuredAsync("SSL", $"ssl.cipher.suites={suites}");
        await using KafkaClient client = kafka.Connect(["security.protocol=SSL", $"ssl.cipher.suites={suites}", .. Trust]);
        Assert.Empty(await client.ListGroupsAsync());
    }

    [Fact]
    public async Task Each_kind_of_login_works_over_TLS()
    {
        await using TestKafka kafka = await StartSecuredAsync("SASL_SSL");
        string[] secured = ["security.protocol=sasl_ssl", .. Trust];
        string file = Path.Combine(_directory, "jaas.conf");
        await File.WriteAllTextAsync(file, $"KafkaClient {{ {Alice.Split('=', 2)[1]} }};");
        await using KafkaClient plain = kafka.Connect([.. secured, $"java.security.auth.login.config={file}"]);
        CreateDelegationTokenResponse token = await plain.SendAsync(Destination.Any, new CreateDelegationTokenRequest { MaxLifetimeMs = -1 });
        Assert.Equal((ErrorCode.None, "alice"), (token.ErrorCode, token.PrincipalName));

        string login = $"username=\"{token.TokenId}\" password=\"{Convert.ToBase64String(token.Hmac.Span)}\" tokenauth=\"true\"";
        await using KafkaClient delegated = kafka.Connect([.. secured, "sasl.mechanism=SCRAM-SHA-256", $"sasl.jaas.config=ScramLoginModule required {login};"]);
        await delegated.WriteAsync(["a"]);
        await using KafkaClient bearer = kafka.Connect(
            [.. secured, "sasl.mechanism=OAUTHBEARER", "sasl.jaas.config=OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=\"bob\";"]);
        Assert.Equal(1, await bearer.ListOffsetAsync(First, OffsetRequests.Latest));
    }

    [Theory]
    [InlineData("security.protocol=TLS", "use one of PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL")]
    [InlineData("security.protocol=SASL_PLAINTEXT", "needs a login module with username and password")]
    [InlineData("request.timeout.ms=soon", "Invalid value soon for configuration request.timeout.ms: use a whole number")]
    public void A_bad_setting_says_what_to_write(string setting, string message) =>
        Assert.Contains(message, Assert.Throws<FormatException>(() => Connect("localhost:1", [setting])).Message);

    [Fact]
    public void Addresses_are_read_as_in_Java()
    {
        Assert.Equal([("a", 1), ("::1", 2), ("b", 3), ("localhost", 4)], Settings("x=a:1, [::1]:2,SSL://b:3,:4,").Addresses("x"));
        Assert.All(["x=", "x=host", "x=host:70000"], line => Assert.Contains("use HOST:PORT", Assert.Throws<FormatException>(() => Settings(line).Addresses("x")).Message));
    }

    private string[] Trust => ["ssl.truststore.type=PEM", $"ssl.truststore.location={Authority.AuthorityFile}"];

    private OwnAuthority Authority => new(new SettingFiles(), _directory, TimeProvider.System);

    private static async Task AssertFailsAsync(TestKafka kafka, ErrorCode error, string cause, string[] settings)
    {
        await using KafkaClient client = kafka.Connect(settings);
        KafkaException failure = await Assert.ThrowsAsync<KafkaException>(() => client.DescribeTopicsAsync(null));
        Assert.Contains(cause, failure.Message);
        Assert.Equal(error, failure.Error);
    }

    private async Task<TestKafka> StartSecuredAsync(string protocol, string setting = "ssl.client.auth=none")
    {
        await Authority.PrepareAsync(["localhost", "127.0.0.1"]);
        const string Prefix = "listener.name.plaintext.";
        return await TestKafka.StartAsync(new TestKafkaOptions
        {
            Settings = Pairs(
                $"listener.security.protocol.map=PLAINTEXT:{protocol},CONTROLLER:PLAINTEXT",
                setting,
                "ssl.keystore.type=PEM",
                $"ssl.keystore.location={Authority.ServerFile}",
                "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,OAUTHBEARER",
                "sasl.mechanism.inter.broker.protocol=PLAIN",
                "connection.failed.authentication.delay.ms=0",
                "delegation.token.secret.key=key",
                $"{Prefix}plain.{Alice.TrimEnd(';')} user_alice=\"secret\";",
                $"{Prefix}scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;",
                $"{Prefix}oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=\"broker\";"),
        });
    }

    /// <summary>Fails for the name "kafka" as a resolver does, without asking one.</summary>
    private sealed class NoResolver : IChannelDialer, IDisposable
    {
        private readonly SocketChannelDialer _sockets = new(new SocketOptions(-1, -1, 0));

        public ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation) =>
            host == "kafka" ? new(new DialResult(null, "Name or service not known") { Error = SocketError.HostNotFound }) : _sockets.DialAsync(host, port, cancellation);

        public void Dispose() => _sockets.Dispose();
    }
}
