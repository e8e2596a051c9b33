using Compat.Client.Peers;
using Compat.Client.Reading;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Simulation.Clients;

/// <summary>Reads a partition from an offset on, with either isolation level.</summary>
/// <param name="client">The client.</param>
/// <param name="topic">The topic.</param>
/// <param name="partition">The partition.</param>
/// <param name="isCommitted">Whether it leaves out what is not committed.</param>
/// <param name="position">Where it begins.</param>
internal sealed class PartitionReader(ClusterClient client, string topic, int partition, bool isCommitted = false, long position = 0)
{
    private const int SourceAt = sizeof(long);

    public string Name { get; } = SimulationContext.NameOf(topic, partition);

    public int Partition => partition;

    /// <summary>The next offset.</summary>
    public long Position { get; private set; } = position;

    /// <summary>The bytes of a record.</summary>
    public static byte[] Encode(long value, long? source = null) =>
        source is { } from ? [.. BitConverter.GetBytes(value), .. BitConverter.GetBytes(from)] : BitConverter.GetBytes(value);

    /// <summary>Asks the leader for what follows; nothing if there is nothing, or if it could not say.</summary>
    /// <exception cref="Time.SimulationException">What follows is out of range.</exception>
    public async Task<IReadOnlyList<ConsumedRecord>> FetchAsync()
    {
        int leader = await client.FindLeaderAsync(topic, partition);
        var request = new FetchRequest
        {
            MaxWaitMs = 100,
            MinBytes = 1,
            IsolationLevel = (sbyte)(isCommitted ? 1 : 0),
            Topics =
            [
                new FetchRequest.FetchTopic
                {
                    Topic = topic,
                    TopicId = client.TopicId(topic),
                    Partitions = [new FetchRequest.FetchPartition { Partition = partition, FetchOffset = Position, PartitionMaxBytes = 1 << 16 }],
                },
            ],
        };
        using PeerResult<FetchResponse> answer = await client.AskAsync(leader, ClusterClient.Request(request));
        if (!answer.IsAnswered || answer.Response.ErrorCode != ErrorCode.None || answer.Response.Responses is not [{ Partitions: [{ } data] }])
        {
            await client.FindLeaderAsync(topic, partition, again: true);
            return [];
        }

        // This reader sends no leader epoch, so it can reach a deposed leader that lacks the records it has read from the successor.
        if (data.ErrorCode == ErrorCode.OffsetOutOfRange && !client.IsBehind(topic, partition))
        {
            throw new Time.SimulationException($"{client.Clock} has read {Name} up to {Position}, which is out of range on node {leader}");
        }

        if (data.ErrorCode != ErrorCode.None)
        {
            await client.PauseAsync(10, 100);
            await client.FindLeaderAsync(topic, partition, again: true);
            return [];
        }

        return Take(data);
    }

    /// <summary>Where the partition ends for this reader; null if nobody says.</summary>
    public async Task<long?> FindEndAsync()
    {
        int leader = await client.FindLeaderAsync(topic, partition);
        var request = new ListOffsetsRequest
        {
            ReplicaId = -1,
            IsolationLevel = (sbyte)(isCommitted ? 1 : 0),
            Topics =
            [
                new ListOffsetsRequest.ListOffsetsTopic
                {
                    Name = topic,
                    Partitions = [new ListOffsetsRequest.ListOffsetsPartition { PartitionIndex = partition, Timestamp = -1 }],
                },
            ],
        };
        using PeerResult<ListOffsetsResponse> answer = await client.AskAsync(leader, ClusterClient.Request(2, request));
        if (answer.IsAnswered && answer.Response.Topics is [{ Partitions: [{ ErrorCode: ErrorCode.None } found] }])
        {
            return found.Offset;
        }

        await client.FindLeaderAsync(topic, partition, again: true);
        return null;
    }

    /// <summary>What the application is given: no markers, and with read_committed nothing of the transactions that the broker names as aborted.</summary>
    private List<ConsumedRecord> Take(FetchResponse.PartitionData data)
    {
        var fetched = new FetchedRecords(new TopicPartition(topic, partition), Position, data);
        List<ConsumedRecord> taken = [];
        foreach (Record record in fetched)
        {
            long? source = record.Value.Length > SourceAt ? BitConverter.ToInt64(record.Value[SourceAt..]) : null;
            taken.Add(new ConsumedRecord(record.Offset, BitConverter.ToInt64(record.Value), source));
        }

        Position = fetched.NextOffset;
        return taken;
    }
}

/// <summary>A record that a consumer was given.</summary>
/// <param name="Offset">Its offset.</param>
/// <param name="Value">Its value.</param>
/// <param name="Source">The value it was made from, if any.</param>
internal readonly record struct ConsumedRecord(long Offset, long Value, long? Source);
