using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Simulation.Clients;

/// <summary>Fills a replicated table, and then deletes a few keys each second. Those few bytes must not keep its replicas compacting.</summary>
internal sealed class TombstoneTrickle(SimulationContext context)
{
    public const string Topic = "trickle";

    private const int Keys = 50;
    private const int ValueBytes = 1_000;
    private const int Tombstones = 100;

    private static readonly (string Name, string Value)[] Configs =
        [("cleanup.policy", "compact"), ("segment.ms", "400"), ("min.cleanable.dirty.ratio", "0.9"), ("delete.retention.ms", "1000")];

    private readonly ClusterClient _client = new(context, context.NextClient(), "trickle");

    public async Task RunAsync()
    {
        while (!await TryCreateAsync())
        {
            await _client.PauseAsync(50, 200);
        }

        await WriteAsync([.. Enumerable.Range(0, Keys).Select(key => (key, (byte[]?)new byte[ValueBytes]))]);
        for (int count = 0; count < Tombstones; count++)
        {
            await WriteAsync([(Keys + count, null)]);
            await _client.PauseAsync(100, 300);
        }
    }

    private async Task<bool> TryCreateAsync()
    {
        var topic = new CreateTopicsRequest.CreatableTopic
        {
            Name = Topic,
            NumPartitions = 1,
            ReplicationFactor = (short)Math.Min(3, context.Brokers.Count),
            Configs = [.. Configs.Select(config => new CreateTopicsRequest.CreatableTopicConfig { Name = config.Name, Value = config.Value })],
        };
        using PeerResult<CreateTopicsResponse> answer = await _client.AskAnyAsync(ClusterClient.Request(new CreateTopicsRequest { TimeoutMs = 3_000, Topics = [topic] }));
        return answer.IsAnswered && answer.Response.Topics[0].ErrorCode is ErrorCode.None or ErrorCode.TopicAlreadyExists;
    }

    private async Task WriteAsync((int Key, byte[]? Value)[] records)
    {
        int leader = await _client.FindLeaderAsync(Topic, 0);
        while (!await TryWriteAsync(leader, records))
        {
            await _client.PauseAsync(5, 50);
            leader = await _client.FindLeaderAsync(Topic, 0, again: true);
        }
    }

    private async Task<bool> TryWriteAsync(int leader, (int Key, byte[]? Value)[] records)
    {
        using var builder = new RecordBatchBuilder();
        foreach ((int key, byte[]? value) in records)
        {
            builder.Append(_client.Clock.GetUtcNow().ToUnixTimeMilliseconds(), BitConverter.GetBytes(key), value);
        }

        using PeerResult<ProduceResponse> answer = await _client.AskAsync(leader, ClusterClient.Request(new ProduceRequest
        {
            Acks = -1,
            TimeoutMs = 1_000,
            TopicData = [new() { Name = Topic, TopicId = _client.TopicId(Topic), PartitionData = [new() { Index = 0, Records = builder.Build() }] }],
        }));
        return answer.IsAnswered && answer.Response.Responses[0].PartitionResponses[0].ErrorCode == ErrorCode.None;
    }
}
