using Compat.Client.Peers;
using Compat.Platform;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Redriving;

/// <summary>
/// A cluster of any Kafka broker from 2.5 on, asked as a client. What fails for a reason that may pass is asked again, of whoever is responsible by
/// then. For one caller at a time.
/// </summary>
internal sealed class ClusterClient : IAsyncDisposable
{
    private const short FirstWithoutCreation = 4;
    private const sbyte TransactionKey = 1;
    private const int NoBroker = -1;

    private static Backoff Retries => Backoff.FromMilliseconds(10, 1_000);

    /// <summary>How long a broker may take to answer.</summary>
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private readonly IPeerConnection[] _bootstrap;
    private readonly BrokerChannels _brokers;
    private readonly TimeProvider _time;
    private readonly TimeSpan _patience;
    private readonly Dictionary<string, TopicDescription?> _topics = [];
    private readonly Dictionary<string, int> _coordinators = [];
    private Dictionary<int, BrokerEndpoint> _endpoints = [];
    private int _controller = NoBroker;

    public ClusterClient(IPeers peers, IEnumerable<(string Host, int Port)> bootstrapServers, TimeSpan patience, TimeProvider time)
    {
        _bootstrap = [.. bootstrapServers.Select(server => peers.Open(EndpointOf(server.Host, server.Port)))];
        _brokers = new BrokerChannels(peers, id => _endpoints.GetValueOrDefault(id));
        _patience = patience;
        _time = time;
    }

    /// <summary>Describes a topic; null if there is none. It is not created.</summary>
    public async Task<TopicDescription?> FindTopicAsync(string name)
    {
        if (_topics.TryGetValue(name, out TopicDescription? known))
        {
            return known;
        }

        using PeerAnswer<MetadataResponse> answer = await AskAsync(
            () => Task.FromResult<int?>(NoBroker),
            PeerRequest.From(ApiKey.Metadata, FirstWithoutCreation, RequestTimeout, _ => new MetadataRequest { Topics = [new() { Name = name }], AllowAutoTopicCreation = false }),
            response => response.Topics[0].ErrorCode is ErrorCode.UnknownTopicOrPartition ? ErrorCode.None : response.Topics[0].ErrorCode,
            "the cluster's metadata");
        MetadataResponse.MetadataResponseTopic topic = answer.Response.Topics[0];
        if (topic.ErrorCode is not (ErrorCode.None or ErrorCode.UnknownTopicOrPartition))
        {
            throw new RedriveException($"topic {name}: {topic.ErrorCode.Message()}");
        }

        _endpoints = answer.Response.Brokers.ToDictionary(broker => broker.NodeId, broker => EndpointOf(broker.Host, broker.Port));
        _controller = answer.Response.ControllerId;
        return _topics[name] = topic.ErrorCode != ErrorCode.None ? null : new TopicDescription(
            topic.TopicId,
            topic.Partitions.ToDictionary(partition => partition.PartitionIndex, partition => partition.LeaderId),
            (short)topic.Partitions.Select(partition => partition.ReplicaNodes.Count).FirstOrDefault(1));
    }

    /// <summary>Forgets what it knows of a topic, as after its creation.</summary>
    public void Forget(string topic) => _topics.Remove(topic);

    /// <summary>Asks the leader of a partition.</summary>
    public Task<PeerAnswer<TResponse>> AskLeaderAsync<TResponse>(TopicPartition partition, PeerRequest<TResponse> request, Func<TResponse, ErrorCode> errorOf)
        where TResponse : class, IWireMessage<TResponse> =>
        AskAsync(
            async () => await FindTopicAsync(partition.Topic) is { } topic && topic.Leaders.TryGetValue(partition.Partition, out int leader) && leader >= 0 ? leader : null,
            request,
            errorOf,
            $"the leader of {partition}");

    /// <summary>Asks the coordinator of a transactional id.</summary>
    public Task<PeerAnswer<TResponse>> AskCoordinatorAsync<TResponse>(string transactionalId, PeerRequest<TResponse> request, Func<TResponse, ErrorCode> errorOf)
        where TResponse : class, IWireMessage<TResponse> =>
        AskAsync(() => FindCoordinatorAsync(transactionalId), request, errorOf, "the coordinator of transactions");

    /// <summary>Asks the controller, or a broker that passes it on.</summary>
    public Task<PeerAnswer<TResponse>> AskControllerAsync<TResponse>(PeerRequest<TResponse> request, Func<TResponse, ErrorCode> errorOf)
        where TResponse : class, IWireMessage<TResponse> =>
        AskAsync(() => Task.FromResult<int?>(_controller), request, errorOf, "the controller");

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _brokers.DisposeAsync();
        foreach (IPeerConnection connection in _bootstrap)
        {
            await connection.DisposeAsync();
        }
    }

    private static BrokerEndpoint EndpointOf(string host, int port) => new("", host, port, 0);

    /// <summary>Asks until there is an answer that says no error, or one that stays.</summary>
    /// <param name="findBroker">Who is responsible; null if that is not known now, -1 for any broker.</param>
    /// <param name="request">What to ask.</param>
    /// <param name="errorOf">The error in an answer.</param>
    /// <param name="whom">Who is asked, for the user.</param>
    private async Task<PeerAnswer<TResponse>> AskAsync<TResponse>(
        Func<Task<int?>> findBroker, PeerRequest<TResponse> request, Func<TResponse, ErrorCode> errorOf, string whom)
        where TResponse : class, IWireMessage<TResponse>
    {
        long start = _time.GetTimestamp();
        for (int failures = 1; ; failures++)
        {
            string? problem = "it is not known";
            if (await findBroker() is { } broker)
            {
                PeerAnswer<TResponse> answer = broker == NoBroker ? await AskAnyAsync(request) : await _brokers.SendAsync(broker, request);
                ErrorCode error = answer.IsAnswered ? errorOf(answer.Response) : ErrorCode.NetworkException;
                if (!error.IsRetriable())
                {
                    return answer;
                }

                problem = answer.Reason ?? error.Message();
                answer.Dispose();
            }

            if (_time.GetElapsedTime(start) >= _patience)
            {
                throw new RedriveException($"{whom}: {problem}");
            }

            // Others may be responsible by now.
            _topics.Clear();
            _coordinators.Clear();
            var pause = Retries.After(failures);
            await Task.Delay(pause, _time);
        }
    }

    private async Task<PeerAnswer<TResponse>> AskAnyAsync<TResponse>(PeerRequest<TResponse> request)
        where TResponse : class, IWireMessage<TResponse>
    {
        PeerAnswer<TResponse> answer = PeerAnswer<TResponse>.Failed(PeerFailure.Unreachable, "no broker is known");
        foreach (int id in _endpoints.Keys)
        {
            answer = await _brokers.SendAsync(id, request);
            if (answer.IsAnswered)
            {
                return answer;
            }
        }

        foreach (IPeerConnection connection in _bootstrap)
        {
            answer = await connection.SendAsync(request);
            if (answer.IsAnswered)
            {
                return answer;
            }
        }

        return answer;
    }

    private async Task<int?> FindCoordinatorAsync(string transactionalId)
    {
        if (_coordinators.TryGetValue(transactionalId, out int known))
        {
            return known;
        }

        // Version 4 asks for several at once.
        var request = new PeerRequest<FindCoordinatorResponse>(
            ApiKey.FindCoordinator, 1, 3, _ => new FindCoordinatorRequest { Key = transactionalId, KeyType = TransactionKey }, RequestTimeout);
        using PeerAnswer<FindCoordinatorResponse> answer = await AskAnyAsync(request);
        if (!answer.IsAnswered || answer.Response.ErrorCode.IsRetriable())
        {
            return null;
        }

        if (answer.Response.ErrorCode != ErrorCode.None)
        {
            throw new RedriveException($"transactional id {transactionalId}: {answer.Response.ErrorCode.Message()}");
        }

        _endpoints[answer.Response.NodeId] = EndpointOf(answer.Response.Host, answer.Response.Port);
        return _coordinators[transactionalId] = answer.Response.NodeId;
    }
}
