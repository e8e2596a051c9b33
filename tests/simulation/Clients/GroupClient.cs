using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Clients;

/// <summary>What a client asks the coordinator of its group.</summary>
internal sealed class GroupClient(ClusterClient client, string group) : CoordinatorClient(client, group, type: 0)
{
    public string Group => Key;

    /// <summary>Commits an offset of the topic that everybody uses.</summary>
    public Task<ErrorCode> CommitAsync(int partition, long offset, string memberId = "", int generation = -1) =>
        CommitAsync(SimulationContext.Topic, [(partition, offset)], memberId, generation);

    /// <summary>Commits offsets of a topic.</summary>
    public Task<ErrorCode> CommitAsync(string topic, IEnumerable<(int Partition, long Offset)> offsets, string memberId, int generation) => AskAsync(
        ClusterClient.Request(new OffsetCommitRequest
        {
            GroupId = Group,
            MemberId = memberId,
            GenerationIdOrMemberEpoch = generation,
            Topics =
            [
                new OffsetCommitRequest.OffsetCommitRequestTopic
                {
                    Name = topic,
                    TopicId = Client.TopicId(topic),
                    Partitions =
                    [
                        .. offsets.Select(each => new OffsetCommitRequest.OffsetCommitRequestPartition
                        {
                            PartitionIndex = each.Partition, CommittedOffset = each.Offset, CommittedMetadata = "",
                        }),
                    ],
                },
            ],
        }),
        response => response.Topics[0].Partitions.Select(partition => partition.ErrorCode).FirstOrDefault(error => error != ErrorCode.None));

    /// <summary>The committed offset, -1 for none; null if nobody says.</summary>
    public Task<long?> FetchAsync(int partition) => FetchAsync(SimulationContext.Topic, partition, isStable: false);

    /// <summary>The committed offset of a partition, -1 for none; null if nobody says, or if a transaction may replace it and it has to be stable.</summary>
    public async Task<long?> FetchAsync(string topic, int partition, bool isStable) =>
        await TryFetchAsync(topic, partition, isStable) is (ErrorCode.None, var offset) ? offset : null;

    /// <summary>Asks once for the committed offset of a partition.</summary>
    public async Task<(ErrorCode Error, long Offset)> TryFetchAsync(string topic, int partition, bool isStable)
    {
        long offset = -1;
        ErrorCode error = await AskAsync(
            ClusterClient.Request(8, new OffsetFetchRequest
            {
                RequireStable = isStable,
                Groups =
                [
                    new OffsetFetchRequest.OffsetFetchRequestGroup
                    {
                        GroupId = Group,
                        Topics =
                        [
                            new OffsetFetchRequest.OffsetFetchRequestTopics
                            {
                                Name = topic,
                                TopicId = Client.TopicId(topic),
                                PartitionIndexes = [partition],
                            },
                        ],
                    },
                ],
            }),
            response => response.Groups[0] is { ErrorCode: not ErrorCode.None } failed ? failed.ErrorCode : response.Groups[0].Topics[0].Partitions[0].ErrorCode,
            response => offset = response.Groups[0].Topics[0].Partitions[0].CommittedOffset);
        return (error, offset);
    }

    /// <summary>Asks for all committed offsets.</summary>
    public Task<ErrorCode> FetchAllAsync() => AskAsync(
        ClusterClient.Request(8, new OffsetFetchRequest { Groups = [new OffsetFetchRequest.OffsetFetchRequestGroup { GroupId = Group, Topics = null }] }),
        response => response.Groups[0].ErrorCode);
}
