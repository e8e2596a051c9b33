using Compat.Brokers.Requests;
using Compat.Coordination.Groups;
using Compat.Coordination.Transactions;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// AddOffsetsToTxn: adds the group's partition of the offsets topic to a transaction, before the first TxnOffsetCommit. v2 adds PRODUCER_FENCED.
/// </summary>
internal sealed class AddOffsetsToTxnHandler(
    TransactionCoordinator transactions, GroupCoordinator groups, AutoTopicCreator topics, Func<MetadataImage> image)
    : ApiHandler<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse>(AddOffsetsToTxnRequest.UpToV4)
{
    private const short FencedVersion = 2;

    public override async ValueTask<AddOffsetsToTxnResponse?> HandleAsync(AddOffsetsToTxnRequest request, RequestContext context)
    {
        if (!image().Topics.TryGet(groups.Topic, out _))
        {
            // A producer may add a group's offsets before any client has looked up a group coordinator.
            await topics.CreateAsync([groups.Topic], context.ConnectionClosed);
        }

        var offsets = new TopicPartition(groups.Topic, groups.PartitionFor(request.GroupId));
        AddPartitionsResult answer = await transactions.AddPartitionsAsync(
            new PartitionsInTransaction(request.TransactionalId, request.ProducerId, request.ProducerEpoch, [offsets]));
        return new AddOffsetsToTxnResponse { ErrorCode = TransactionCoordinator.ToClient(answer.Error, context.ApiVersion >= FencedVersion) };
    }
}
