using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Clients.Tests.LogShapes;

/// <summary>A partition as its leader serves it to raw requests.</summary>
internal sealed record ServedLog(KafkaClient Client, TopicMetadata Topic, int Partition, long Start, long End)
{
    public const short CurrentFetch = FetchRequest.MaxVersion;

    private const int NoEpoch = -1;
    private const int ConsumerId = -1;

    private Destination Leader => new Destination.Broker(Topic.Partitions[Partition].LeaderId);

    /// <summary>Finds the leader and the offsets that a consumer can reach now.</summary>
    public static async Task<ServedLog> OfAsync(KafkaClient client, string topic, int index)
    {
        TopicPartition partition = new(topic, index);
        long start = await client.ListOffsetAsync(partition, OffsetRequests.Earliest);
        long end = await client.ListOffsetAsync(partition, OffsetRequests.Latest);
        return new ServedLog(client, (await client.DescribeTopicsAsync([topic])).Single(), index, start, end);
    }

    /// <summary>The whole batches of a response.</summary>
    public static List<RecordBatch> BatchesOf(FetchResponse.PartitionData data) => [.. new RecordBatches(data.Records.Memory)];

    public async Task<FetchResponse.PartitionData> FetchAsync(long offset, short version, bool isCommitted, int lastEpoch = NoEpoch)
    {
        FetchRequest.FetchPartition wanted = new()
        {
            Partition = Partition,
            FetchOffset = offset,
            LastFetchedEpoch = lastEpoch,
            PartitionMaxBytes = int.MaxValue,
        };
        FetchRequest request = new()
        {
            IsolationLevel = (sbyte)(isCommitted ? 1 : 0),
            Topics = [new() { Topic = Topic.Name, TopicId = Topic.Id, Partitions = [wanted] }],
        };
        FetchResponse response = await Client.SendAsync(Leader, Client.Request(request, version, version));
        FetchResponse.PartitionData data = response.Responses.Single().Partitions.Single();
        Assert.Equal(ErrorCode.None, data.ErrorCode);
        return data;
    }

    /// <summary>The batches that a consumer gets between the log's start and its end.</summary>
    public async Task<List<RecordBatch>> ReadAsync()
    {
        List<RecordBatch> batches = [];
        for (long offset = Start; offset < End; offset = batches[^1].NextOffset)
        {
            List<RecordBatch> fetched = BatchesOf(await FetchAsync(offset, CurrentFetch, isCommitted: false));
            Assert.NotEmpty(fetched);
            batches.AddRange(fetched);
        }

        return batches;
    }

    /// <summary>Asks where a leader epoch ends, as a consumer does after a change of leader.</summary>
    public async Task<OffsetForLeaderEpochResponse.EpochEndOffset> FindEndAsync(int epoch)
    {
        OffsetForLeaderEpochRequest request = new()
        {
            ReplicaId = ConsumerId,
            Topics = [new() { Topic = Topic.Name, Partitions = [new() { Partition = Partition, LeaderEpoch = epoch }] }],
        };
        OffsetForLeaderEpochResponse.EpochEndOffset end = (await Client.SendAsync(Leader, request)).Topics.Single().Partitions.Single();
        Assert.Equal(ErrorCode.None, end.ErrorCode);
        return end;
    }
}
