using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Offsets;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>The offset APIs. The caller has resolved the topic names and rejected unknown topics.</summary>
public sealed partial class GroupCoordinator
{
    private static readonly TimeSpan OffsetsTopicWait = TimeSpan.FromSeconds(1);

    private readonly CommitOrder _commits = new();

    /// <summary>OffsetCommit: completes when the log has committed the offsets. The empty group id is valid here.</summary>
    public ValueTask<OffsetCommitResponse> CommitOffsetsAsync(OffsetCommitRequest request, GroupRequestContext context) => _commits.RunAsync(
        request.GroupId, PrepareCommitAsync(request, context), call => Runtime.RunAsync(PartitionFor(call.Request.GroupId), GroupShard.CommitDecision, call));

    /// <summary>
    /// TxnOffsetCommit: the offsets take effect when the transaction commits. The error is INVALID_TXN_STATE if the group's partition is not part of the transaction, and
    /// INVALID_PRODUCER_EPOCH if the producer is fenced.
    /// </summary>
    /// <param name="request">The offsets, as in OffsetCommit.</param>
    /// <param name="producerId">The producer.</param>
    /// <param name="producerEpoch">Its epoch.</param>
    /// <param name="context">The request's context.</param>
    public async Task<OffsetCommitResponse> CommitOffsetsInTransactionAsync(
        OffsetCommitRequest request, long producerId, short producerEpoch, GroupRequestContext context)
    {
        var producer = new TransactionalProducer(producerId, producerEpoch);
        return await _commits.RunAsync(request.GroupId, PrepareCommitAsync(request, context), Submit).ConfigureAwait(false);

        ValueTask<OffsetCommitResponse> Submit(GroupCall<OffsetCommitRequest> call) =>
            new(Runtime.RunInTransactionAsync(PartitionFor(request.GroupId), GroupShard.CommitInTransactionDecision, call, producer));
    }

    /// <summary>OffsetFetch for one group. It returns -1 for a partition without an offset, and for every partition of an unknown group.</summary>
    /// <param name="request">The group and its partitions; all its offsets when the topics are null.</param>
    /// <param name="requireStable">Whether to return UNSTABLE_OFFSET_COMMIT for an offset that an open transaction may replace.</param>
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

        return await RepairAndFetchAsync(new GroupShard.OffsetFetchCall(request, requireStable)).ConfigureAwait(false);
    }

    /// <summary>OffsetDelete: only for topics that the group does not subscribe to.</summary>
    public ValueTask<OffsetDeleteResponse> DeleteOffsetsAsync(OffsetDeleteRequest request) =>
        request.GroupId.Length == 0
            ? new ValueTask<OffsetDeleteResponse>(request.Refuse(ErrorCode.InvalidGroupId))
            : Runtime.RunAsync(PartitionFor(request.GroupId), GroupShard.DeleteOffsetsDecision, request);
}
