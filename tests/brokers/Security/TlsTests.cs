using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Compat.Brokers.Tests.Configuration;
using Compat.Brokers.Tests.Data;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Platform.Files;
using Compat.Security.Configuration;
using Compat.Security.Tests;
using Compat.Security.Tls;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Brokers.Tests.Security;

public class TlsTests
{
    private static readonly string[] Listener = ["listeners=SSL://localhost:0", "inter.broker.listener.name=SSL"];

    public static TheoryData<string, SslProtocols> Stores => new()
    {
        { "JKS", SslProtocols.Tls12 },
        { "JKS", SslProtocols.Tls13 },
        { "PKCS12", SystemFeatures.NewestTls },
        { "PKCS12 called JKS", SystemFeatures.NewestTls },
        { "PEM", SslProtocols.Tls12 },
        { "encrypted PEM", SystemFeatures.NewestTls },
        { "PEM in settings", SystemFeatures.NewestTls },
        { "PEM without its type", SystemFeatures.NewestTls },
        { "PEM of Windows, in UTF-16", SystemFeatures.NewestTls },
        { "PEM with its chain before it", SystemFeatures.NewestTls },
    };

    [Theory]
    [MemberData(nameof(Stores))]
    public async Task Clients_trust_the_certificate_of_each_kind_of_store(string store, SslProtocols version)
    {
        await using BrokerFixture broker = await BrokerFixture.StartAsync([.. Listener, .. TestStores.KeyStore(store)]);
        using SslStream client = await ConnectAsync(broker, version, certificate: null);
        Assert.Equal(version, client.SslProtocol);
        Assert.NotEmpty((await AskAsync<ApiVersionsRequest, ApiVersionsResponse>(client, new(), 0)).ApiKeys);
        Assert.Equal("User:ANONYMOUS", Assert.Single(broker.Broker.Server.Connections.Connections).Info.Principal.ToString());
    }

    /// <summary>Larger than what is encrypted at a time, and than what a socket takes, with a client that is slow to read.</summary>
    [Fact]
    public async Task Large_requests_and_answers_arrive_whole()
    {
        await using BrokerFixture broker = await BrokerFixture.StartAsync([.. Listener, .. TestStores.KeyStore("PEM"), "message.max.bytes=20000000", "socket.send.buffer.bytes=20000"]);
        using SslStream client = await ConnectAsync(broker, SystemFeatures.NewestTls, certificate: null);
        byte[] batch = DataFixture.BatchAt(1, new string('x', 8_000_000));
        await AskAsync<MetadataRequest, MetadataResponse>(client, new() { Topics = [new() { Name = "t" }], AllowAutoTopicCreation = true }, 9);
        ProduceResponse produced = await AskAsync<ProduceRequest, ProduceResponse>(
            client, new() { Acks = -1, TimeoutMs = 30000, TopicData = [new() { Name = "t", PartitionData = [new() { Index = 0, Records = batch }] }] }, 9);
        Assert.Equal(ErrorCode.None, produced.Responses[0].PartitionResponses[0].ErrorCode);

        for (int i = 0; i < 3; i++)
        {
            FetchResponse fetched = await AskAsync<FetchRequest, FetchResponse>(
                client,
                new() { MaxBytes = 50_000_000, Topics = [new() { Topic = "t", Partitions = [new() { Partition = 0, PartitionMaxBytes = 50_000_000 }] }] },
                11);
            ReadOnlyMemory<byte> records = fetched.Responses[0].Partitions[0].Records.Memory;
            Assert.Equal(batch.Length, records.Length);
            Assert.True(records.Span[61..].SequenceEqual(batch.AsSpan(61)));
        }
    }

    /// <summary>Records of all sizes, which end where the client likes: in the midst of a length, or with the first bytes of the next request.</summary>
    [Theory]
    [InlineData(SslProtocols.Tls12, 1)]
    [InlineData(SslProtocols.Tls13, 2)]
    [InlineData(SslProtocols.Tls13, 3)]
    public async Task Requests_arrive_whole_however_the_client_cuts_them(SslProtocols version, int seed)
    {
        await using BrokerFixture broker = await BrokerFixture.StartAsync([.. Listener, .. TestStores.KeyStore("PEM")]);
        using SslStream client = await ConnectAsync(broker, version, certificate: null);
        await AskAsync<MetadataRequest, MetadataResponse>(client, new() { Topics = [new() { Name = "t" }], AllowAutoTopicCreation = true }, 9);
        int[] sizes = [700_000, 10, 40_000, 900_000, 17_000, 900_000];
        byte[] requests = [.. sizes.SelectMany((size, i) => TestClient.Encode(ApiKey.Produce, 9, i, body => body.Write(
            new ProduceRequest { Acks = -1, TimeoutMs = 30000, TopicData = [new() { Name = "t", PartitionData = [new() { Records = DataFixture.BatchAt(1, new string('x', size)) }] }] }, 9)))];

        Task writing = WriteAsync();
        for (int i = 0; i < sizes.Length; i++)
        {
            // Its checksum is right only if every byte is in its place.
            ProduceResponse produced = await ReadAsync<ProduceResponse>(client, ApiKey.Produce, 9);
            Assert.Equal((ErrorCode.None, i), (produced.Responses[0].PartitionResponses[0].ErrorCode, produced.Responses[0].PartitionResponses[0].BaseOffset));
        }

        await writing;

        async Task WriteAsync()
        {
            var random = new Random(seed);
            for (int start = 0; start < requests.Length;)
            {
                int piece = Math.Min(random.Next(4) switch { 0 => random.Next(1, 10), 1 => random.Next(1, 5_000), 2 => 16 * 1024, _ => random.Next(1, 200_000) }, requests.Length - start);
                await client.WriteAsync(requests.AsMemory(start, piece));
                start += piece;
            }
        }
    }

    [Theory]
    [InlineData("JKS")]
    [InlineData("PKCS12")]
    [InlineData("PEM")]
    public async Task A_client_is_who_its_certificate_says(string trustStore)
    {
        await using BrokerFixture broker = await BrokerFixture.StartAsync([.. Listener, .. TestStores.KeyStore("JKS"), .. TestStores.TrustStore(trustStore), "ssl.client.auth=required"]);
        using (SslStream alice = await ConnectAsync(broker, SystemFeatures.NewestTls, TestStores.Alice))
        {
            await AskAsync<ApiVersionsRequest, ApiVersionsResponse>(alice, new(), 0);
            Assert.Equal("User:CN=alice,OU=Dev,O=Test", Assert.Single(broker.Broker.Server.Connections.Connections).Info.Principal.ToString());
        }

        await AssertRefusedAsync(broker, null, "it showed no certificate");
    }

    [Fact]
    public async Task Where_certificates_are_requested_those_who_have_none_are_anonymous()
    {
        await using BrokerFixture broker = await BrokerFixture.StartAsync(
            [.. Listener, .. TestStores.KeyStore("JKS"), .. TestStores.TrustStore("PEM"), "ssl.client.auth=requested", "ssl.principal.mapping.rules=RULE:^CN=(.*?),OU=Dev.*$/dev-$1/U,DEFAULT"]);
        using SslStream nobody = await ConnectAsync(broker, SslProtocols.Tls12, certificate: null);
        await AskAsync<ApiVersionsRequest, ApiVersionsResponse>(nobody, new(), 0);
        using SslStream alice = await ConnectAsync(broker, SslProtocols.Tls12, TestStores.Alice);
        await AskAsync<ApiVersionsRequest, ApiVersionsResponse>(alice, new(), 0);
        Assert.Equal(["User:ANONYMOUS", "User:DEV-ALICE"], broker.Broker.Server.Connections.Connections.Select(connection => connection.Info.Principal.ToString()).Order());
    }

    /// <summary>A certificate may say where that of its issuer is. Whoever shows it would choose what the broker connects to.</summary>
    [Fact]
    public async Task Nothing_is_fetched_from_where_a_certificate_says()
    {
        await using BrokerFixture broker = await BrokerFixture.StartAsync([.. Listener, .. TestStores.KeyStore("PEM"), .. TestStores.TrustStore("PEM"), "ssl.client.auth=required"]);
        using var elsewhere = new TcpListener(System.Net.IPAddress.Loopback, 0);
        elsewhere.Start();
        using X509Certificate2 certificate = TestStores.WithIssuerAt($"http://{elsewhere.LocalEndpoint}/issuer");
        await AssertRefusedAsync(broker, certificate, "its certificate is not trusted");
        Assert.False(elsewhere.Pending());
    }

    [Fact]
    public async Task A_client_without_TLS_gets_no_byte_and_the_log_says_what_it_needs()
    {
        await using BrokerFixture broker = await BrokerFixture.StartAsync([.. Listener, .. TestStores.KeyStore("PEM")]);
        using SocketClient client = await broker.ConnectClientAsync();
        await client.SendAsync(TestClient.Encode(ApiKey.ApiVersions, 0, 1, body => body.Write(new ApiVersionsRequest(), 0)));
        Assert.Null(await client.ReadFrameAsync());
        Assert.Contains("security.protocol=SSL", Assert.Single(broker.Loggers.Lines, line => line.Text.StartsWith("Closed", StringComparison.Ordinal)).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_handshake_that_fails_is_one_line_with_the_address()
    {
        await using BrokerFixture broker = await BrokerFixture.StartAsync([.. Listener, .. TestStores.KeyStore("PEM")]);
        using SocketClient client = await broker.ConnectClientAsync();
        await client.SendAsync([22, 3, 1, 0, 4, 1, 2, 3, 4]);
        await Eventually.True(() => broker.Loggers.Lines.Any(line => line.Text.Contains("Closed the connection from 127.0.0.1:", StringComparison.Ordinal)
            && line.Text.Contains("the TLS handshake failed", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("there is no key store")]
    [InlineData("no such file", "ssl.keystore.location=/nowhere/server.jks")]
    [InlineData("its password is wrong, or it is damaged", "store=JKS", "ssl.keystore.password=wrong")]
    [InlineData("the password of its key is wrong", "store=JKS", "ssl.key.password=wrong")]
    [InlineData("PKCS12", "store=PKCS12", "ssl.keystore.password=wrong")]
    [InlineData("is encrypted, and ssl.key.password is not set", "store=encrypted PEM", "ssl.key.password=")]
    [InlineData("there is no private key in it", "store=PEM", "ssl.keystore.location=ca.pem")]
    [InlineData("the password of its key is wrong", "store=encrypted PEM", "ssl.key.password=wrong")]
    [InlineData("its key is damaged, or not that of a certificate in it", "store=PEM", "ssl.keystore.location=mixed.pem")]
    [InlineData("openssl pkcs8 -topk8", "store=PEM", "ssl.keystore.location=old-encryption.pem")]
    [InlineData("it is neither a PKCS12 nor a JKS store", "ssl.keystore.location=store.jceks")]
    [InlineData("which is not known", "store=PEM", "ssl.cipher.suites=TLS_NONE")]
    [InlineData("no suite for a TLS version", "store=PEM", "ssl.cipher.suites=TLS_AES_128_GCM_SHA256", "ssl.enabled.protocols=TLSv1.2")]
    [InlineData("no client could complete a TLS handshake", "store=PEM", "ssl.cipher.suites=TLS_DHE_DSS_WITH_AES_128_GCM_SHA256")]
    [InlineData("is not a rule", "store=PEM", "ssl.principal.mapping.rules=RULE:x")]
    public async Task A_broker_that_cannot_protect_its_listener_does_not_start(string expected, params string[] settings)
    {
        bool choosesSuites = settings.Any(setting => setting.StartsWith("ssl.cipher.suites=", StringComparison.Ordinal));
        Assert.SkipWhen(choosesSuites && !OperatingSystem.IsLinux(), "ssl.cipher.suites works on Linux only");
        string[] all = [.. settings.SelectMany(setting => setting.StartsWith("store=", StringComparison.Ordinal) ? TestStores.KeyStore(setting[6..]) : [TestStores.Locate(setting)])];
        BrokerStartException refusal = await Assert.ThrowsAsync<BrokerStartException>(() => BrokerFixture.StartAsync([.. Listener, .. all]));
        Assert.StartsWith("listener SSL uses SSL, which cannot be set up: ", refusal.Message, StringComparison.Ordinal);
        if (expected != "PKCS12")
        {
            Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_new_certificate_needs_no_restart_and_one_that_is_damaged_changes_nothing()
    {
        var files = new ChangingFiles { Current = TestStores.PathOf("server.pem") };
        var time = new FakeTimeProvider();
        TlsConfig config = TestConfig.Load(["listeners=SSL://:9092", "inter.broker.listener.name=SSL", .. TestStores.KeyStore("PEM")]).Security!.ByListener["SSL"].Tls!;
        var log = new ListLogger();
        var settings = new TlsSettings("SSL", config, isServed: true, files, time, log);
        string Shown() => settings.ForServer().ServerCertificateContext!.TargetCertificate.Subject;
        Assert.Contains("localhost", Shown(), StringComparison.Ordinal);

        files.Current = TestStores.PathOf("alice.pem");
        time.Advance(TimeSpan.FromSeconds(11));
        Assert.Contains("alice", Shown(), StringComparison.Ordinal);

        files.Current = TestStores.PathOf("server.jks");
        time.Advance(TimeSpan.FromSeconds(11));
        Assert.Contains("alice", Shown(), StringComparison.Ordinal);
        Assert.Contains("keeps its former certificates", log.Lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void A_certificate_that_was_read_while_it_was_written_is_read_again()
    {
        var files = new ChangingFiles { Current = TestStores.PathOf("server.pem") };
        var time = new FakeTimeProvider();
        TlsConfig config = TestConfig.Load(["listeners=SSL://:9092", "inter.broker.listener.name=SSL", .. TestStores.KeyStore("PEM")]).Security!.ByListener["SSL"].Tls!;
        var settings = new TlsSettings("SSL", config, isServed: true, files, time, new ListLogger());

        files.Current = TestStores.PathOf("server.jks");
        files.AfterRead = () => files.Current = TestStores.PathOf("alice.pem");
        time.Advance(TimeSpan.FromSeconds(11));
        Assert.Contains("localhost", settings.ForServer().ServerCertificateContext!.TargetCertificate.Subject, StringComparison.Ordinal);

        time.Advance(TimeSpan.FromSeconds(11));
        Assert.Contains("alice", settings.ForServer().ServerCertificateContext!.TargetCertificate.Subject, StringComparison.Ordinal);
    }

    [Fact]
    public void A_setting_that_changes_while_a_new_certificate_is_read_holds()
    {
        var files = new ChangingFiles { Current = TestStores.PathOf("server.pem") };
        var time = new FakeTimeProvider();
        TlsConfig config = TestConfig.Load(["listeners=SSL://:9092", "inter.broker.listener.name=SSL", .. TestStores.KeyStore("PEM")]).Security!.ByListener["SSL"].Tls!;
        var settings = new TlsSettings("SSL", config, isServed: true, files, time, new ListLogger());
        files.Current = TestStores.PathOf("alice.pem");
        files.AfterRead = () =>
        {
            files.AfterRead = null;
            settings.Apply(config with { ClientCertificates = ClientCertificates.Required });
        };

        time.Advance(TimeSpan.FromSeconds(11));
        settings.ForServer();

        Assert.True(settings.ForServer().ClientCertificateRequired);
        Assert.Contains("alice", settings.ForServer().ServerCertificateContext!.TargetCertificate.Subject, StringComparison.Ordinal);
    }

    /// <summary>A setting that was changed while the broker runs may come before its file.</summary>
    [Fact]
    public void A_store_that_a_change_names_is_used_as_soon_as_it_is_there()
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("compat-tls-");
        try
        {
            string file = Path.Combine(directory.FullName, "next.pem");
            var time = new FakeTimeProvider();
            TlsConfig config = TestConfig.Load(["listeners=SSL://:9092", "inter.broker.listener.name=SSL", .. TestStores.KeyStore("PEM")]).Security!.ByListener["SSL"].Tls!;
            var settings = new TlsSettings("SSL", config, isServed: true, new SettingFiles(), time, new ListLogger());
            settings.Apply(config with { KeyStore = config.KeyStore with { Location = file } });
            Assert.Contains("localhost", settings.ForServer().ServerCertificateContext!.TargetCertificate.Subject, StringComparison.Ordinal);

            File.Copy(TestStores.PathOf("alice.pem"), file);
            time.Advance(TimeSpan.FromSeconds(11));
            Assert.Contains("alice", settings.ForServer().ServerCertificateContext!.TargetCertificate.Subject, StringComparison.Ordinal);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    internal static async Task<SslStream> ConnectAsync(BrokerFixture broker, SslProtocols version, X509Certificate2? certificate)
    {
        SystemFeatures.RequireTls(version);
        TcpClient socket = await broker.ConnectAsync();
        var client = new SslStream(socket.GetStream());
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.Add(TestStores.Authority);
        await client.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "localhost",
            EnabledSslProtocols = version,
            CertificateChainPolicy = policy,
            ClientCertificateContext = certificate is null ? null : SslStreamCertificateContext.Create(certificate, null, offline: true),
        });
        return client;
    }

    internal static async Task<TResponse> AskAsync<TRequest, TResponse>(SslStream client, TRequest request, short version)
        where TRequest : IWireMessage<TRequest>, IRequest
        where TResponse : IWireMessage<TResponse>
    {
        await client.WriteAsync(TestClient.Encode(TRequest.Key, version, 1, body => body.Write(request, version)));
        return await ReadAsync<TResponse>(client, TRequest.Key, version);
    }

    private static async Task<TResponse> ReadAsync<TResponse>(SslStream client, ApiKey key, short version)
        where TResponse : IWireMessage<TResponse>
    {
        byte[] length = new byte[4];
        await client.ReadExactlyAsync(length).AsTask().WaitAsync(Eventually.Patience);
        byte[] answer = new byte[System.Buffers.Binary.BinaryPrimitives.ReadInt32BigEndian(length)];
        await client.ReadExactlyAsync(answer).AsTask().WaitAsync(Eventually.Patience);
        var reader = new WireReader(answer);
        ResponseHeader.Read(ref reader, key, version);
        return TResponse.Read(ref reader, version);
    }

    private static async Task AssertRefusedAsync(BrokerFixture broker, X509Certificate2? certificate, string expected)
    {
        // With TLS 1.3 the client has finished before the broker looks at what it showed.
        await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            using SslStream client = await ConnectAsync(broker, SystemFeatures.NewestTls, certificate);
            await AskAsync<ApiVersionsRequest, ApiVersionsResponse>(client, new(), 0);
        });
        await Eventually.True(() => broker.Loggers.Lines.Any(line => line.Text.Contains(expected, StringComparison.Ordinal)));
    }

    private sealed class ChangingFiles : SettingFiles
    {
        public required string Current { get; set; }

        public Action? AfterRead { get; set; }

        public override byte[] Read(string path)
        {
            byte[] content = base.Read(Current);
            AfterRead?.Invoke();
            return content;
        }

        public override long LastWriteTicksOf(string path) => Current.GetHashCode(StringComparison.Ordinal);
    }
}
