using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>The offset APIs. Topics come with their names; the caller has looked them up and answered for those that do not exist.</summary>
public sealed partial class GroupCoordinator
{
    private static readonly TimeSpan OffsetsTopicWait = TimeSpan.FromSeconds(1);

    /// <summary>OffsetCommit: answered when the offsets are committed in the log. The empty group id is a group like any other here.</summary>
    public ValueTask<OffsetCommitResponse> CommitOffsetsAsync(OffsetCommitRequest request, GroupRequestContext context) =>
        Runtime.RunAsync(
            PartitionFor(request.GroupId), GroupShard.CommitDecision, new GroupCall<OffsetCommitRequest>(request, context));

    /// <summary>
    /// TxnOffsetCommit: the offsets count once the transaction is committed. The partition of the group must be part of the transaction: INVALID_TXN_STATE
    /// if it is not, INVALID_PRODUCER_EPOCH if the producer is fenced.
    /// </summary>
    /// <param name="request">The offsets, as in OffsetCommit.</param>
    /// <param name="producerId">The producer.</param>
    /// <param name="producerEpoch">Its epoch.</param>
    /// <param name="context">The request's context.</param>
    public Task<OffsetCommitResponse> CommitOffsetsInTransactionAsync(
        OffsetCommitRequest request, long producerId, short producerEpoch, GroupRequestContext context) =>
        Runtime.RunInTransactionAsync(
            PartitionFor(request.GroupId),
            GroupShard.CommitInTransactionDecision,
            new GroupCall<OffsetCommitRequest>(request, context),
            new TransactionalProducer(producerId, producerEpoch));

    /// <summary>OffsetFetch for one group. Without an offset a partition is answered -1, and so is every partition of a group that does not exist.</summary>
    /// <param name="request">The group and its partitions; all its offsets when the topics are null.</param>
    /// <param name="requireStable">Whether an offset that an open transaction may replace is answered UNSTABLE_OFFSET_COMMIT.</param>
    public async ValueTask<OffsetFetchResponse.OffsetFetchResponseGroup> FetchOffsetsAsync(
        OffsetFetchRequest.OffsetFetchRequestGroup request, bool requireStable)
    {
        if (!StateTopic.Exists && Metadata.Image.Cluster.Brokers.Count > 1)
        {
            // Another broker may have just created the topic and sent the client here. librdkafka does not retry OffsetFetch after NOT_COORDINATOR.
            using var timeout = new CancellationTokenSource(OffsetsTopicWait, _time);
            Task created = Metadata.WaitUntilAsync(_ => StateTopic.Exists, timeout.Token).AsTask();
            await created.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return await Runtime.RunIfSureAsync(
            PartitionFor(request.GroupId), GroupShard.FetchDecision, new GroupShard.OffsetFetchCall(request, requireStable)).ConfigureAwait(false);
    }

    /// <summary>OffsetDelete: of topics that the group does not read now.</summary>
    public ValueTask<OffsetDeleteResponse> DeleteOffsetsAsync(OffsetDeleteRequest request) =>
        request.GroupId.Length == 0
            ? new ValueTask<OffsetDeleteResponse>(request.Refuse(ErrorCode.InvalidGroupId))
            : Runtime.RunAsync(PartitionFor(request.GroupId), GroupShard.DeleteOffsetsDecision, request);
}
