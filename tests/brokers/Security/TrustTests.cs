using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Compat.Brokers.Tests.Configuration;
using Compat.Brokers.Tests.Hosting;
using Compat.Platform.Files;
using Compat.Security.Configuration;
using Compat.Security.Tests;
using Compat.Security.Tls;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Security;

/// <summary>Which certificates a trust store admits. The expectations are those of Java's trust manager.</summary>
public sealed class TrustTests : IDisposable
{
    private static readonly string[] Listener = ["listeners=SSL://localhost:0", "inter.broker.listener.name=SSL", "ssl.client.auth=required", .. TestStores.KeyStore("PEM")];

    private readonly TemporaryDirectory _directory = new();

    [Theory]
    [InlineData("marked.p12", "alice", "localhost")]
    [InlineData("marked-legacy.p12", "alice", "localhost")]
    [InlineData("server.p12", "localhost")]
    [InlineData("server.jks", "localhost")]
    public void A_store_with_a_key_trusts_its_certificate_and_marked_entries_but_not_its_issuer(string store, params string[] expected) => Assert.Equal(
        expected,
        StoreReader.ReadTrusted(new StoreConfig("PKCS12", TestStores.PathOf(store), TestStores.Password, null), new SettingFiles())
            .Select(certificate => certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false)).Order());

    [Fact]
    public void A_key_for_Windows_keeps_its_intermediate_authority_but_not_its_root()
    {
        using X509Certificate2 root = Issue("root", isAuthority: true);
        using X509Certificate2 intermediate = Issue("intermediate", root, isAuthority: true);
        using X509Certificate2 own = Issue("broker", intermediate);

        KeyAndChain key = StoreReader.ForWindows(new KeyAndChain(own, [intermediate, root]));

        using X509Certificate2 stored = key.Certificate;
        Assert.True(stored.HasPrivateKey);
        Assert.Equal(intermediate, Assert.Single(key.Chain));
    }

    [Fact]
    public async Task A_trust_store_may_have_hundreds_of_certificates()
    {
        X509Certificate2[] authorities = [.. Enumerable.Range(0, 300).Select(i => Issue($"authority {i}, OU={new string('u', 60)}, O={new string('o', 60)}, L={new string('l', 120)}", isAuthority: true))];
        string file = Path.Combine(_directory.Path, "many.p12");
        await File.WriteAllBytesAsync(file, new X509Certificate2Collection(Array.ConvertAll(authorities, WithoutKey)).Export(X509ContentType.Pkcs12, "pw")!);
        await using BrokerFixture broker = await BrokerFixture.StartAsync([.. Listener, $"ssl.truststore.location={file}", "ssl.truststore.password=pw"]);

        await AskAsync(broker, SystemFeatures.NewestTls, Context(Issue("alice", authorities[^1])));
    }

    [Theory]
    [InlineData(SslProtocols.Tls12)]
    [InlineData(SslProtocols.Tls13)]
    public async Task A_client_of_an_intermediate_authority_connects_again(SslProtocols version)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The client would add its intermediate authority to the user's certificate store.");
        SystemFeatures.RequireTls(version);
        X509Certificate2 root = Issue("root", isAuthority: true);
        X509Certificate2 intermediate = Issue("intermediate", root, isAuthority: true);
        await using BrokerFixture broker = await StartAsync(root);
        SslStreamCertificateContext client = Context(Issue("alice", intermediate), intermediate);

        for (int i = 0; i < 3; i++)
        {
            await AskAsync(broker, version, client);
        }
    }

    [Fact]
    public async Task The_dates_of_trusted_entries_are_not_checked()
    {
        X509Certificate2 root = Issue("root", isAuthority: true, isExpired: true);
        X509Certificate2 pinned = Issue("pinned", isExpired: true);
        X509Certificate2 intermediate = Issue("intermediate", Issue("unknown", isAuthority: true), isAuthority: true, isExpired: true);
        await using BrokerFixture broker = await StartAsync(root, pinned, intermediate);

        await AskAsync(broker, SystemFeatures.NewestTls, Context(pinned));
        await AskAsync(broker, SystemFeatures.NewestTls, Context(Issue("alice", root)));
        await AskAsync(broker, SystemFeatures.NewestTls, Context(Issue("bob", intermediate)));
    }

    [Fact]
    public void Certificates_that_only_resemble_trusted_ones_are_refused()
    {
        X509Certificate2 root = Issue("root", isAuthority: true);
        X509Certificate2 pinned = Issue("pinned");
        X509Certificate2 intermediate = Issue("intermediate", Issue("unknown", isAuthority: true), isAuthority: true);
        var anchors = new TrustAnchors([WithoutKey(root), WithoutKey(pinned), WithoutKey(intermediate)]);
        X509Certificate2 sameNameAndSerial = Issue("root", isAuthority: true);
        X509Certificate2 expired = Issue("expired", root, isAuthority: true, isExpired: true);
        X509Certificate2[] refused =
        [
            sameNameAndSerial, Issue("admin", sameNameAndSerial), Issue("pinned"), Issue("admin", pinned), Issue("admin", Issue("intermediate", isAuthority: true)),
            Issue("admin", root, isExpired: true), Issue("admin", intermediate, isExpired: true), Issue("admin", expired),
        ];

        Assert.Equal(X509ChainStatusFlags.NoError, anchors.FaultsOfClient(Issue("admin", root), []));
        Assert.All(refused, certificate => Assert.NotEqual(X509ChainStatusFlags.NoError, anchors.FaultsOfClient(certificate, [sameNameAndSerial, expired])));
    }

    [Theory]
    [InlineData(SslProtocols.Tls12, "stranger", "alert unknown ca")]
    [InlineData(SslProtocols.Tls13, "stranger", "alert unknown ca")]
    [InlineData(SslProtocols.Tls13, "expired", "alert certificate expired")]
    [InlineData(SslProtocols.Tls13, "none", "alert certificate required")]
    public async Task A_refused_client_gets_an_alert(SslProtocols version, string kind, string expected)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The texts are OpenSSL's.");
        X509Certificate2 root = Issue("root", isAuthority: true);
        await using BrokerFixture broker = await StartAsync(root);

        Exception refusal = await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            using SslStream client = await ConnectAsync(broker, version, kind == "none" ? null : Context(kind == "expired" ? Issue("alice", root, isExpired: true) : Issue("alice")));
            await client.ReadExactlyAsync(new byte[1]);
        });

        Assert.Contains(expected, refusal.GetBaseException().Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Obsolete_protocol_versions_are_accepted_and_not_offered()
    {
        TlsConfig config = TestConfig.Load([.. Listener, "ssl.enabled.protocols=TLSv1.2,TLSv1.1,TLSv1"]).Security!.ByListener["SSL"].Tls!;
        Assert.Equal((true, false), (config.Offers12, config.Offers13));
    }

    public void Dispose() => _directory.Dispose();

    /// <summary>All have the same serial number.</summary>
    private static X509Certificate2 Issue(string name, X509Certificate2? issuer = null, bool isAuthority = false, bool isExpired = false)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, critical: true));
        using X509Certificate2 bare = request.Create(
            issuer?.SubjectName ?? request.SubjectName, X509SignatureGenerator.CreateForECDsa(issuer?.GetECDsaPrivateKey() ?? key),
            DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(isExpired ? 1 : 200), [1]);
        return bare.CopyWithPrivateKey(key);
    }

    private static X509Certificate2 WithoutKey(X509Certificate2 certificate) => X509CertificateLoader.LoadCertificate(certificate.RawData);

    private static SslStreamCertificateContext Context(X509Certificate2 certificate, params X509Certificate2[] issuers) =>
        SslStreamCertificateContext.Create(certificate.ForTls(), [.. issuers], offline: true);

    private static Task<BrokerFixture> StartAsync(params X509Certificate2[] trusted) =>
        BrokerFixture.StartAsync([.. Listener, $"ssl.truststore.certificates={string.Concat(trusted.Select(certificate => certificate.ExportCertificatePem()))}"]);

    private static async Task AskAsync(BrokerFixture broker, SslProtocols version, SslStreamCertificateContext certificate)
    {
        using SslStream client = await ConnectAsync(broker, version, certificate);
        Assert.NotEmpty((await TlsTests.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(client, new(), 0)).ApiKeys);
    }

    private static async Task<SslStream> ConnectAsync(BrokerFixture broker, SslProtocols version, SslStreamCertificateContext? certificate)
    {
        TcpClient socket = await broker.ConnectAsync();
        var client = new SslStream(socket.GetStream());
        await client.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "localhost",
            EnabledSslProtocols = version,
            CertificateChainPolicy = new TrustAnchors([TestStores.Authority]).CreatePolicy(),
            ClientCertificateContext = certificate,
        });
        return client;
    }
}
