using System.Diagnostics;
using Compat.Load.Protocol;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Load.Growth;

/// <summary>Sends one request at a time to a cluster, and finds leaders and coordinators.</summary>
internal sealed class RoutingClient(string bootstrapServers, CancellationToken cancellation) : IDisposable
{
    public const int TimeoutMs = 120_000;

    private readonly Dictionary<string, KafkaConnection> _connections = [];

    /// <exception cref="IOException">The code is an error other than <paramref name="accepted"/>.</exception>
    public static void Check(ErrorCode code, string action, ErrorCode accepted = ErrorCode.None)
    {
        if (code != ErrorCode.None && code != accepted)
        {
            throw new IOException($"{action} failed with {code}");
        }
    }

    /// <summary>Sends a request to a broker, by default to the first bootstrap server.</summary>
    public async Task<TResponse> SendAsync<TResponse>(IRequest<TResponse> request, string? address = null, short? version = null)
        where TResponse : IWireMessage<TResponse>
    {
        // A request that was sent is awaited, so that the cleanup does not overtake a creation.
        cancellation.ThrowIfCancellationRequested();
        address ??= bootstrapServers;
        using var timeout = new CancellationTokenSource(TimeoutMs);
        try
        {
            if (!_connections.TryGetValue(address, out var connection))
            {
                connection = await KafkaConnection.OpenAsync(address, timeout.Token);
                _connections[address] = connection;
            }

            return await connection.SendAsync(request, timeout.Token, version);
        }
        catch (OperationCanceledException)
        {
            throw new IOException($"{address} did not answer {request.RequestKey} within {TimeoutMs / 1000} s");
        }
    }

    /// <summary>Waits until all partitions of a topic have full ISRs and their leaders serve them. Returns the leader of partition 0.</summary>
    public async Task<(MetadataResponse.MetadataResponseTopic Topic, string Leader)> WaitForTopicAsync(string name)
    {
        var topic = new MetadataResponse.MetadataResponseTopic();
        Dictionary<int, string> addresses = [];
        await RetryAsync($"the wait for topic {name}", async () =>
        {
            var metadata = await SendAsync(new MetadataRequest { Topics = [new() { Name = name }], AllowAutoTopicCreation = false });
            topic = metadata.Topics[0];
            addresses = metadata.Brokers.ToDictionary(broker => broker.NodeId, broker => $"{broker.Host}:{broker.Port}");
            foreach (var partition in topic.Partitions)
            {
                if (!addresses.TryGetValue(partition.LeaderId, out var leader) || partition.IsrNodes.Count < partition.ReplicaNodes.Count)
                {
                    return ErrorCode.LeaderNotAvailable;
                }

                var fetched = await FetchAsync(topic, partition.PartitionIndex, leader);
                if (fetched.ErrorCode != ErrorCode.None)
                {
                    return fetched.ErrorCode;
                }
            }

            return topic.ErrorCode;
        });
        return (topic, addresses[topic.Partitions.First(partition => partition.PartitionIndex == 0).LeaderId]);
    }

    /// <summary>Reads the first batch of a partition.</summary>
    public async Task<FetchResponse.PartitionData> FetchAsync(MetadataResponse.MetadataResponseTopic topic, int partition, string leader)
    {
        var request = new FetchRequest
        {
            Topics = [new() { Topic = topic.Name!, TopicId = topic.TopicId, Partitions = [new() { Partition = partition, PartitionMaxBytes = 1 }] }],
        };
        var response = await SendAsync(request, leader);
        Check(response.ErrorCode, "a fetch");
        return response.Responses[0].Partitions[0];
    }

    /// <summary>Commits an offset of partition 0 for a group without members.</summary>
    public async Task<ErrorCode> CommitAsync(string group, MetadataResponse.MetadataResponseTopic topic, long offset, string coordinator)
    {
        var request = new OffsetCommitRequest
        {
            GroupId = group,
            Topics = [new() { Name = topic.Name!, TopicId = topic.TopicId, Partitions = [new() { CommittedOffset = offset }] }],
        };
        return (await SendAsync(request, coordinator)).Topics[0].Partitions[0].ErrorCode;
    }

    /// <summary>Retries an action at a group's coordinator until it succeeds, and returns that coordinator.</summary>
    public async Task<string> AtCoordinatorAsync(string group, Func<string, Task<ErrorCode>> action)
    {
        var coordinator = "";
        await RetryAsync($"a request for group {group}", async () =>
        {
            var found = await SendAsync(new FindCoordinatorRequest { Key = group }, version: 2);
            coordinator = $"{found.Host}:{found.Port}";
            return found.ErrorCode == ErrorCode.None ? await action(coordinator) : found.ErrorCode;
        });
        return coordinator;
    }

    public void Dispose()
    {
        foreach (var connection in _connections.Values)
        {
            connection.Dispose();
        }
    }

    /// <summary>Sends a request to the first bootstrap server until it succeeds.</summary>
    public async Task<TResponse> RepeatAsync<TResponse>(IRequest<TResponse> request, Func<TResponse, ErrorCode> errorOf, short? version = null)
        where TResponse : IWireMessage<TResponse>
    {
        TResponse? response = default;
        await RetryAsync($"{request.RequestKey}", async () =>
        {
            response = await SendAsync(request, version: version);
            return errorOf(response);
        });
        return response!;
    }

    /// <summary>Repeats an attempt while its error is retriable.</summary>
    public async Task RetryAsync(string action, Func<Task<ErrorCode>> attempt)
    {
        var started = Stopwatch.GetTimestamp();
        var code = await attempt();
        while (code.IsRetriable() && Stopwatch.GetElapsedTime(started).TotalMilliseconds < TimeoutMs)
        {
            await Task.Delay(20, cancellation);
            code = await attempt();
        }

        Check(code, action);
    }
}
