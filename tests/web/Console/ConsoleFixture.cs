using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Brokers.Hosting;
using Compat.Brokers.Transport;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Platform.Files;
using Compat.Platform.Network;
using Compat.Platform.Processes;
using Compat.Replication.Metadata;
using Compat.Web.Registry.Hosting;
using Compat.Wire;
using Compat.Wire.Messages;
using KafkaBroker = Compat.Brokers.Hosting.Broker;

namespace Compat.Web.Tests.Console;

/// <summary>Brokers with a console, on real sockets and with their files in memory.</summary>
internal sealed class ConsoleFixture : IAsyncDisposable
{
    /// <summary>Settings for logins and ACLs. The users are admin, alice and bob, with the password NAME-pw. Only admin and the brokers have rights.</summary>
    public static readonly string[] Secure =
    [
        "listeners=SASL_PLAINTEXT://localhost:0", "inter.broker.listener.name=SASL_PLAINTEXT", "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256",
        "sasl.mechanism.inter.broker.protocol=PLAIN", "connection.failed.authentication.delay.ms=1",
        """listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="admin-pw" user_admin="admin-pw" user_alice="alice-pw" user_bob="bob-pw";""",
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "listener.security.protocol.map=SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
        "super.users=User:admin;User:ANONYMOUS",
    ];

    private readonly SocketChannelDialer _dialer = new(new SocketOptions(-1, -1, 1));
    private readonly List<IDisposable> _https = [];
    private readonly List<KafkaClient> _clients = [];
    private KafkaClient? _client;
    private ConsoleHttp? _http;

    public List<KafkaBroker> Brokers { get; } = [];

    public TimeProvider Time { get; } = new ConsoleClock();

    public ConsoleDeadlines Deadlines { get; } = new();

    public ListLogger Log { get; } = new();

    /// <summary>The first broker's console, as admin if the listener has logins.</summary>
    public ConsoleHttp Http => _http ??= HttpOf();

    /// <summary>An ordinary Kafka client, as admin if the listener has logins.</summary>
    public KafkaClient Client => _client ??= ClientOf();

    private bool HasLogins => Brokers[0].Listeners[0].Protocol == SecurityProtocol.SaslPlaintext;

    public static Task<ConsoleFixture> StartAsync(params string[] settings) => StartAsync(1, settings);

    public static Task<ConsoleFixture> StartAsync(int brokers, params string[] settings) => StartAsync(brokers, settings, options => options);

    public static async Task<ConsoleFixture> StartAsync(int brokers, string[] settings, Func<BrokerOptions, BrokerOptions> change)
    {
        var inputs = new ConfigInputs
        {
            Host = new HostProfile(IsContainer: false, "/data"),
            Overrides = OverrideSource.Parse(["listeners=PLAINTEXT://localhost:0", "log.dirs=/data", "schema.registry.listeners=", .. settings]),
        };
        var fixture = new ConsoleFixture();
        var storage = new MemoryStorage(TimeProvider.System);
        using var reserved = new ReservedPorts();
        IReadOnlyList<BrokerConfig> configs = brokers == 1
            ? [BrokerConfig.Load(inputs)]
            : LocalCluster.Configure(inputs, brokers, storage, new Random(), reserved: reserved);
        foreach (BrokerConfig config in configs)
        {
            BrokerOptions options = change(new BrokerOptions
            {
                Config = config,
                ReservedPorts = reserved,
                Storage = storage,
                Time = fixture.Time,
                CreateRandom = () => new Random(),
                Loggers = fixture.Log,
                CreateHttpServer = MetricsSite.Create,
                CreateRegistry = RegistrySite.Create,
                CreateConsole = fixture.Deadlines.CreateConsole,
            });
            fixture.Brokers.Add(new KafkaBroker(fixture.Deadlines.ApplyTo(options)));
        }

        await Task.WhenAll(fixture.Brokers.Select(broker => broker.StartAsync()));
        await Eventually.True(() => fixture.Brokers.All(broker => broker.Parts.Image.Cluster.Brokers.Values.Count(each => !each.Fenced) == brokers));
        return fixture;
    }

    /// <summary>The console of the broker at an index. A null user sends no credentials.</summary>
    public ConsoleHttp HttpOf(string? user = "admin", int broker = 0)
    {
        var http = new ConsoleHttp(Brokers[broker].ConsoleUrl!);
        _https.Add(http);
        return user is not null && HasLogins ? http.As(user, $"{user}-pw") : http;
    }

    public KafkaClient ClientOf(string user = "admin", string clientId = "test")
    {
        Dictionary<string, string> values = new() { ["bootstrap.servers"] = string.Join(',', Brokers.Select(broker => $"localhost:{broker.Listeners[0].Port}")), ["client.id"] = clientId };
        if (HasLogins)
        {
            values["security.protocol"] = "SASL_PLAINTEXT";
            values["sasl.mechanism"] = "PLAIN";
            values["sasl.jaas.config"] = $"""org.apache.kafka.common.security.plain.PlainLoginModule required username="{user}" password="{user}-pw";""";
        }

        var settings = new ClientSettings(values);
        _clients.Add(KafkaClient.Create(settings, ClientOptions.From(settings), _dialer, "1.0", Time, new Random(1)));
        return _clients[^1];
    }

    /// <summary>Creates a topic, and waits until every broker knows it.</summary>
    public async Task CreateTopicAsync(string topic, int partitions = 1)
    {
        await Client.CreateTopicAsync(topic, partitions);
        await WaitForTopicAsync(topic);
    }

    /// <summary>Waits until every broker's image has a topic. A leader accepts records even before its own image has it.</summary>
    public Task WaitForTopicAsync(string topic) =>
        Eventually.True(() => Brokers.All(broker => broker.Parts.Image.Topics.TryGet(topic, out _)));

    /// <summary>Waits until every broker can report groups. A group's first request waits only for its own partition.</summary>
    public async Task WaitForGroupCoordinatorsAsync()
    {
        await WaitForTopicAsync(TopicName.ConsumerOffsets);
        await Eventually.True(() => Brokers.All(broker => broker.Parts.Groups.IsLoaded));
    }

    /// <summary>Waits until every broker can list transactions. ListTransactions fails while any partition is loading.</summary>
    public async Task WaitForTransactionCoordinatorsAsync()
    {
        await WaitForTopicAsync(TopicName.TransactionState);
        await Eventually.True(() => Brokers.All(broker => broker.Parts.Transactions.IsLoaded));
    }

    /// <summary>Writes records to a partition.</summary>
    public async Task ProduceAsync(string topic, int partition, params string[] values)
    {
        await using var producer = new Producer(Client, new ProducerOptions());
        foreach (string value in values)
        {
            await producer.SendAsync(new ProducerRecord(topic, null, System.Text.Encoding.UTF8.GetBytes(value)) { Partition = partition });
        }

        await producer.FlushAsync();
    }

    /// <summary>Adds an ACL, and waits until every broker has it.</summary>
    public async Task AllowAsync(string user, AclOperation operation, AclResourceType type, string name = "kafka-cluster", bool isAllowed = true)
    {
        int before = Brokers[0].Parts.Image.AccessRules.ById.Count;
        CreateAclsRequest.AclCreation rule = new()
        {
            ResourceType = (sbyte)type,
            ResourceName = name,
            ResourcePatternType = 3,
            Principal = $"User:{user}",
            Host = "*",
            Operation = (sbyte)operation,
            PermissionType = (sbyte)(isAllowed ? 3 : 2),
        };
        await Client.SendAsync(Destination.Controller, new CreateAclsRequest { Creations = [rule] });
        await Eventually.True(() => Brokers.All(broker => broker.Parts.Image.AccessRules.ById.Count > before));
    }

    public async ValueTask DisposeAsync()
    {
        _https.ForEach(http => http.Dispose());
        foreach (KafkaClient client in _clients)
        {
            await client.DisposeAsync();
        }

        await Task.WhenAll(Brokers.Select(broker => broker.EndAsync(isWholeCluster: true).AsTask()));
        _dialer.Dispose();
    }
}
