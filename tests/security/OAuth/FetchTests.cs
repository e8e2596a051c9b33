using System.Net;
using System.Net.Sockets;
using System.Text;
using Compat.Brokers.Tests.Configuration;
using Compat.Brokers.Tests.Hosting;
using Compat.Platform;
using Compat.Platform.Files;
using Compat.Security.Configuration;
using Compat.Security.OAuth;
using Compat.Security.Tls;
using Compat.Text.Settings;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Security.Tests.OAuth;

/// <summary>What nodes ask identity providers for: keys and tokens of their own.</summary>
public sealed class FetchTests : IDisposable
{
    private static readonly SigningAlgorithm Algorithm = SigningAlgorithm.Find("RS256")!;

    private readonly LevelLoggers _loggers = new();
    private readonly TemporaryDirectory _directory = new();

    [Fact]
    public async Task Keys_are_read_again_in_time_and_for_an_unknown_one()
    {
        await using IdentityProvider provider = new();
        WatchedTime time = new();
        using FetchedKeys keys = Fetch(provider, time);
        string first = provider.Sign();
        Assert.Single(await FindAsync(keys, first));
        Assert.Equal(1, provider.CountOf("/keys"));
        await time.UntilTimersAsync(TimeSpan.FromHours(1));

        // The provider has another key from now on: the first token of it waits for that, and unknown ones after it do not.
        provider.Key = TestSigningKey.Rsa("second");
        provider.Keys = provider.Key.PublicSet();
        Assert.Single(await FindAsync(keys, provider.Sign()));
        Assert.Empty(await FindAsync(keys, first));
        for (int i = 0; i < 20; i++)
        {
            Assert.Empty(await FindAsync(keys, TestSigningKey.Rsa($"made up {i}", pair: "made up").Sign(IdentityProvider.Claims("eve", time.GetUtcNow(), provider.Life))));
        }

        Assert.Equal(2, provider.CountOf("/keys"));
        await time.UntilTimersAsync(TimeSpan.FromHours(1), count: 2);
        time.Advance(TimeSpan.FromHours(1));
        await Eventually.True(() => provider.CountOf("/keys") == 3);
    }

    /// <summary>The answer that is on its way may be older than the key.</summary>
    [Fact]
    public async Task All_clients_with_a_new_key_wait_for_the_answer_that_has_it()
    {
        await using IdentityProvider provider = new();
        FakeTimeProvider time = new();
        using FetchedKeys keys = Fetch(provider, time);
        Assert.Single(await FindAsync(keys, provider.Sign()));
        TaskCompletionSource ready = new();
        provider.Ready = ready.Task;
        await Eventually.True(() => provider.CountOf("/keys") == 2, time, TimeSpan.FromHours(1));

        provider.Key = TestSigningKey.Rsa("second");
        provider.Keys = provider.Key.PublicSet();
        string token = provider.Sign();
        Task<IReadOnlyList<SigningKey>>[] waiting = [FindAsync(keys, token).AsTask(), FindAsync(keys, token).AsTask()];
        ready.SetResult();
        Assert.All(await Task.WhenAll(waiting), found => Assert.Single(found));
        Assert.Equal(3, provider.CountOf("/keys"));
    }

    [Fact]
    public async Task A_provider_that_fails_is_asked_again_and_its_former_keys_hold()
    {
        await using IdentityProvider provider = new() { Status = "503 Busy" };
        WatchedTime time = new();
        using FetchedKeys keys = Fetch(provider, time);
        ValueTask<IReadOnlyList<SigningKey>> waiting = FindAsync(keys, provider.Sign());
        TimeSpan backoff = TimeSpan.FromMilliseconds(100);
        await time.UntilTimersAsync(backoff);
        provider.Status = "200 OK";
        time.Advance(backoff);
        await Eventually.True(() => waiting.IsCompleted);
        Assert.Single(await waiting);
        Assert.Single(_loggers.Lines, line => line.Text.Contains("cannot be read", StringComparison.Ordinal));

        provider.Status = "302 Found";
        int asked = provider.CountOf("/keys");
        await time.UntilTimersAsync(TimeSpan.FromHours(1));
        time.Advance(TimeSpan.FromHours(1));
        await Eventually.True(() => keys.Problem is not null, time, TimeSpan.FromMilliseconds(10));
        Assert.True(provider.CountOf("/keys") > asked);
        Assert.Contains("302, and redirections are not followed", keys.Problem, StringComparison.Ordinal);
        Assert.Single(await FindAsync(keys, provider.Sign()));
    }

    [Fact]
    public async Task A_client_does_not_wait_for_ever_for_keys()
    {
        await using IdentityProvider provider = new() { Status = "503 Busy" };
        FakeTimeProvider time = new();
        using FetchedKeys keys = Fetch(provider, time);
        ValueTask<IReadOnlyList<SigningKey>> waiting = FindAsync(keys, TestSigningKey.Rsa("k").Sign(IdentityProvider.Claims("a", time.GetUtcNow(), TimeSpan.FromHours(1))));
        await Eventually.True(() => waiting.IsCompleted, time, TimeSpan.FromMilliseconds(100));
        Assert.Empty(await waiting);
        await Eventually.True(() => keys.Problem is not null);
        Assert.Contains("503", keys.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keys_in_a_file_are_read_again_when_it_changes()
    {
        TestSigningKey first = TestSigningKey.Rsa("a");
        TestSigningKey second = TestSigningKey.Rsa("b");
        string path = Path.Combine(_directory.Path, "keys.json");
        await File.WriteAllTextAsync(path, first.PublicSet());
        var keys = new KeyFile(new SettingFiles(), path);
        string token = second.Sign(IdentityProvider.Claims("a", DateTimeOffset.UtcNow, TimeSpan.FromHours(1)));
        Assert.Empty(await FindAsync(keys, token));
        foreach ((string text, int found) in new[] { (second.PublicSet(), 1), ("{", 1), (first.PublicSet(), 0) })
        {
            DateTime age = File.GetLastWriteTimeUtc(path);
            await File.WriteAllTextAsync(path, text);
            File.SetLastWriteTimeUtc(path, age.AddSeconds(1));
            Assert.Equal(found, (await FindAsync(keys, token)).Count);
        }

        Assert.Contains(path, Assert.Throws<FormatException>(() => new KeyFile(new SettingFiles(), TestStores.PathOf("ca.pem"))).Message.Replace(TestStores.PathOf("ca.pem"), path, StringComparison.Ordinal), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("trust.jks", true)]
    [InlineData(null, false)]
    public async Task With_https_the_provider_has_to_be_trusted(string? store, bool isTrusted)
    {
        await using IdentityProvider provider = new(TestStores.Stranger);
        Dictionary<string, string> options = store is null ? [] : new() { ["ssl.truststore.location"] = TestStores.PathOf(store), ["ssl.truststore.password"] = TestStores.Password };
        var tls = new TlsSettings("test", new TlsConfig(SettingReader.Of(options)), isServed: false, new SettingFiles(), TimeProvider.System, NullLogger.Instance);
        ProviderReply reply = await GetAsync(new ProviderClient(tls, TimeProvider.System), $"{provider.Url}/keys");
        Assert.Equal(isTrusted, reply.Problem is null);
        Assert.Equal(isTrusted ? 1 : 0, provider.Requests.Count);
        Assert.True(isTrusted || reply.Problem!.Contains("not trusted", StringComparison.Ordinal), reply.Problem);
    }

    [Fact]
    public async Task Endless_interim_answers_and_large_bodies_are_refused()
    {
        Assert.Equal(0, (await ReplyToAsync(string.Concat(Enumerable.Repeat("HTTP/1.1 100 Continue\r\n\r\n", 40_000)) + "HTTP/1.1 200 OK\r\n\r\n")).Status);
        Assert.Equal(ProviderClient.MostBytes, (await ReplyToAsync("HTTP/1.1 200 OK\r\n\r\n" + new string('a', ProviderClient.MostBytes))).Body.Length);
        Assert.Contains("too large", (await ReplyToAsync("HTTP/1.1 200 OK\r\n\r\n" + new string('a', ProviderClient.MostBytes + 1))).Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_read_timeout_replaces_the_connect_timeout_once_connected()
    {
        await using IdentityProvider provider = new() { Ready = new TaskCompletionSource().Task };
        FakeTimeProvider time = new();
        Task<ProviderReply> reply = GetAsync(new ProviderClient(null, time, TimeSpan.FromDays(1), TimeSpan.FromSeconds(1)), $"{provider.Url}/keys");
        await Eventually.True(() => provider.CountOf("/keys") == 1);
        time.Advance(TimeSpan.FromSeconds(1));
        await Eventually.True(() => reply.IsCompleted);
        Assert.Equal("no answer in time", (await reply).Problem);
    }

    [Theory]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nab", "ab")]
    [InlineData("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.0 200 OK\r\ncontent-length:2\r\n\r\nabc", "ab")]
    [InlineData("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2;x=y\r\nab\r\n1\r\nc\r\n0\r\n\r\n", "abc")]
    [InlineData("HTTP/1.1 201 Created\r\n\r\nabc", "abc")]
    [InlineData("HTTP/1.1 401 No\r\nContent-Length: 41\r\n\r\n{\"error\":\"invalid_client\\n\",\"x\":\"secret\"} ", null, "it answers with 401 (invalid_client)")]
    [InlineData("HTTP/1.1 500 No\r\n\r\n<html>", null, "it answers with 500")]
    [InlineData("SSH-2.0\r\n\r\n", null, "its answer is not HTTP")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nab", null, "it ended the connection without an answer")]
    [InlineData("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nx\r\n", null, "its answer is not HTTP")]
    public async Task An_answer_is_read_or_its_problem_named(string text, string? body, string? problem = null)
    {
        ProviderReply reply = await ReplyToAsync(text);
        Assert.Equal(problem, reply.Problem);
        Assert.True(body is null || Encoding.UTF8.GetString(reply.Body) == body);
    }

    [Fact]
    public async Task A_node_gets_its_token_by_its_id_and_secret_and_keeps_it()
    {
        await using IdentityProvider provider = new();
        FakeTimeProvider time = new(DateTimeOffset.UtcNow);
        TokenSource source = SourceOf(provider, time, "sasl.oauthbearer.client.credentials.client.id=node", "sasl.oauthbearer.client.credentials.client.secret=s:e c", "sasl.oauthbearer.scope=a b", "sasl.login.connect.timeout.ms=0", "sasl.login.read.timeout.ms=0");
        (byte[]? Message, string? Problem)[] shown = await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => source.ShowAsync().AsTask()));
        Assert.All(shown, each => Assert.Equal(shown[0].Message, each.Message));

        string request = Assert.Single(provider.Requests);
        Assert.Contains($"Authorization: Basic {Convert.ToBase64String("node:s:e c"u8)}\r\n", request, StringComparison.Ordinal);
        Assert.EndsWith("\r\n\r\ngrant_type=client_credentials&scope=a%20b", request, StringComparison.Ordinal);
        time.Advance(TimeSpan.FromMinutes(52));
        await source.ShowAsync();
        Assert.Equal(2, provider.Requests.Count);

        // While the provider is away the former token does, until it ends.
        provider.Status = "400 No";
        time.Advance(TimeSpan.FromMinutes(7));
        Assert.NotNull((await source.ShowAsync()).Message);
        time.Advance(TimeSpan.FromMinutes(20));
        (byte[]? message, string? problem) = await source.ShowAsync();
        Assert.Null(message);
        Assert.Equal("this node has no token: it answers with 400", problem);
    }

    [Fact]
    public async Task Id_and_secret_are_form_encoded_on_request()
    {
        const string Prefix = "sasl.oauthbearer.client.credentials.client";
        await using IdentityProvider provider = new();
        string[] settings = [$"{Prefix}.id=urn:node", $"{Prefix}.secret=a+b/c d=", "sasl.oauthbearer.header.urlencode=true"];

        await SourceOf(provider, TimeProvider.System, settings).ShowAsync();

        string credentials = Convert.ToBase64String("urn%3Anode:a%2Bb%2Fc+d%3D"u8);
        Assert.Contains($"Authorization: Basic {credentials}\r\n", Assert.Single(provider.Requests), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ES256", false)]
    [InlineData("RS256", true)]
    public async Task Or_by_an_assertion_that_it_signs(string algorithm, bool isEncrypted)
    {
        const string Passphrase = "pass-phrase";
        await using IdentityProvider provider = new();
        string key = Path.Combine(_directory.Path, "key.pem");
        string template = Path.Combine(_directory.Path, "template.json");
        using System.Security.Cryptography.AsymmetricAlgorithm pair = algorithm == "ES256"
            ? System.Security.Cryptography.ECDsa.Create(System.Security.Cryptography.ECCurve.NamedCurves.nistP256) : System.Security.Cryptography.RSA.Create(2048);
        await File.WriteAllTextAsync(key, isEncrypted
            ? pair.ExportEncryptedPkcs8PrivateKeyPem(Passphrase, new(System.Security.Cryptography.PbeEncryptionAlgorithm.Aes256Cbc, System.Security.Cryptography.HashAlgorithmName.SHA256, 1000))
            : pair.ExportPkcs8PrivateKeyPem());
        await File.WriteAllTextAsync(template, """{"header":{"kid":"mine","alg":"none"},"payload":{"sub":"from-template","roles":["a"]}}""");
        TokenSource source = SourceOf(
            provider, TimeProvider.System, ["sasl.oauthbearer.jwt.retriever.class=org.apache.kafka.common.security.oauthbearer.JwtBearerJwtRetriever",
            $"sasl.oauthbearer.assertion.algorithm={algorithm}", $"sasl.oauthbearer.assertion.private.key.file={key}", $"sasl.oauthbearer.assertion.template.file={template}",
            "sasl.oauthbearer.assertion.claim.iss=node", "sasl.oauthbearer.assertion.claim.sub=node", "sasl.oauthbearer.assertion.claim.jti.include=true",
            $"{OAuthConfig.AllowedFiles}={key},{template}", .. isEncrypted ? [$"sasl.oauthbearer.assertion.private.key.passphrase={Passphrase}"] : Array.Empty<string>()]);
        Assert.Null((await source.ShowAsync()).Problem);

        string form = Assert.Single(provider.Requests).Split("\r\n\r\n")[1];
        Assert.StartsWith("grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer&assertion=", form, StringComparison.Ordinal);
        WebToken assertion = WebToken.TryRead(form.Split("&assertion=")[1])!;
        Assert.Equal((algorithm, "mine", "node", "from-template"), (assertion.Algorithm, assertion.KeyId, assertion.Text("iss"), assertion.Text("sub")));
        Assert.True(assertion.Has("jti") && assertion.Time("exp") - assertion.Time("nbf") == TimeSpan.FromSeconds(360));
        Assert.True(pair is System.Security.Cryptography.ECDsa ecdsa
            ? ecdsa.VerifyData(assertion.SignedText, assertion.Signature, System.Security.Cryptography.HashAlgorithmName.SHA256)
            : ((System.Security.Cryptography.RSA)pair).VerifyData(
                assertion.SignedText, assertion.Signature, System.Security.Cryptography.HashAlgorithmName.SHA256, System.Security.Cryptography.RSASignaturePadding.Pkcs1));
    }

    public void Dispose() => _directory.Dispose();

    private static async Task<ProviderReply> GetAsync(ProviderClient client, string url)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        return await client.SendAsync(request, CancellationToken.None);
    }

    /// <summary>What the client makes of a server that sends a text and then ends the connection.</summary>
    private static async Task<ProviderReply> ReplyToAsync(string text)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Task<ProviderReply> reply = GetAsync(new ProviderClient(null, new FakeTimeProvider()), $"http://{listener.LocalEndpoint}/");
        using Socket socket = await listener.AcceptSocketAsync();
        try
        {
            await socket.SendAsync(Encoding.UTF8.GetBytes(text));
            socket.Shutdown(SocketShutdown.Send);
        }
        catch (SocketException)
        {
            // The client has refused the rest.
        }

        return await reply;
    }

    private static ValueTask<IReadOnlyList<SigningKey>> FindAsync(IKeySource keys, string token) => keys.FindAsync(WebToken.TryRead(token)!, Algorithm);

    private FetchedKeys Fetch(IdentityProvider provider, FakeTimeProvider time) => new(
        new KeysConfig(new Uri($"{provider.Url}/keys"), TimeSpan.FromHours(1), new Backoff(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(1))),
        new ProviderClient(null, TimeProvider.System), time, _loggers.CreateLogger(""));

    private static TokenSource SourceOf(IdentityProvider provider, TimeProvider time, params string[] settings)
    {
        string url = $"{provider.Url}/token";
        OAuthConfig config = TestConfig.Load(
            ["listeners=SASL_PLAINTEXT://:9092", "inter.broker.listener.name=SASL_PLAINTEXT", "sasl.enabled.mechanisms=OAUTHBEARER", $"sasl.oauthbearer.token.endpoint.url={url}",
                $"{OAuthConfig.AllowedUrls}={url}", .. settings]).Security!.ByListener["SASL_PLAINTEXT"].Sasl!.OAuth!;
        return new OAuthParts("test", new SettingFiles(), time, NullLogger.Instance).TokensOf(config, null);
    }
}
