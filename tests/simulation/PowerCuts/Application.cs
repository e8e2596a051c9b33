using System.Text;
using System.Text.Json;
using Compat.Client.Peers;
using Compat.Simulation.Clients;
using Compat.Simulation.Clients.Transactions;
using Compat.Simulation.Time;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Simulation.PowerCuts;

/// <summary>One client process. Each method retries until the cluster has acknowledged its request.</summary>
internal sealed class Application(SimulationContext context)
{
    /// <summary>A topic with one replica, so that most coordinators have to ask another broker.</summary>
    public const string Unreplicated = "events";

    /// <summary>A topic with a replica on each broker.</summary>
    public const string Replicated = "payments";

    public const long Earliest = -2;
    public const long Latest = -1;

    private const int TimeoutMs = 3_000;

    public static TopicPartition[] Partitions { get; } = [new(Unreplicated, 0), new(Unreplicated, 1), new(Replicated, 0), new(Replicated, 1)];

    public ClusterClient Client { get; } = new(context, context.NextClient(), "client");

    /// <summary>Fails the run if a transactional request has a permanent error.</summary>
    public static void Check(ErrorCode error)
    {
        if (error != ErrorCode.None)
        {
            throw new SimulationException($"a transaction failed with {error}");
        }
    }

    public async Task CreateTopicsAsync(bool isReplicatedFlushed, bool isUnreplicatedFlushed = false)
    {
        await CreateAsync(Unreplicated, replicas: 1, isUnreplicatedFlushed);
        await CreateAsync(Replicated, context.Brokers.Count, isReplicatedFlushed);
    }

    public Task CreateAsync(string topic, int replicas, bool isFlushed)
    {
        var created = new CreateTopicsRequest.CreatableTopic { Name = topic, NumPartitions = 2, ReplicationFactor = (short)replicas };
        if (isFlushed)
        {
            created.Configs.Add(new() { Name = "flush.messages", Value = "1" });
        }

        return AskAsync(
            null,
            () => new CreateTopicsRequest { TimeoutMs = TimeoutMs, Topics = [created] },
            response => response.Topics[0].ErrorCode is ErrorCode.None or ErrorCode.TopicAlreadyExists);
    }

    public Task DeleteTopicAsync(string topic) => AskAsync(
        null,
        () => new DeleteTopicsRequest { TimeoutMs = TimeoutMs, Topics = [new() { Name = topic }] },
        response => response.Responses[0].ErrorCode is ErrorCode.None or ErrorCode.UnknownTopicOrPartition);

    public Task DeleteRecordsAsync(TopicPartition partition, long offset) => AskAsync(
        partition,
        () => new DeleteRecordsRequest
        {
            TimeoutMs = TimeoutMs,
            Topics = [new() { Name = partition.Topic, Partitions = [new() { PartitionIndex = partition.Partition, Offset = offset }] }],
        },
        response => response.Topics[0].Partitions[0].ErrorCode == ErrorCode.None);

    /// <summary>Writes one batch and returns its offset.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="values">The records.</param>
    /// <param name="isSuccess">Judges the error code of each response.</param>
    public async Task<long> ProduceAsync(TopicPartition partition, IReadOnlyList<byte[]> values, Func<ErrorCode, bool>? isSuccess = null)
    {
        isSuccess ??= error => error == ErrorCode.None;
        ProduceResponse produced = await AskAsync(
            partition,
            () => new ProduceRequest
            {
                Acks = -1,
                TimeoutMs = TimeoutMs,
                TopicData = [new() { TopicId = Client.TopicId(partition.Topic), PartitionData = [new() { Index = partition.Partition, Records = ToBatch(values) }] }],
            },
            response => isSuccess(response.Responses[0].PartitionResponses[0].ErrorCode));
        return produced.Responses[0].PartitionResponses[0].BaseOffset;
    }

    public async Task<long> ListOffsetAsync(TopicPartition partition, long timestamp)
    {
        ListOffsetsResponse listed = await AskAsync(
            partition,
            () => new ListOffsetsRequest
            {
                ReplicaId = -1,
                Topics = [new() { Name = partition.Topic, Partitions = [new() { PartitionIndex = partition.Partition, Timestamp = timestamp }] }],
            },
            response => response.Topics[0].Partitions[0].ErrorCode == ErrorCode.None);
        return listed.Topics[0].Partitions[0].Offset;
    }

    /// <summary>Reads with read_committed up to the high watermark, so it waits for every open transaction.</summary>
    public async Task<List<ConsumedRecord>> ReadAsync(TopicPartition partition)
    {
        long end = await ListOffsetAsync(partition, Latest);
        var reader = new PartitionReader(Client, partition.Topic, partition.Partition, isCommitted: true);
        List<ConsumedRecord> records = [];
        while (reader.Position < end)
        {
            records.AddRange(await reader.FetchAsync());
        }

        return records;
    }

    /// <summary>Commits an offset without a leader epoch.</summary>
    public async Task CommitAsync(string group, TopicPartition partition, long offset)
    {
        await Client.FindLeaderAsync(partition.Topic, partition.Partition);
        while (await new GroupClient(Client, group).CommitAsync(partition.Topic, [(partition.Partition, offset)], "", -1) != ErrorCode.None)
        {
            await PauseAsync();
        }
    }

    public async Task<long> FetchOffsetAsync(string group, TopicPartition partition)
    {
        while (true)
        {
            await Client.RefreshAsync(partition.Topic);
            if (await new GroupClient(Client, group).FetchAsync(partition.Topic, partition.Partition, isStable: true) is { } offset)
            {
                return offset;
            }

            await PauseAsync();
        }
    }

    public async Task<TransactionalProducer> InitAsync(string transactionalId, bool isNewProtocol, int timeoutMs)
    {
        var producer = new TransactionalProducer(context, Client, transactionalId, isNewProtocol, timeoutMs, new ProducerIdentity());
        Check(await producer.InitAsync());
        return producer;
    }

    public async Task<int> RegisterAsync(string subject, string schema)
    {
        JsonElement response = await CallRegistryAsync("POST", $"/subjects/{subject}/versions", $$"""{"schema":"{{JsonEncodedText.Encode(schema)}}"}""");
        return response.GetProperty("id").GetInt32();
    }

    public async Task<string?> FindSchemaAsync(long id) =>
        (await CallRegistryAsync("GET", $"/schemas/ids/{id}", "")).TryGetProperty("schema", out JsonElement schema) ? schema.GetString() : null;

    public Task PauseAsync() => Client.PauseAsync(5, 60);

    // Kestrel cannot run in virtual time, so the request enters where the console's requests do.
    private async Task<JsonElement> CallRegistryAsync(string method, string target, string body)
    {
        while (true)
        {
            var request = new ForwardHttpRequest
            {
                Method = method,
                Target = target,
                Headers = ["Content-Type", "application/json"],
                Body = Encoding.UTF8.GetBytes(body),
                User = "ANONYMOUS",
                ClientAddress = ClusterClient.AddressOf(0).GetAddressBytes(),
            };
            if (context.Brokers[Client.Random.Next(context.Brokers.Count)].Ready?.Parts.Registry.Open() is { } registry
                && await registry.AnswerAsync(request, CancellationToken.None) is { Status: 200 or 404 } response)
            {
                return JsonElement.Parse(response.Body.Span);
            }

            await PauseAsync();
        }
    }

    /// <summary>Repeats a request until its response is as wanted. Any broker gets it if no partition is given.</summary>
    public async Task<TResponse> AskAsync<TResponse>(TopicPartition? leaderOf, Func<IRequest<TResponse>> request, Func<TResponse, bool> isDone)
        where TResponse : class, IWireMessage<TResponse>
    {
        for (bool isRetry = false; ; isRetry = true)
        {
            int broker = leaderOf is { } partition ? await Client.FindLeaderAsync(partition.Topic, partition.Partition, isRetry) : Client.PickBroker()!.Value;
            using PeerResult<TResponse> result = await Client.AskAsync(broker, ClusterClient.Request(request()));
            if (result.IsAnswered && isDone(result.Response))
            {
                return result.Response;
            }

            await PauseAsync();
        }
    }

    private byte[] ToBatch(IReadOnlyList<byte[]> values)
    {
        using var builder = new RecordBatchBuilder();
        foreach (byte[] value in values)
        {
            builder.Append(Client.Clock.GetUtcNow().ToUnixTimeMilliseconds(), null, value);
        }

        return builder.Build();
    }
}
