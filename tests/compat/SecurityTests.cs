using Compat.Clients.Tests.Broker;
using Compat.Clients.Tests.Drivers;

namespace Compat.Clients.Tests;

/// <summary>Every client by every way to log in, over TLS. What is not said in <see cref="Unable"/>, a test demands.</summary>
public sealed class SecurityTests(SecurityTests.SecuredBroker secured) : IClassFixture<SecurityTests.SecuredBroker>
{
    private const string Certificate = "client certificate";
    private const string Token = "OAUTHBEARER";
    private const string TokenOfProvider = "OAUTHBEARER from a provider";
    private const string UnsignedToken = "OAUTHBEARER unsigned";
    private const string OnlyFromApplication = "the application gets its token";
    private const string WithoutHttp = "the librdkafka of the distribution cannot ask a provider";
    private const int Records = 50;

    private static readonly string Stores = Path.Combine(Paths.Repository, "tests", "security", "Stores");

    private static readonly string[] Ways = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", Token, TokenOfProvider, UnsignedToken, Certificate];

    /// <summary>Why a client cannot, by its name and the way.</summary>
    private static readonly Dictionary<(string Client, string Way), string> Unable = new()
    {
        [("sarama", "SCRAM-SHA-256")] = "it leaves SCRAM to a package of the user's choice",
        [("sarama", "SCRAM-SHA-512")] = "it leaves SCRAM to a package of the user's choice",
        [("kcat", Token)] = "it takes no token from outside",
        [("kcat", TokenOfProvider)] = WithoutHttp,
        [("confluent-python", TokenOfProvider)] = WithoutHttp,
        [("kafka-python", TokenOfProvider)] = OnlyFromApplication,
        [("kafkajs", TokenOfProvider)] = OnlyFromApplication,
        [("sarama", TokenOfProvider)] = OnlyFromApplication,
    };

    public static TheoryData<string, string> Cells
    {
        get
        {
            TheoryData<string, string> cells = [];
            foreach (string client in ClientKinds.All.Select(row => row.Data))
            {
                foreach (string way in Ways)
                {
                    cells.Add(client, way);
                }
            }

            return cells;
        }
    }

    [Theory]
    [MemberData(nameof(Cells))]
    public async Task A_client_logs_in_writes_and_reads(string name, string way)
    {
        if (Unable.TryGetValue((name, way), out string? reason))
        {
            Assert.Skip($"{name} has no {way}: {reason}");
        }

        ClientKind kind = ClientKinds.Named(name);
        string topic = Names.Unique("secure");
        Dictionary<string, string> security = way == Certificate
            ? new() { ["protocol"] = "SSL", ["certificate"] = Path.Combine(Stores, "alice.pem"), ["key"] = Path.Combine(Stores, "alice.pem") }
            : new() { ["protocol"] = "SASL_SSL", ["mechanism"] = way.Split(' ')[0] };
        foreach ((string field, string value) in secured.CredentialsFor(way, isLibrdkafka: name is "dotnet" or "confluent-python" or "kcat"))
        {
            security[field] = value;
        }

        security["ca"] = Path.Combine(Stores, "ca.pem");
        string bootstrap = secured.BootstrapOf(way switch { Certificate => "SSL", UnsignedToken => "UNSIGNED", _ => "SASL_SSL" });

        await using ClientProcess client = await ClientProcess.StartAsync(kind, bootstrap, security);
        Assert.Equal(new BurstResult(Records, 0, "[]"), await client.BurstAsync(topic, Records, "r", partition: 0, size: 1000));
        await client.AssignAsync(topic, [0]);
        await Wait.UntilAsync(() => client.Records.Count >= Records, () => $"{name} reads what it wrote; {client.Evidence}\n{secured.Output}");
    }

    public sealed class SecuredBroker : IAsyncLifetime
    {
        private readonly IdentityProvider _provider = new();
        private BrokerProcess? _process;

        internal string Output => _process!.Output;

        public async ValueTask InitializeAsync()
        {
            const string Users = "required user_alice=\"alice-pw\";";
            _process = await BrokerProcess.StartAsync(new Dictionary<string, string>(SharedBroker.QuickSettings)
            {
                ["listeners"] = "SASL_SSL://127.0.0.1:0,SSL://127.0.0.1:0,UNSIGNED://127.0.0.1:0",
                ["listener.security.protocol.map"] = "SASL_SSL:SASL_SSL,SSL:SSL,UNSIGNED:SASL_SSL",
                ["inter.broker.listener.name"] = "SASL_SSL",
                ["sasl.enabled.mechanisms"] = "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER",
                ["sasl.oauthbearer.jwks.endpoint.url"] = $"{_provider.Url}/keys",
                ["org.apache.kafka.sasl.oauthbearer.allowed.urls"] = $"{_provider.Url}/keys",
                ["sasl.oauthbearer.expected.issuer"] = IdentityProvider.Issuer,
                ["sasl.oauthbearer.expected.audience"] = IdentityProvider.Audience,
                ["listener.name.unsigned.oauthbearer.sasl.server.callback.handler.class"] =
                    "org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler",
                ["sasl.jaas.config"] = $"org.apache.kafka.common.security.plain.PlainLoginModule {Users} org.apache.kafka.common.security.scram.ScramLoginModule {Users}",
                ["ssl.keystore.location"] = Path.Combine(Stores, "server.jks"),
                ["ssl.keystore.password"] = "store-pw",
                ["ssl.key.password"] = "key-pw",
                ["ssl.truststore.location"] = Path.Combine(Stores, "trust.jks"),
                ["ssl.truststore.password"] = "store-pw",
                ["ssl.client.auth"] = "required",
            });
        }

        public async ValueTask DisposeAsync()
        {
            await (_process?.DisposeAsync() ?? ValueTask.CompletedTask);
            await _provider.DisposeAsync();
        }

        /// <summary>What a client shows: a name with its password, a token, or where it gets one.</summary>
        internal Dictionary<string, string> CredentialsFor(string way, bool isLibrdkafka) => way switch
        {
            Certificate => [],
            Token => new() { ["token"] = _provider.Sign() },
            TokenOfProvider => new() { ["endpoint"] = $"{_provider.Url}/token", ["username"] = "alice", ["password"] = "secret" },
            UnsignedToken when isLibrdkafka => new() { ["unsigned"] = "alice" },
            UnsignedToken => new() { ["token"] = _provider.Key.Sign(IdentityProvider.Claims("alice", DateTimeOffset.UtcNow, _provider.Life), new { alg = "none" }, _ => []) },
            _ => new() { ["username"] = "alice", ["password"] = "alice-pw" },
        };

        internal string BootstrapOf(string listener) => _process!.BootstrapOf(listener);
    }
}
