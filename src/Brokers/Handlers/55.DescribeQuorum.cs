using Compat.Brokers.Requests;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// DescribeQuorum: returns the leader, epoch, high watermark and voters of the metadata partition, the only valid one. v1 adds
/// fetch timestamps, and v2 directory ids and addresses.
/// </summary>
internal sealed class DescribeQuorumHandler(IMetadataQuorum quorum)
    : ApiHandler<DescribeQuorumRequest, DescribeQuorumResponse>(DescribeQuorumRequest.UpToV2)
{
    private const short FirstWithDirectories = 2;

    public override ValueTask<DescribeQuorumResponse?> HandleAsync(DescribeQuorumRequest request, RequestContext context)
    {
        bool isMetadataPartition = request.Topics is [{ TopicName: TopicName.ClusterMetadata, Partitions: [{ PartitionIndex: 0 }] }];
        const ErrorCode unknown = ErrorCode.UnknownTopicOrPartition;
        return new(isMetadataPartition ? Describe(DescribeQuorum(), quorum.NodeId, context.ApiVersion) : request.AddErrors(new(), unknown, unknown.Message()));
    }

    /// <summary>A static quorum knows its voters by node id alone. Operators recognise it by the missing directory ids.</summary>
    private QuorumDescription DescribeQuorum()
    {
        QuorumDescription described = quorum.Describe();
        return quorum.KRaftVersion > 0 ? described : described with { Voters = [.. described.Voters.Select(voter => voter with { DirectoryId = Uuid.Zero })] };
    }

    public static DescribeQuorumResponse Describe(QuorumDescription quorum, int nodeId, short version) => new()
    {
        Topics = [new() { TopicName = TopicName.ClusterMetadata, Partitions = [DescribePartition(quorum, nodeId, version)] }],
        Nodes =
        [
            .. quorum.Voters.Where(voter => version >= FirstWithDirectories && !voter.Endpoints.IsEmpty).Select(voter => new DescribeQuorumResponse.Node
            {
                NodeId = voter.NodeId,
                Listeners =
                [
                    .. voter.Endpoints.Select(endpoint => new DescribeQuorumResponse.Listener
                    {
                        Name = endpoint.ListenerName,
                        Host = endpoint.Host,
                        Port = (ushort)endpoint.Port,
                    }),
                ],
            }),
        ],
    };

    private static DescribeQuorumResponse.PartitionData DescribePartition(QuorumDescription quorum, int nodeId, short version) => quorum.Leader.IsLeader(nodeId)
        ? new()
        {
            LeaderId = quorum.Leader.LeaderId,
            LeaderEpoch = quorum.Leader.Epoch,
            HighWatermark = quorum.HighWatermark,
            CurrentVoters = [.. quorum.Voters.Select(voter => Describe(voter, version))],
            Observers = [.. quorum.Observers.Select(observer => Describe(observer, version))],
        }
        : new() { ErrorCode = ErrorCode.NotLeaderOrFollower, ErrorMessage = ErrorCode.NotLeaderOrFollower.Message(), LeaderId = -1 };

    private static DescribeQuorumResponse.ReplicaState Describe(QuorumVoter voter, short version) => new()
    {
        ReplicaId = voter.NodeId,
        ReplicaDirectoryId = version >= FirstWithDirectories ? voter.DirectoryId : Uuid.Zero,
        LogEndOffset = voter.LogEndOffset,
        LastFetchTimestamp = voter.LastFetchTimestampMs,
        LastCaughtUpTimestamp = voter.LastCaughtUpTimestampMs,
    };
}
