using System.Net;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Simulation.Network;
using Compat.Simulation.Nodes;
using Compat.Simulation.Time;
using Compat.Wire;

namespace Compat.Simulation.Clients;

/// <summary>What the clients of a simulation have in common: they find leaders, ask brokers, wait, and come again.</summary>
internal sealed class ClusterClient : IBrokerDirectory
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, Uuid> _topicIds = [];
    private readonly SimulationContext _context;
    private readonly IPAddress _address;

    public ClusterClient(SimulationContext context, int number, string name)
    {
        Random = new Random(context.Seed * 7919 + number);
        Clock = new NodeClock(context.Timeline, name);
        _context = context;
        _address = AddressOf(number);
        NodeNetwork network = context.Network.Join(_address, Clock);
        var peers = new PeerNetwork(network.Dialer, new PeerOptions { ClientId = name, SoftwareVersion = "1", ConnectTimeout = TimeSpan.FromSeconds(2) }, Clock);
        Kafka = new KafkaClient(peers, new ClientOptions { Directory = this, RequestTimeout = RequestTimeout }, Clock, Random);
    }

    /// <summary>The product's client. Workloads use its single attempts, because they decide themselves what a failure means.</summary>
    public KafkaClient Kafka { get; }

    public Random Random { get; }

    public NodeClock Clock { get; }

    public static IPAddress AddressOf(int number) => new([10, 0, (byte)(1 + (number / 256)), (byte)number]);

    /// <summary>The process is killed. What it has sent may still arrive.</summary>
    public void Kill()
    {
        Clock.Stop();
        _context.Network.Leave(_address, isSilent: false);
    }

    public Uuid TopicId(string topic) => _topicIds.GetValueOrDefault(topic);

    public int? PickBroker() => _context.Brokers[Random.Next(_context.Brokers.Count)].Id;

    public BrokerEndpoint EndpointOf(int brokerId) => new("PLAINTEXT", $"{SimulatedBroker.AddressOf(brokerId)}", SimulationContext.ClientPort, 0);

    public Task PauseAsync(int minMs, int maxMs)
    {
        TimeSpan pause = TimeSpan.FromMilliseconds(minMs + (Random.NextDouble() * (maxMs - minMs)));
        return Task.Delay(pause, Clock);
    }

    /// <summary>Asks a broker; a failure is a value.</summary>
    public Task<PeerResult<TResponse>> AskAsync<TResponse>(int broker, PeerRequest<TResponse> request)
        where TResponse : class, IWireMessage<TResponse> => Kafka.TrySendAsync(broker, request).AsTask();

    /// <summary>Asks a broker, whichever.</summary>
    public Task<PeerResult<TResponse>> AskAnyAsync<TResponse>(PeerRequest<TResponse> request)
        where TResponse : class, IWireMessage<TResponse> => AskAsync(PickBroker()!.Value, request);

    /// <summary>A request in the newest version that brokers serve.</summary>
    public static PeerRequest<TResponse> Request<TResponse>(IRequest<TResponse> request)
        where TResponse : class, IWireMessage<TResponse> => PeerRequest.Of(request, RequestTimeout);

    /// <summary>A request that only versions from one on can say.</summary>
    public static PeerRequest<TResponse> Request<TResponse>(short minVersion, IRequest<TResponse> request)
        where TResponse : class, IWireMessage<TResponse> => PeerRequest.From(request.RequestKey, minVersion, RequestTimeout, _ => request);

    /// <summary>A request in the versions of a client.</summary>
    public static PeerRequest<TResponse> Request<TResponse>(short minVersion, short maxVersion, IRequest<TResponse> request)
        where TResponse : class, IWireMessage<TResponse> => new(request.RequestKey, minVersion, maxVersion, _ => request, RequestTimeout);

    /// <summary>The broker that leads a partition as far as is known; null if nobody is known to.</summary>
    public int? LeaderOf(string topic, int partition) => Kafka.Metadata.Topic(topic, evenIfStale: true)?.LeaderOf(partition);

    /// <summary>Whether a running broker knows a later leader epoch of a partition than this client.</summary>
    public bool IsBehind(string topic, int partition) => _context.Brokers.Any(broker =>
        broker.Ready?.Parts.Image.Topics.Partition(new TopicPartition(topic, partition))?.LeaderEpoch > Kafka.Metadata.Topic(topic, evenIfStale: true)?.Partitions[partition].LeaderEpoch);

    /// <summary>Asks for the leaders once; false if the broker did not answer.</summary>
    public async Task<bool> RefreshAsync(string topic)
    {
        try
        {
            // A broker that is behind may not know the topic, and must not erase its id.
            if (await Kafka.RefreshOnceAsync([topic], create: false) is [{ Error: ErrorCode.None } found])
            {
                _topicIds[topic] = found.Id;
            }

            return true;
        }
        catch (KafkaException)
        {
            return false;
        }
    }

    /// <summary>The broker that leads, asked for until there is one.</summary>
    public async Task<int> FindLeaderAsync(string topic, int partition, bool again = false)
    {
        if (!again && LeaderOf(topic, partition) is { } known)
        {
            return known;
        }

        while (true)
        {
            if (await RefreshAsync(topic) && LeaderOf(topic, partition) is { } leader)
            {
                return leader;
            }

            await PauseAsync(20, 100);
        }
    }
}
