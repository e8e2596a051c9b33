using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Compat.Brokers.Tests.Configuration;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Security;
using Compat.Brokers.Tests.Transport;
using Compat.Security.Sasl;
using Compat.Security.Tests;
using Compat.Testing.Tests.Registry;
using Compat.Text.Settings;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Testing.Tests.Registry.RegistryHttp;

namespace Compat.Server.Tests.Registry;

public class RegistrySecurityTests
{
    private const string Http = "schema.registry.listeners=http://127.0.0.1:0";
    private const string Https = "schema.registry.listeners=https://127.0.0.1:0";
    private const string Authorizer = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    [Theory]
    [InlineData(null, HttpStatusCode.Unauthorized)]
    [InlineData("schema.registry.security.listener=plaintext", HttpStatusCode.OK)]
    public async Task One_listener_with_logins_closes_the_registry_unless_another_is_named(string? choice, HttpStatusCode expected)
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync([Http, "listeners=PLAINTEXT://localhost:0,SASL_PLAINTEXT://127.0.0.1:0", choice ?? Http]);
        using var registry = new RegistryHttp(broker.Broker.RegistryUrls[0]);

        Assert.Equal(expected, await registry.StatusOfAsync("/subjects"));
        Assert.Equal(expected, await registry.As("alice", "wrong").StatusOfAsync("/subjects"));
        Assert.Equal(expected, await registry.As("alice\0alice", "alice-pw").StatusOfAsync("/subjects"));
        Assert.Equal(HttpStatusCode.OK, await registry.As("alice", "alice-pw").StatusOfAsync("/subjects"));
    }

    [Fact]
    public async Task A_changed_or_deleted_SCRAM_password_stops_working_at_once()
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync(Http);
        using var registry = new RegistryHttp(broker.Broker.RegistryUrls[0]);
        using SocketClient admin = await broker.LogInAsync();

        await AlterAsync(Password("first:pw"));
        Assert.Equal(HttpStatusCode.OK, await registry.As("dora", "first:pw").StatusOfAsync("/subjects"));
        await AlterAsync(Password("second"));
        Assert.Equal(HttpStatusCode.Unauthorized, await registry.StatusOfAsync("/subjects"));
        Assert.Equal(HttpStatusCode.OK, await registry.As("dora", "second").StatusOfAsync("/subjects"));
        await AlterAsync(new() { Deletions = [new() { Name = "dora", Mechanism = 1 }] });
        Assert.Equal(HttpStatusCode.Unauthorized, await registry.StatusOfAsync("/subjects"));

        Task AlterAsync(AlterUserScramCredentialsRequest request) => admin.AskAsync<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse>(request, 0);

        static AlterUserScramCredentialsRequest Password(string password) => new()
        {
            Upsertions = [new() { Name = "dora", Mechanism = 1, Iterations = 4096, Salt = new byte[] { 1 }, SaltedPassword = ScramHash.Sha256.SaltedPassword(password, [1], 4096) }],
        };
    }

    [Theory]
    [InlineData(3600, HttpStatusCode.OK)]
    [InlineData(-3600, HttpStatusCode.Unauthorized)]
    public async Task A_bearer_token_is_checked_as_OAUTHBEARER_checks_it(int secondsLeft, HttpStatusCode expected)
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync(
            Http,
            "sasl.enabled.mechanisms=OAUTHBEARER",
            "listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;");
        using var registry = new RegistryHttp(broker.Broker.RegistryUrls[0]);
        byte[] claims = System.Text.Encoding.UTF8.GetBytes($$"""{"sub":"alice","exp":{{DateTimeOffset.UtcNow.ToUnixTimeSeconds() + secondsLeft}}}""");
        registry.DefaultRequestHeaders.Authorization = new("Bearer", $"{Base64Url.EncodeToString("""{"alg":"none"}"""u8)}.{Base64Url.EncodeToString(claims)}.");

        Assert.Equal(expected, await registry.StatusOfAsync("/subjects"));
    }

    [Fact]
    public async Task A_subject_has_the_ACLs_of_its_topic()
    {
        await using BrokerFixture broker = await SaslBroker.StartAsync(Http, Authorizer, "super.users=User:admin");
        using var registry = new RegistryHttp(broker.Broker.RegistryUrls[0]);
        int secret = await registry.As("admin", "admin-pw").RegisterAsync("salaries-value", Schema("Secret"));
        using SocketClient admin = await broker.ConnectClientAsync();
        await admin.ChooseAsync();
        await admin.AuthenticateAsync("\0admin\0admin-pw");
        CreateAclsRequest.AclCreation rule = new()
        {
            ResourceType = (sbyte)AclResourceType.Topic,
            ResourceName = "orders",
            ResourcePatternType = 3,
            Principal = "User:alice",
            Host = "127.0.0.1",
            Operation = (sbyte)AclOperation.Write,
            PermissionType = 3,
        };
        await admin.AskAsync<CreateAclsRequest, CreateAclsResponse>(new() { Creations = [rule] }, 3);

        int id = await registry.As("alice", "alice-pw").RegisterAsync("orders-value", Schema("Order"));
        await registry.RegisterAsync("orders-key", Schema("Key"));

        Assert.Equal(Schema("Order"), await registry.FindAsync(id));
        Assert.Equal("""["orders-key","orders-value"]""", await registry.GetStringAsync("/subjects"));
        Assert.NotEqual(HttpStatusCode.OK, await registry.StatusOfAsync($"/schemas/ids/{secret}"));
        Assert.Equal(HttpStatusCode.Forbidden, (await registry.TryRegisterAsync("salaries-value", Schema("Secret"))).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await registry.AskAsync(HttpMethod.Delete, "/subjects/orders-key")).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await registry.AskAsync(HttpMethod.Put, "/config", new { compatibility = "NONE" })).Status);
    }

    [Fact]
    public async Task Https_on_a_plaintext_broker_takes_the_broker_s_key_store()
    {
        Assert.Contains("no key store", (await Assert.ThrowsAsync<BrokerStartException>(() => BrokerFixture.StartAsync(Https))).Message, StringComparison.Ordinal);

        await using BrokerFixture broker = await BrokerFixture.StartAsync([Https, .. TestStores.KeyStore("PEM")]);
        using RegistryHttp registry = OverTls(broker, certificate: null);
        Assert.Equal(1, await registry.RegisterAsync("a", Schema("A")));
    }

    [Fact]
    public async Task A_listener_that_requires_certificates_requires_them_of_the_registry_s_clients()
    {
        using X509Certificate2 alice = TestStores.Alice;
        string[] settings = ["listeners=SSL://localhost:0", "inter.broker.listener.name=SSL", "ssl.client.auth=required", .. TestStores.KeyStore("PEM"), .. TestStores.TrustStore("PEM")];
        Assert.Contains("need https", Assert.Throws<ConfigException>(() => TestConfig.Load([Http, .. settings])).Message, StringComparison.Ordinal);

        await using BrokerFixture broker = await BrokerFixture.StartAsync([Https, Authorizer, "ssl.principal.mapping.rules=RULE:^.*$/certified/", "super.users=User:certified", .. settings]);
        using RegistryHttp known = OverTls(broker, alice);
        using RegistryHttp unknown = OverTls(broker, certificate: null);

        Assert.Equal(1, await known.RegisterAsync("a", Schema("A")));
        await Assert.ThrowsAsync<HttpRequestException>(() => unknown.FindAsync(1));
    }

    private static RegistryHttp OverTls(BrokerFixture broker, X509Certificate2? certificate) => new(broker.Broker.RegistryUrls[0], new SocketsHttpHandler
    {
        SslOptions = { RemoteCertificateValidationCallback = (_, shown, _, _) => shown is not null, ClientCertificates = certificate is null ? null : [certificate] },
    });
}
