using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Cluster;

/// <summary>A client's cached brokers, topics and coordinators. It sends no requests itself, and is thread-safe.</summary>
public sealed class MetadataCache(TimeSpan maxAge, TimeProvider time)
{
    /// <summary>The limit for topics, and for coordinators. A full table is cleared.</summary>
    internal const int MaxEntries = 100_000;

    // A topic that is missing now may be created at any moment.
    private static readonly TimeSpan MaxErrorAge = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, TopicMetadata> _topics = [];
    private readonly Dictionary<Destination, int> _roles = [];
    private volatile Dictionary<int, BrokerEndpoint> _brokers = [];

    /// <summary>The brokers with their advertised addresses.</summary>
    public IReadOnlyDictionary<int, BrokerEndpoint> Brokers => _brokers;

    /// <summary>A topic; null if it is unknown, or if it needs a refresh and <paramref name="evenIfStale"/> is false.</summary>
    public TopicMetadata? Topic(string name, bool evenIfStale = false)
    {
        lock (_gate)
        {
            return _topics.TryGetValue(name, out TopicMetadata? topic)
                && (evenIfStale || (!topic.IsStale && time.GetElapsedTime(topic.ReceivedAt) <= (topic.Error == ErrorCode.None ? maxAge : MaxErrorAge))) ? topic : null;
        }
    }

    /// <summary>Makes the next use of a topic refresh it.</summary>
    public void Invalidate(string topic)
    {
        lock (_gate)
        {
            _topics.GetValueOrDefault(topic)?.IsStale = true;
        }
    }

    /// <summary>Removes a topic with its leader epochs, which decrease when a cluster is restored.</summary>
    public void Forget(string topic)
    {
        lock (_gate)
        {
            _topics.Remove(topic);
        }
    }

    /// <summary>Makes the next request to a destination look it up again.</summary>
    public void Invalidate(Destination destination)
    {
        if (destination is Destination.Leader leader)
        {
            Invalidate(leader.Partition.Topic);
        }

        lock (_gate)
        {
            _roles.Remove(destination);
        }
    }

    /// <summary>The broker of a destination; null if it has to be looked up.</summary>
    public int? BrokerOf(Destination destination)
    {
        if (destination is Destination.Leader { Partition: var partition })
        {
            return Topic(partition.Topic)?.LeaderOf(partition.Partition);
        }

        lock (_gate)
        {
            return _roles.TryGetValue(destination, out int broker) ? broker : null;
        }
    }

    internal static BrokerEndpoint EndpointOf(string host, int port) => new("", host, port, 0);

    /// <summary>Stores a response and returns its topics.</summary>
    internal List<TopicMetadata> Update(MetadataResponse response)
    {
        lock (_gate)
        {
            _brokers = response.Brokers.DistinctBy(broker => broker.NodeId).ToDictionary(broker => broker.NodeId, broker => EndpointOf(broker.Host, broker.Port));
            if (response.ControllerId >= 0)
            {
                _roles[Destination.Controller] = response.ControllerId;
            }

            return [.. response.Topics.Select(Store)];
        }
    }

    internal void Update(Destination.Coordinator coordinator, int broker, BrokerEndpoint endpoint)
    {
        lock (_gate)
        {
            if (_roles.Count >= MaxEntries)
            {
                _roles.Clear();
            }

            _roles[coordinator] = broker;
            _brokers = new(_brokers) { [broker] = endpoint };
        }
    }

    private TopicMetadata Store(MetadataResponse.MetadataResponseTopic topic)
    {
        string name = topic.Name ?? "";
        MetadataResponse.MetadataResponsePartition[] partitions = [.. topic.Partitions.OrderBy(partition => partition.PartitionIndex)];

        // A broker that reports an older leader epoch is behind (KIP-320). Without an id, the topic may have been recreated instead.
        if (_topics.TryGetValue(name, out TopicMetadata? known) && known.Id == topic.TopicId && known.Id != Uuid.Zero)
        {
            for (int i = 0; i < Math.Min(partitions.Length, known.Partitions.Count); i++)
            {
                partitions[i] = partitions[i].LeaderEpoch < known.Partitions[i].LeaderEpoch ? known.Partitions[i] : partitions[i];
            }
        }

        if (_topics.Count >= MaxEntries)
        {
            _topics.Clear();
        }

        return _topics[name] = new TopicMetadata(name, topic.TopicId, topic.ErrorCode, topic.IsInternal, partitions) { ReceivedAt = time.GetTimestamp() };
    }
}
