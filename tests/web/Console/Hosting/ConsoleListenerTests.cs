using System.Buffers.Text;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Compat.Brokers.Hosting;
using Compat.Client.Cluster;
using Compat.Security.Sasl;
using Compat.Web.Console.Api;
using Compat.Web.Console.Hosting;
using Compat.Web.Tests.Console.Clients;
using Compat.Wire.Messages;

namespace Compat.Web.Tests.Console.Hosting;

public class ConsoleListenerTests
{
    [Theory]
    [InlineData("PLAINTEXT", null)]
    [InlineData("SSL", "CN=carol")]
    [InlineData("SASL_PLAINTEXT", "alice")]
    [InlineData("SASL_SSL", "alice")]
    public async Task The_user_is_the_one_that_a_Kafka_client_of_the_listener_would_be(string protocol, string? user)
    {
        using X509Certificate2 server = CreateCertificate("localhost");
        using X509Certificate2 carol = CreateCertificate("carol");
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync(
            $"listeners={protocol}://localhost:0", $"inter.broker.listener.name={protocol}", "socket.request.max.bytes=2147483647", "sasl.enabled.mechanisms=PLAIN",
            """sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="alice-pw";""", "connection.failed.authentication.delay.ms=1",
            "ssl.keystore.type=PEM", $"ssl.keystore.certificate.chain={server.ExportCertificatePem()}", $"ssl.keystore.key={server.GetECDsaPrivateKey()!.ExportECPrivateKeyPem()}",
            "ssl.truststore.type=PEM", $"ssl.truststore.certificates={carol.ExportCertificatePem()}", "ssl.client.auth=required");
        string url = kafka.Brokers[0].ConsoleUrl!;
        using var http = new ConsoleHttp(url, new SocketsHttpHandler
        {
            UseProxy = false,
            SslOptions = { ClientCertificates = [carol.ForTls()], RemoteCertificateValidationCallback = (_, shown, _, _) => server.Equals(shown) },
        });

        HttpStatusCode withoutLogin = user == "alice" ? HttpStatusCode.Unauthorized : HttpStatusCode.OK;
        Assert.Equal(withoutLogin, (await http.GetAsync("/")).StatusCode);
        Assert.Equal(withoutLogin, (await http.As("alice", "wrong").AskAsync("GET", "")).Status);
        Assert.Equal(user, (await http.As("alice", "alice-pw").JsonAsync("")).GetProperty("user").GetString());
        Assert.Equal(user == "alice", kafka.Log.Lines.Any(line => line.StartsWith("An HTTP login", StringComparison.Ordinal)));
        Assert.EndsWith($"; console {url}", kafka.Brokers[0].DescribeStart(TimeSpan.Zero), StringComparison.Ordinal);
        if (protocol.EndsWith("SSL", StringComparison.Ordinal))
        {
            Assert.Equal("This port needs TLS. Use https://.\r\n", await (await http.GetAsync(url.Replace("https", "http", StringComparison.Ordinal))).Content.ReadAsStringAsync());
        }
    }

    [Fact]
    public async Task A_client_without_a_certificate_is_told_to_set_a_key_store()
    {
        using X509Certificate2 server = CreateCertificate("localhost");
        using X509Certificate2 carol = CreateCertificate("carol");
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync(
            "listeners=SSL://localhost:0", "inter.broker.listener.name=SSL", "ssl.keystore.type=PEM",
            $"ssl.keystore.certificate.chain={server.ExportCertificatePem()}", $"ssl.keystore.key={server.GetECDsaPrivateKey()!.ExportECPrivateKeyPem()}",
            "ssl.truststore.type=PEM", $"ssl.truststore.certificates={carol.ExportCertificatePem()}", "ssl.client.auth=required");
        RemoteCertificateValidationCallback isServer = (_, shown, _, _) => server.Equals(shown);
        using var http = new ConsoleHttp(kafka.Brokers[0].ConsoleUrl!, new SocketsHttpHandler
        {
            UseProxy = false,
            SslOptions = { ClientCertificates = [carol.ForTls()], RemoteCertificateValidationCallback = isServer },
        });
        using var socket = new TcpClient("localhost", kafka.Brokers[0].Listeners[0].Port);
        await using var tls = new SslStream(socket.GetStream(), leaveInnerStreamOpen: false, isServer);

        // Only before TLS 1.3 does the client's handshake fail too.
        await tls.AuthenticateAsClientAsync("localhost").ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        JsonElement failed = await http.UntilAsync("requests?failed=true", "requests.0.reason", "tls");
        Assert.Equal("ssl.keystore.location", failed.At("requests.0.setting"));
        Assert.EndsWith("the TLS handshake failed: it showed no certificate.", failed.At("requests.0.message"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3600, HttpStatusCode.OK)]
    [InlineData(-3600, HttpStatusCode.Unauthorized)]
    public async Task A_bearer_token_is_checked_and_the_browser_is_not_asked_for_a_password(int secondsLeft, HttpStatusCode expected)
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync(
            "listeners=SASL_PLAINTEXT://localhost:0", "inter.broker.listener.name=SASL_PLAINTEXT", "sasl.enabled.mechanisms=OAUTHBEARER",
            "listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;");
        ConsoleHttp http = kafka.HttpOf(user: null);
        Assert.Equal("Bearer", (await http.GetAsync("")).Headers.WwwAuthenticate.Single().Scheme);

        byte[] claims = Encoding.UTF8.GetBytes($$"""{"sub":"alice","exp":{{DateTimeOffset.UtcNow.ToUnixTimeSeconds() + secondsLeft}}}""");
        http.DefaultRequestHeaders.Authorization = new("Bearer", $"{Base64Url.EncodeToString("""{"alg":"none"}"""u8)}.{Base64Url.EncodeToString(claims)}.");

        Assert.Equal(expected, (await http.AskAsync("GET", "")).Status);
    }

    [Fact]
    public async Task A_browser_gets_a_failed_login_as_text_and_the_API_keeps_JSON()
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync(ConsoleFixture.Secure);
        ConsoleHttp browser = kafka.HttpOf(user: null).As("admin", "wrong");
        browser.DefaultRequestHeaders.Accept.ParseAdd("text/html,*/*;q=0.8");

        using HttpResponseMessage page = await browser.GetAsync("/");

        Assert.Equal(HttpStatusCode.Unauthorized, page.StatusCode);
        Assert.Equal("Basic", page.Headers.WwwAuthenticate.Single().Scheme);
        Assert.Equal("text/plain", page.Content.Headers.ContentType?.MediaType);
        Assert.StartsWith("You are not logged in.\nLog in as a user", await page.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal("SASL_AUTHENTICATION_FAILED", (await browser.AskAsync("GET", "")).Json.GetProperty("error").GetString());
    }

    [Fact]
    public async Task A_deleted_user_loses_its_polls_and_its_stream()
    {
        await using ConsoleFixture kafka = await TestRoutes.StartAsync(1, ConsoleFixture.Secure, TestRoutes.AddStream);
        await AlterAsync(new()
        {
            Upsertions = [new() { Name = "dora", Mechanism = 1, Iterations = 4096, Salt = new byte[] { 1 }, SaltedPassword = ScramHash.Sha256.SaltedPassword("dora-pw", [1], 4096) }],
        });
        ConsoleHttp dora = kafka.HttpOf("dora");
        await Eventually.True(async () => (await dora.AskAsync("GET", "")).Status == HttpStatusCode.OK);
        using var rows = new StreamReader(await dora.GetStreamAsync("stream"));

        await AlterAsync(new() { Deletions = [new() { Name = "dora", Mechanism = 1 }] });

        Assert.Contains("SASL_AUTHENTICATION_FAILED", await rows.ReadToEndAsync(), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Unauthorized, (await dora.AskAsync("GET", "")).Status);

        Task AlterAsync(AlterUserScramCredentialsRequest request) => kafka.Client.SendAsync(Destination.Controller, request);
    }

    [Fact]
    public async Task SCRAM_passwords_without_TLS_are_taken_only_from_this_machine()
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync(
            "listeners=SASL_PLAINTEXT://127.0.0.1:0", "inter.broker.listener.name=SASL_PLAINTEXT", "sasl.enabled.mechanisms=SCRAM-SHA-256",
            """sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required user_alice="alice-pw";""");
        ConsoleHttp alice = kafka.HttpOf("alice");
        await alice.JsonAsync("");
        var remote = new Compat.Brokers.Transport.ConnectionInfo(1, "SASL_PLAINTEXT", IPEndPoint.Parse("192.0.2.1:9092"), IPEndPoint.Parse("192.0.2.2:5000"))
        {
            Protocol = Platform.Network.SecurityProtocol.SaslPlaintext,
        };

        Compat.Brokers.Security.HttpLogins logins = kafka.Brokers[0].Parts.Console.LoginsOf(remote)!;

        Assert.False(logins.TakesPasswords);
        Assert.Null(await logins.CheckAsync(alice.DefaultRequestHeaders.Authorization!.ToString(), default));
    }

    [Fact]
    public async Task A_controller_listener_and_a_console_that_is_off_close_the_connection()
    {
        await using ConsoleFixture off = await ConsoleFixture.StartAsync("console.access=off");
        await using ConsoleFixture cluster = await ConsoleFixture.StartAsync(2);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });

        Assert.Null(off.Brokers[0].ConsoleUrl);
        await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync($"http://localhost:{off.Brokers[0].Listeners[0].Port}"));
        await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync($"http://localhost:{cluster.Brokers[0].ControllerListeners[0].Port}"));
    }

    [Fact]
    public async Task A_request_may_arrive_byte_by_byte()
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync();
        using var client = new TcpClient("localhost", kafka.Brokers[0].Listeners[0].Port) { NoDelay = true };
        foreach (byte letter in "GET /api/v1/ HTTP/1.0\r\n\r\n"u8.ToArray())
        {
            await client.GetStream().WriteAsync(new[] { letter });
        }

        Assert.StartsWith("HTTP/1.1 200", await new StreamReader(client.GetStream()).ReadToEndAsync(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Needs", "Time")]
    public async Task An_idle_console_is_released_and_starts_again()
    {
        var time = new IdleClock();
        List<CancellationTokenSource> states = [];
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync(1, [], options => options with
        {
            Time = time,
            CreateConsole = host =>
            {
                RouteTable routes = RouteList.Create(host);
                states.Add(routes.Own(new CancellationTokenSource()));
                return new ConsoleSite(routes);
            },
        });
        ConsoleHost console = kafka.Brokers[0].Parts.Console;
        Assert.False(console.IsActive);
        using (ConsoleHttp http = kafka.HttpOf())
        {
            await http.JsonAsync("");
            Assert.Null(time.Expire);
        }

        await Eventually.True(() => time.Expire is not null);
        time.Expire!(null);

        Assert.False(console.IsActive);
        await Eventually.True(() => Record.Exception(() => states[0].Token) is ObjectDisposedException);
        await kafka.HttpOf().JsonAsync("");
        Assert.Equal(2, states.Count);
    }

    private static X509Certificate2 CreateCertificate(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256).CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(365));
    }

    /// <summary>The real clock, except that the test ends the console's idle time.</summary>
    private sealed class IdleClock : TimeProvider
    {
        public TimerCallback? Expire { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            bool isIdle = state?.ToString() == $"{typeof(ConsoleHost)}()";
            Expire = isIdle ? _ => callback(state) : Expire;
            return base.CreateTimer(callback, state, isIdle ? Timeout.InfiniteTimeSpan : dueTime, period);
        }
    }
}
