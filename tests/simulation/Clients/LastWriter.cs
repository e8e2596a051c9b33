using Compat.Client.Peers;
using Compat.Simulation.Time;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Simulation.Clients;

/// <summary>Writes the last records of a run. Its durable topic has no followers, whose fetches would advance a stuck high watermark.</summary>
internal sealed class LastWriter(SimulationContext context)
{
    private const string Topic = "unreplicated";
    private const int Partitions = 6;

    private readonly ClusterClient _client = new(context, context.NextClient(), "last writer");
    private readonly long[] _acknowledgedEnds = new long[Partitions];

    public async Task WriteAsync()
    {
        while (!await TryCreateAsync())
        {
            await _client.PauseAsync(50, 200);
        }

        for (int partition = 0; partition < Partitions; partition++)
        {
            while (!await TryProduceAsync(partition))
            {
                await _client.PauseAsync(5, 50);
                await _client.RefreshAsync(Topic);
            }
        }
    }

    /// <summary>Checks that consumers can read up to each acknowledged record.</summary>
    public async Task CheckAsync()
    {
        for (int partition = 0; partition < Partitions; partition++)
        {
            var reader = new PartitionReader(_client, Topic, partition);
            long? end;
            while ((end = await reader.FindEndAsync()) is null)
            {
                await _client.PauseAsync(5, 50);
            }

            if (end < _acknowledgedEnds[partition])
            {
                throw new SimulationException($"{reader.Name} ends at {end}, but was acknowledged up to {_acknowledgedEnds[partition]}");
            }
        }
    }

    private async Task<bool> TryCreateAsync()
    {
        using PeerResult<CreateTopicsResponse> answer = await _client.AskAnyAsync(ClusterClient.Request(new CreateTopicsRequest
        {
            TimeoutMs = 3_000,
            Topics = [new() { Name = Topic, NumPartitions = Partitions, ReplicationFactor = 1, Configs = [new() { Name = "flush.messages", Value = "1" }] }],
        }));
        return answer.IsAnswered && answer.Response.Topics[0].ErrorCode is ErrorCode.None or ErrorCode.TopicAlreadyExists;
    }

    private async Task<bool> TryProduceAsync(int partition)
    {
        if (_client.LeaderOf(Topic, partition) is not { } leader)
        {
            return false;
        }

        using var builder = new RecordBatchBuilder();
        builder.Append(_client.Clock.GetUtcNow().ToUnixTimeMilliseconds(), null, new byte[100]);
        using PeerResult<ProduceResponse> answer = await _client.AskAsync(leader, ClusterClient.Request(new ProduceRequest
        {
            Acks = -1,
            TimeoutMs = 1_000,
            TopicData = [new() { Name = Topic, TopicId = _client.TopicId(Topic), PartitionData = [new() { Index = partition, Records = builder.Build() }] }],
        }));
        if (!answer.IsAnswered || answer.Response.Responses[0].PartitionResponses[0] is not { ErrorCode: ErrorCode.None } result)
        {
            return false;
        }

        _acknowledgedEnds[partition] = result.BaseOffset + 1;
        return true;
    }
}
