using Compat.Client.Peers;
using Compat.Simulation.Clients;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.PowerCuts;

/// <summary>Reads as a share group, with one short session for each fetch.</summary>
internal sealed class ShareSessionClient(Application application)
{
    public const string Group = "shared";

    private const int CloseSession = -1;
    private const sbyte Accept = 1;
    private const int MaxRecords = 500;

    private ClusterClient Client => application.Client;

    /// <summary>Makes the group start at an offset of a partition.</summary>
    public async Task InitializeAsync(TopicPartition partition, long offset = 0)
    {
        var request = new AlterShareGroupOffsetsRequest
        {
            GroupId = Group,
            Topics = [new() { TopicName = partition.Topic, Partitions = [new() { PartitionIndex = partition.Partition, StartOffset = offset }] }],
        };
        while (await new GroupClient(Client, Group).AskAsync(ClusterClient.Request(request), ErrorOf) != ErrorCode.None)
        {
            await application.PauseAsync();
        }

        static ErrorCode ErrorOf(AlterShareGroupOffsetsResponse response) =>
            response.ErrorCode == ErrorCode.None ? response.Responses[0].Partitions[0].ErrorCode : response.ErrorCode;
    }

    /// <summary>Acquires and accepts the available records, and returns their offsets.</summary>
    public async Task<List<long>> ReadAsync(TopicPartition partition) => (await ReadAsync(partition, MaxRecords, _ => { })).Offsets;

    /// <summary>Also shows the response to a check, and tells whether the broker has confirmed the acknowledgements.</summary>
    public async Task<(List<long> Offsets, bool IsAccepted)> ReadAsync(TopicPartition partition, int maxRecords, Action<ShareFetchResponse> check)
    {
        int leader = await Client.FindLeaderAsync(partition.Topic, partition.Partition, again: true);
        Uuid topicId = Client.TopicId(partition.Topic);
        string member = $"member-{Client.Random.Next()}";
        using PeerResult<ShareFetchResponse> fetched = await Client.AskAsync(leader, ClusterClient.Request(new ShareFetchRequest
        {
            GroupId = Group,
            MemberId = member,
            MaxWaitMs = 100,
            MinBytes = 1,
            MaxRecords = maxRecords,
            BatchSize = maxRecords,
            Topics = [new() { TopicId = topicId, Partitions = [new() { PartitionIndex = partition.Partition }] }],
        }));
        if (fetched.IsAnswered)
        {
            check(fetched.Response);
        }

        List<ShareAcknowledgeRequest.AcknowledgementBatch> accepted =
        [
            .. from topic in fetched.IsAnswered ? fetched.Response.Responses : []
               from acquired in topic.Partitions.SelectMany(data => data.AcquiredRecords)
               select new ShareAcknowledgeRequest.AcknowledgementBatch { FirstOffset = acquired.FirstOffset, LastOffset = acquired.LastOffset, AcknowledgeTypes = [Accept] },
        ];
        using PeerResult<ShareAcknowledgeResponse> closed = await Client.AskAsync(leader, ClusterClient.Request(new ShareAcknowledgeRequest
        {
            GroupId = Group,
            MemberId = member,
            ShareSessionEpoch = CloseSession,
            Topics = [new() { TopicId = topicId, Partitions = [new() { PartitionIndex = partition.Partition, AcknowledgementBatches = accepted }] }],
        }));
        bool isAccepted = closed.IsAnswered && closed.Response is { ErrorCode: ErrorCode.None, Responses: [{ Partitions: [{ ErrorCode: ErrorCode.None }] }] };
        return ([.. accepted.SelectMany(batch => Enumerable.Sequence(batch.FirstOffset, batch.LastOffset, 1))], isAccepted);
    }
}
