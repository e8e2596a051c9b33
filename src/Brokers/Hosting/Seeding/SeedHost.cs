using System.Net;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Transport;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Coordination.Transactions;
using Compat.Log;
using Compat.Platform;
using Compat.Platform.Background;
using Compat.Platform.Files;
using Compat.Platform.Network;
using Compat.Platform.Processes;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Hosting;

/// <summary>The parts of a started broker that seed data is applied to.</summary>
public sealed class SeedHost(Broker broker)
{
    /// <summary>The file in the first broker's first log directory that names the topics of an unfinished load.</summary>
    public const string MarksFile = "unfinished-topics";

    private const string ClientId = "compat-seed";

    // Far from the ids of the console's connections, which count down from 0.
    private long _lastConnectionId = long.MinValue;

    /// <summary>The broker's id.</summary>
    public int NodeId => broker.Parts.NodeId;

    /// <summary>The broker's metadata.</summary>
    public MetadataLoader Metadata => broker.Parts.Loader;

    /// <summary>The channel to the active controller.</summary>
    public IControllerChannel Controller => broker.Parts.Metadata.Channel;

    /// <summary>The broker's logs.</summary>
    public LogManager Logs => broker.Parts.Logs;

    /// <summary>This node's controller, which need not be the active one.</summary>
    public QuorumController OwnController => broker.Parts.Controller;

    /// <summary>The broker's transaction coordinator.</summary>
    public TransactionCoordinator Transactions => broker.Parts.Transactions;

    /// <summary>The path of the file that names the topics of an unfinished load.</summary>
    public static string MarksPathOf(BrokerConfig first) => Path.Combine(first.Storage.LogDirs[0], MarksFile);

    /// <summary>Whether the first broker's settings name seed data, or an earlier start has left a load unfinished.</summary>
    public static bool HasWork(BrokerConfig first, IStorage storage) => first.Seed.From.Count > 0 || first.Seed.Topics.Length > 0 || storage.FileExists(MarksPathOf(first));

    /// <summary>A client whose connections are in memory. It passes all ACL checks of brokers that have a <see cref="StartGate"/>.</summary>
    public static KafkaClient CreateClient(IReadOnlyList<SeedHost> hosts, TimeSpan timeout)
    {
        BrokerOptions options = hosts[0].Options;
        var network = new Network(hosts);

        // The machine's clock, because a test's clock may be frozen.
        return new KafkaClient(
            new PeerNetwork(network, new PeerOptions { ClientId = ClientId, SoftwareVersion = StartLine.Version }, HostMachine.Time),
            new ClientOptions { Directory = network, ClientId = ClientId, Timeout = timeout, RequestTimeout = timeout, Backoff = Backoff.FromMilliseconds(5, 50) },
            HostMachine.Time,
            options.CreateRandom());
    }

    /// <summary>This broker's replica of a partition; null if it has none.</summary>
    public Partition? FindReplica(string topic, int partition) => broker.Parts.Partitions.TryGet(topic, partition, out Partition? found) ? found : null;

    private BrokerOptions Options => broker.Options;

    private MemoryChannel Connect()
    {
        // All brokers have the inter-broker listener, so its metadata lists them all.
        ListenerEndpoint listener = broker.Listeners.FirstOrDefault(each => each.Name == broker.Config.Listeners.InterBrokerListenerName) ?? broker.Listeners[0];
        (MemoryChannel client, MemoryChannel server) = MemoryChannel.CreatePair(new IPEndPoint(IPAddress.Loopback, 0), new IPEndPoint(IPAddress.Loopback, listener.Port));
        var info = new ConnectionInfo(Interlocked.Increment(ref _lastConnectionId), listener.Name, server.LocalEndPoint, server.RemoteEndPoint)
        {
            Protocol = listener.Protocol,
            Principal = Options.Gate?.Principal ?? Principal.Anonymous,
            IsFromConsole = true,
        };
        var connection = new Connection(server, info, broker.Config.Connections.MaxRequestBytes, broker.Dispatcher, Options.Time, Options.Loggers.CreateLogger<SeedHost>());
        Options.Time.StartWork("seed connection", OnFailure.Continue, connection.RunAsync);
        return client;
    }

    /// <summary>The brokers of this process. The port of an endpoint is the broker's id.</summary>
    private sealed class Network(IReadOnlyList<SeedHost> hosts) : IBrokerDirectory, IChannelDialer
    {
        public int? PickBroker() => hosts[0].NodeId;

        public BrokerEndpoint? EndpointOf(int brokerId) => hosts.Any(host => host.NodeId == brokerId) ? new BrokerEndpoint("", "broker", brokerId, 0) : null;

        public ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation) =>
            new(new DialResult(hosts.First(each => each.NodeId == port).Connect(), null));
    }
}
