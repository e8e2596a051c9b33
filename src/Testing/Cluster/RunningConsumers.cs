using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Testing.Cluster;

/// <summary>
/// The groups and fetch offsets of the connected consumers, for up to 10,000 connections. If the cluster has closed a connection,
/// its entry stays until the client is back, or until <see cref="ForgetClosed"/>.
/// </summary>
internal sealed class RunningConsumers
{
    private const int Limit = 10_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<ConnectionInfo, Consumer> _consumers = new(ReferenceEqualityComparer.Instance);

    /// <summary>Whether a member of a group is still connected. A killed one stays in its group until its session expires.</summary>
    public bool HasMemberOf(string group)
    {
        lock (_lock)
        {
            return _consumers.Values.Any(consumer => consumer.Groups.Contains(group));
        }
    }

    /// <summary>Waits until no consumer fetches below the given offsets. Those that still do are paused or gone, and are forgotten.</summary>
    public async Task WaitForAsync(IReadOnlyDictionary<TopicPartition, long> starts, List<TopicPartition> assigned, TimeSpan timeout)
    {
        await new Patience(timeout).UntilAsync(() =>
        {
            lock (_lock)
            {
                bool haveAllFetched = assigned.GroupBy(partition => partition)
                    .All(readers => _consumers.Values.Count(consumer => consumer.Offsets.ContainsKey(readers.Key)) >= readers.Count());
                return Task.FromResult(haveAllFetched && !FindBehind().Any());
            }
        });
        lock (_lock)
        {
            FindBehind().ToList().ForEach(each => each.Consumer.Offsets.Remove(each.Partition));
        }

        IEnumerable<(Consumer Consumer, TopicPartition Partition)> FindBehind() =>
            from consumer in _consumers.Values
            from offset in consumer.Offsets
            where offset.Value < starts.GetValueOrDefault(offset.Key)
            select (consumer, offset.Key);
    }

    public void ForgetClosed()
    {
        lock (_lock)
        {
            foreach (ConnectionInfo connection in _consumers.Keys.Where(each => _consumers[each].IsClosed).ToList())
            {
                _consumers.Remove(connection);
            }
        }
    }

    private static bool IsOfClient(ConnectionInfo connection) => connection.SoftwareName != PeerOptions.SoftwareName && !connection.IsFromConsole;

    private void OnFetch(ConnectionInfo connection, KafkaBroker broker, FetchRequest fetch, Func<string, Uuid, int, TopicPartition?> find)
    {
        lock (_lock)
        {
            if (Find(connection, broker) is not { } consumer)
            {
                return;
            }

            foreach (TopicPartition forgotten in fetch.ForgottenTopicsData
                .SelectMany(topic => topic.Partitions, (topic, index) => find(topic.Topic, topic.TopicId, index)).OfType<TopicPartition>())
            {
                consumer.Offsets.Remove(forgotten);
            }

            foreach ((TopicPartition? partition, long offset) in fetch.Topics
                .SelectMany(topic => topic.Partitions, (topic, each) => (find(topic.Topic, topic.TopicId, each.Partition), each.FetchOffset)))
            {
                if (partition is { } existing)
                {
                    Move(consumer, existing, offset);
                }
            }
        }
    }

    private void Move(Consumer consumer, TopicPartition partition, long offset)
    {
        if (!consumer.Offsets.ContainsKey(partition))
        {
            // The client may have reconnected, or followed the leader.
            _consumers.Values.FirstOrDefault(IsPredecessor)?.Offsets.Remove(partition);
        }

        consumer.Offsets[partition] = offset;

        bool IsPredecessor(Consumer other) =>
            other.Client == consumer.Client && (other.IsClosed || other.Broker != consumer.Broker) && other.Offsets.ContainsKey(partition);
    }

    private void OnAnswered(RequestContext request, KafkaBroker broker)
    {
        string? group = request.Request switch
        {
            JoinGroupRequest join => join.GroupId,
            HeartbeatRequest heartbeat => heartbeat.GroupId,
            ConsumerGroupHeartbeatRequest heartbeat => heartbeat.GroupId,
            ShareGroupHeartbeatRequest heartbeat => heartbeat.GroupId,
            StreamsGroupHeartbeatRequest heartbeat => heartbeat.GroupId,
            _ => null,
        };
        if (group is null && request.ApiKey != ApiKey.Fetch)
        {
            return;
        }

        ConnectionInfo connection = request.Connection;
        lock (_lock)
        {
            if (Find(connection, broker) is not { } consumer)
            {
                return;
            }

            if (group is not null)
            {
                consumer.Groups.Add(group);
            }

            consumer.Closing ??= request.ConnectionClosed.Register(() => OnClosed(connection, consumer));
        }
    }

    private void OnClosed(ConnectionInfo connection, Consumer consumer)
    {
        lock (_lock)
        {
            consumer.IsClosed = true;
            if (consumer.Broker is { IsRunning: true, IsIsolated: false } && !connection.IsClosedByRequest)
            {
                _consumers.Remove(connection);
            }
        }
    }

    private Consumer? Find(ConnectionInfo connection, KafkaBroker broker)
    {
        if (_consumers.Count == Limit && !_consumers.ContainsKey(connection))
        {
            ForgetClosed();
        }

        if (!_consumers.TryGetValue(connection, out Consumer? consumer) && _consumers.Count < Limit)
        {
            consumer = new Consumer(connection.ClientId, broker);
            _consumers[connection] = consumer;
        }

        return consumer;
    }

    /// <summary>Reports the requests of one broker. A fetch counts on arrival, because it may wait long for its response.</summary>
    public sealed class Watch(RunningConsumers consumers, KafkaBroker broker, Func<TopicsImage> topics, IRequestInterceptor next)
        : IRequestInterceptor
    {
        public InterceptedRequest? Intercept(ConnectionInfo connection, in RequestHeader header, ApiHandler handler, ReadOnlyMemory<byte> body)
        {
            if (header.Key == ApiKey.Fetch && IsOfClient(connection))
            {
                consumers.OnFetch(connection, broker, (FetchRequest)handler.Decode(body, header.Version), FindPartition);
            }

            return next.Intercept(connection, header, handler, body);
        }

        private TopicPartition? FindPartition(string name, Uuid id, int index)
        {
            var partition = new TopicPartition(topics().TryGet(id, out TopicImage? topic) ? topic.Name : name, index);
            return topics().Partition(partition) is null ? null : partition;
        }
    }

    /// <summary>Reports the responses of one broker.</summary>
    public sealed class Observer(RunningConsumers consumers, KafkaBroker broker) : IRequestObserver
    {
        public void OnAnswered(RequestContext request)
        {
            if (IsOfClient(request.Connection))
            {
                consumers.OnAnswered(request, broker);
            }
        }
    }

    private sealed class Consumer(string? client, KafkaBroker broker)
    {
        public string? Client => client;

        public KafkaBroker Broker => broker;

        public Dictionary<TopicPartition, long> Offsets { get; } = [];

        public HashSet<string> Groups { get; } = [];

        public CancellationTokenRegistration? Closing { get; set; }

        public bool IsClosed { get; set; }
    }
}
