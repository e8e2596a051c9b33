using Compat.Brokers.Cluster;
using Compat.Brokers.Producing;
using Compat.Brokers.Requests;
using Compat.Coordination.Groups;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using PartitionResult = Compat.Wire.Messages.OffsetCommitResponse.OffsetCommitResponsePartition;

namespace Compat.Brokers.Handlers;

/// <summary>
/// TxnOffsetCommit: stores offsets that take effect when the producer's transaction commits. v3 adds the member and its generation (KIP-447),
/// and v4 TRANSACTION_ABORTABLE. v5 adds the group's partition to the transaction implicitly (KIP-890). v6 names topics by id.
/// </summary>
internal sealed class TxnOffsetCommitHandler(GroupCoordinator groups, PartitionLookup partitions, TransactionGate transactions)
    : ApiHandler<TxnOffsetCommitRequest, TxnOffsetCommitResponse>(TxnOffsetCommitRequest.UpToV6)
{
    private const short LoadingVersion = 2;
    private const short AbortableVersion = 4;
    private const short AddingVersion = 5;
    private const short TopicIdVersion = 6;

    public override async ValueTask<TxnOffsetCommitResponse?> HandleAsync(TxnOffsetCommitRequest request, RequestContext context)
    {
        OffsetCommitRequest offsets = ToOffsetCommit(request);
        var response = new OffsetCommitResponse();
        List<PartitionResult> pending = CommittedTopics.Sort(offsets, response, partitions.Image.Topics, context.ApiVersion >= TopicIdVersion);
        if (pending.Count > 0)
        {
            ErrorCode error = await EnterAsync(request, context);
            if (error == ErrorCode.None)
            {
                CommittedTopics.Fill(pending, await groups.CommitOffsetsInTransactionAsync(
                    offsets, request.ProducerId, request.ProducerEpoch, context.ForGroups()));
            }
            else
            {
                pending.ForEach(partition => partition.ErrorCode = error);
            }
        }

        TxnOffsetCommitResponse answer = request.AddErrors(new(), ErrorCode.None);
        foreach ((var result, PartitionResult committed) in answer.Topics.SelectMany(topic => topic.Partitions).Zip(response.Topics.SelectMany(topic => topic.Partitions)))
        {
            // Producers before Kafka 2.3 treat a loading coordinator as a fatal error.
            result.ErrorCode = committed.ErrorCode == ErrorCode.CoordinatorLoadInProgress && context.ApiVersion < LoadingVersion
                ? ErrorCode.CoordinatorNotAvailable
                : committed.ErrorCode;
        }

        return answer;
    }

    /// <summary>Ensures that the group's partition of the offsets topic is part of the transaction.</summary>
    private async ValueTask<ErrorCode> EnterAsync(TxnOffsetCommitRequest request, RequestContext context)
    {
        if (request.GroupId.Length == 0)
        {
            return ErrorCode.InvalidGroupId;
        }

        if (partitions.Find(groups.Topic, groups.PartitionFor(request.GroupId), out Partition? partition) != ErrorCode.None)
        {
            return ErrorCode.NotCoordinator;
        }

        TransactionClient client = TransactionGate.ClientOf(context, AddingVersion, AbortableVersion);
        IReadOnlyDictionary<TopicPartition, ErrorCode> errors = await transactions.EnterAsync(
            request.TransactionalId, request.ProducerId, request.ProducerEpoch, [partition!], client);
        return errors.GetValueOrDefault(partition!.TopicPartition) switch
        {
            // These errors concern the transaction coordinator, but the client would look up the group coordinator again.
            ErrorCode.NetworkException or ErrorCode.CoordinatorNotAvailable or ErrorCode.NotCoordinator or ErrorCode.ConcurrentTransactions
                => ErrorCode.CoordinatorLoadInProgress,
            ErrorCode.NotLeaderOrFollower => ErrorCode.NotCoordinator,
            var error => error,
        };
    }

    private static OffsetCommitRequest ToOffsetCommit(TxnOffsetCommitRequest request) => new()
    {
        GroupId = request.GroupId,
        GenerationIdOrMemberEpoch = request.GenerationIdOrMemberEpoch,
        MemberId = request.MemberId,
        GroupInstanceId = request.GroupInstanceId,
        Topics =
        [
            .. request.Topics.Select(topic => new OffsetCommitRequest.OffsetCommitRequestTopic
            {
                Name = topic.Name,
                TopicId = topic.TopicId,
                Partitions =
                [
                    .. topic.Partitions.Select(partition => new OffsetCommitRequest.OffsetCommitRequestPartition
                    {
                        PartitionIndex = partition.PartitionIndex,
                        CommittedOffset = partition.CommittedOffset,
                        CommittedLeaderEpoch = partition.CommittedLeaderEpoch,
                        CommittedMetadata = partition.CommittedMetadata,
                    }),
                ],
            }),
        ],
    };
}
