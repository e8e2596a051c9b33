using Compat.Brokers.Hosting;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Platform;
using Compat.Platform.Network;
using Compat.Platform.Processes;
using Compat.Replication.Metadata;

namespace Compat.Testing.Cluster;

/// <summary>The test's own access to its brokers: their metadata, and a client whose connections are in memory and never cut.</summary>
internal sealed class ClusterClient : IBrokerDirectory, IAsyncDisposable
{
    /// <summary>The client id of its requests. Faults and the traffic list ignore them.</summary>
    public const string ClientId = "compat-testing";

    private readonly TestKafka _kafka;
    private readonly Lazy<KafkaClient> _client;

    public ClusterClient(TestKafka kafka) => (_kafka, _client) = (kafka, new(CreateClient));

    /// <summary>Its principal on brokers with access rules.</summary>
    public static Principal Principal { get; } = new("User", ClientId);

    /// <summary>Sends the requests.</summary>
    public KafkaClient Requests => _client.Value;

    /// <summary>The newest metadata that any running broker has.</summary>
    /// <exception cref="InvalidOperationException">None is running.</exception>
    public MetadataImage Image => LatestImage ?? throw NoBrokerRuns();

    /// <summary>The newest metadata that any running broker has; null while none is running.</summary>
    /// <exception cref="ObjectDisposedException">The cluster was disposed of.</exception>
    public MetadataImage? LatestImage
    {
        get
        {
            ObjectDisposedException.ThrowIf(IsDisposed, _kafka);
            return _kafka.Brokers.Select(broker => broker.Awake?.Parts.Image).OfType<MetadataImage>().MaxBy(image => image.Provenance.LastContainedOffset);
        }
    }

    /// <summary>Whether its cluster was disposed.</summary>
    public bool IsDisposed { get; private set; }

    public int? PickBroker() =>
        (_kafka.Brokers.FirstOrDefault(broker => broker is { Awake: not null, IsIsolated: false })
            ?? _kafka.Brokers.FirstOrDefault(broker => broker.Awake is not null)
            ?? throw NoBrokerRuns()).Id;

    public BrokerEndpoint? EndpointOf(int brokerId) => _kafka.Broker(brokerId).Awake is { } broker ? new("PLAINTEXT", "localhost", broker.Listeners[0].Port, 0) : null;

    public ValueTask DisposeAsync()
    {
        IsDisposed = true;
        return _client.IsValueCreated ? Requests.DisposeAsync() : default;
    }

    private KafkaClient CreateClient() => new(
        new PeerNetwork(_kafka.Network, new PeerOptions { ClientId = ClientId, SoftwareVersion = Broker.Version }, HostMachine.RunningTime),
        new ClientOptions { Directory = this, Timeout = Patience.Default, RequestTimeout = Patience.Default, Backoff = Backoff.FromMilliseconds(10, 10) },
        HostMachine.RunningTime,
        HostMachine.CreateRandom());

    private InvalidOperationException NoBrokerRuns() =>
        IsDisposed ? new ObjectDisposedException(typeof(TestKafka).FullName) : new InvalidOperationException("No broker is running, or all are paused.");
}
