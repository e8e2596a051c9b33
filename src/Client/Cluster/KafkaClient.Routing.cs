using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Cluster;

/// <summary>The outcome for one partition of a request to leaders.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Error">The error code.</param>
/// <param name="Value">The partition's part of the response; null if no leader was asked.</param>
public sealed record PartitionResult<T>(TopicPartition Partition, ErrorCode Error, T? Value)
    where T : class
{
    /// <summary>The value, or the error as a <see cref="KafkaException"/>.</summary>
    public T OrThrow() => Error == ErrorCode.None ? Value! : throw KafkaException.Of(Partition, Error);
}

/// <summary>Looks up topics, leaders, coordinators and the controller.</summary>
public sealed partial class KafkaClient
{
    private const short FirstBatchedCoordinators = 4;

    /// <summary>Tries each bootstrap server once, so that a wrong address fails at once instead of at the deadline.</summary>
    public async Task ConnectAsync(CancellationToken cancellation = default)
    {
        for (int left = _bootstrap.Length; ; left--)
        {
            try
            {
                await RefreshOnceAsync([], create: false, cancellation);
                return;
            }
            catch (KafkaException e) when (left > 1 && e.Error.IsRetriable())
            {
                NoteRetry(e);
            }
        }
    }

    /// <summary>Describes topics, or all topics for null, and refreshes <see cref="Metadata"/>. It creates no topic.</summary>
    public Task<List<TopicMetadata>> DescribeTopicsAsync(IReadOnlyCollection<string>? topics, CancellationToken cancellation = default) =>
        RetryAsync(() => RefreshOnceAsync(topics, create: false, cancellation), cancellation);

    /// <summary>One attempt to refresh topics; <paramref name="create"/> lets the broker create missing ones.</summary>
    public async Task<List<TopicMetadata>> RefreshOnceAsync(IReadOnlyCollection<string>? topics, bool create, CancellationToken cancellation = default)
    {
        var request = new MetadataRequest { Topics = topics?.Select(name => new MetadataRequest.MetadataRequestTopic { Name = name }).ToList(), AllowAutoTopicCreation = create };
        using PeerResult<MetadataResponse> answer = await ExchangeAsync(_channels, PickBroker(), Request(request, ReadOnlyRequests.FirstMetadataWithoutCreation), cancellation);
        return Metadata.Update(answer.Response);
    }

    /// <summary>A topic, from the cache if possible; null if it does not exist.</summary>
    public Task<TopicMetadata?> FindTopicAsync(string name, CancellationToken cancellation = default) => RetryAsync(
        async () => await TopicOnceAsync(name, cancellation) is { Error: not ErrorCode.UnknownTopicOrPartition } topic ? Checked(topic) : null, cancellation);

    /// <summary>Waits until a topic exists; <paramref name="create"/> lets the broker create it.</summary>
    public Task<TopicMetadata> WaitForTopicAsync(string name, bool create, CancellationToken cancellation = default) => RetryAsync(
        async () => Metadata.Topic(name) is { Error: ErrorCode.None } known ? known : Checked(Named(name, await RefreshOnceAsync([name], create, cancellation))), cancellation);

    /// <summary>The id of the broker that has a role now.</summary>
    public Task<int> LocateAsync(Destination destination, CancellationToken cancellation = default)
    {
        Metadata.Invalidate(destination);
        return RetryAsync(() => LocateOnceAsync(destination, cancellation), cancellation);
    }

    /// <summary>One attempt to find the broker of a destination, from the cache if possible.</summary>
    public async Task<int> LocateOnceAsync(Destination destination, CancellationToken cancellation = default)
    {
        switch (destination)
        {
            case Destination.AnyBroker:
            case Destination.ActiveController when Options.Directory is not null:
                return PickBroker();
            case Destination.Broker { Id: var id }:
                if (id >= 0 && EndpointOf(id) is null && Options.Directory is null)
                {
                    await RefreshOnceAsync([], create: false, cancellation);
                }

                return id >= 0 && EndpointOf(id) is not null ? id : throw new KafkaException(ErrorCode.BrokerNotAvailable, $"broker {id} is not among the running brokers");
            case Destination.Leader { Partition: var partition }:
                TopicMetadata topic = await TopicOnceAsync(partition.Topic, cancellation);
                return topic.LeaderOf(partition.Partition) ?? throw KafkaException.Of(partition, topic.ErrorOf(partition.Partition));
            case Destination.Coordinator coordinator:
                return Metadata.BrokerOf(coordinator) ?? await FindCoordinatorAsync(coordinator, cancellation);
            default:
                if (Metadata.BrokerOf(destination) is null)
                {
                    await RefreshOnceAsync([], create: false, cancellation);
                }

                return Metadata.BrokerOf(destination) ?? throw new KafkaException(ErrorCode.NotController, "the cluster has no controller");
        }
    }

    /// <summary>Sends a request to every broker at once, and returns the responses by broker id.</summary>
    public async Task<Dictionary<int, TResponse>> SendToAllAsync<TResponse>(PeerRequest<TResponse> request, CancellationToken cancellation = default)
        where TResponse : class, IWireMessage<TResponse>, IResponse
    {
        await DescribeTopicsAsync([], cancellation);
        int[] ids = [.. Metadata.Brokers.Keys.Order()];
        TResponse[] responses = await Task.WhenAll(ids.Select(id => SendAsync(new Destination.Broker(id), request, errorOf: null, cancellation)));
        return Enumerable.Range(0, ids.Length).ToDictionary(i => ids[i], i => responses[i]);
    }

    /// <summary>
    /// Sends one request to each leader of some partitions and merges the responses. Partitions with a retriable error are asked again, and keep that error
    /// at the deadline. A partition that does not exist fails at once.
    /// </summary>
    /// <param name="partitions">The partitions.</param>
    /// <param name="build">Builds the request for the partitions of one leader, grouped by topic.</param>
    /// <param name="split">Splits a response into its partitions.</param>
    /// <param name="cancellation">Ends the operation.</param>
    public async Task<Dictionary<TopicPartition, PartitionResult<T>>> SendToLeadersAsync<TResponse, T>(
        IEnumerable<TopicPartition> partitions,
        Func<ILookup<string, TopicPartition>, PeerRequest<TResponse>> build,
        Func<TResponse, IEnumerable<PartitionResult<T>>> split,
        CancellationToken cancellation = default)
        where TResponse : class, IWireMessage<TResponse>
        where T : class
    {
        var results = new Dictionary<TopicPartition, PartitionResult<T>>();
        List<TopicPartition> open = [.. partitions.Distinct()];
        bool isFirst = true;
        try
        {
            await RetryAsync(AttemptAsync, cancellation);
        }
        catch (KafkaException e) when (e.Partition is not null)
        {
            // Every partition has its result.
        }

        return results;

        async Task<bool> AttemptAsync()
        {
            Dictionary<string, TopicMetadata> topics = await TopicsOnceAsync(open, cancellation);
            open.ForEach(partition => results[partition] = new(partition, topics[partition.Topic].ErrorOf(partition.Partition), null));

            // Later, a missing topic more likely means that the broker's metadata is behind.
            open.RemoveAll(partition => isFirst && results[partition].Error == ErrorCode.UnknownTopicOrPartition);
            isFirst = false;
            Task<TResponse>[] requests =
            [
                .. open.GroupBy(partition => topics[partition.Topic].LeaderOf(partition.Partition) ?? -1).Where(leader => leader.Key >= 0)
                    .Select(async leader => (await ExchangeAsync(_channels, leader.Key, build(leader.ToLookup(partition => partition.Topic)), cancellation)).Response),
            ];
            Task all = Task.WhenAll(requests);
            await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            foreach (PartitionResult<T> result in requests.Where(request => request.IsCompletedSuccessfully).SelectMany(request => split(request.Result)))
            {
                results[result.Partition] = result;
            }

            open.RemoveAll(partition => !results[partition].Error.IsRetriable());
            open.ForEach(partition => Metadata.Invalidate(partition.Topic));
            await all;
            return open.Count == 0 ? true : throw KafkaException.Of(open[0], results[open[0]].Error);
        }
    }

    private static TopicMetadata Named(string name, List<TopicMetadata> topics) =>
        topics.Find(topic => topic.Name == name) ?? new TopicMetadata(name, Uuid.Zero, ErrorCode.UnknownTopicOrPartition, false, []);

    private TopicMetadata Checked(TopicMetadata topic)
    {
        if (topic.Error != ErrorCode.None)
        {
            Metadata.Invalidate(topic.Name);
        }

        KafkaException.ThrowIfError(topic.Error, $"topic {topic.Name}");
        return topic;
    }

    private async Task<TopicMetadata> TopicOnceAsync(string name, CancellationToken cancellation) =>
        Metadata.Topic(name) ?? Named(name, await RefreshOnceAsync([name], create: false, cancellation));

    /// <summary>The topics of some partitions. One request refreshes all that need it.</summary>
    internal async Task<Dictionary<string, TopicMetadata>> TopicsOnceAsync(IEnumerable<TopicPartition> partitions, CancellationToken cancellation)
    {
        Dictionary<string, TopicMetadata?> topics = partitions.Select(partition => partition.Topic).Distinct().ToDictionary(name => name, name => Metadata.Topic(name));
        string[] missing = [.. topics.Keys.Where(name => topics[name] is not { Error: ErrorCode.None })];
        foreach (TopicMetadata topic in missing.Length == 0 ? [] : await RefreshOnceAsync(missing, create: false, cancellation))
        {
            topics[topic.Name] = topic;
        }

        return topics.ToDictionary(topic => topic.Key, topic => topic.Value ?? Named(topic.Key, []));
    }

    private async Task<int> FindCoordinatorAsync(Destination.Coordinator coordinator, CancellationToken cancellation)
    {
        PeerRequest<FindCoordinatorResponse> request = Request(
            ApiKey.FindCoordinator,
            version => version >= FirstBatchedCoordinators
                ? new FindCoordinatorRequest { KeyType = coordinator.KeyType, CoordinatorKeys = [coordinator.Key] }
                : new FindCoordinatorRequest { KeyType = coordinator.KeyType, Key = coordinator.Key });
        using PeerResult<FindCoordinatorResponse> answer = await ExchangeAsync(_channels, PickBroker(), request, cancellation);
        FindCoordinatorResponse response = answer.Response;
        FindCoordinatorResponse.Coordinator found = response.Coordinators.FirstOrDefault()
            ?? new() { ErrorCode = response.ErrorCode, NodeId = response.NodeId, Host = response.Host, Port = response.Port };
        KafkaException.ThrowIfError(found.ErrorCode, coordinator.ToString());
        Metadata.Update(coordinator, found.NodeId, MetadataCache.EndpointOf(found.Host, found.Port));
        return found.NodeId;
    }
}
