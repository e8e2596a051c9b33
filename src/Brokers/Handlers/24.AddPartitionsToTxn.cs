using Compat.Brokers.Requests;
using Compat.Coordination.Transactions;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Topic = Compat.Wire.Messages.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
using TopicResult = Compat.Wire.Messages.AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult;

namespace Compat.Brokers.Handlers;

/// <summary>
/// AddPartitionsToTxn: registers the partitions that a transaction is about to write. If one partition is unknown, none is added.
/// v2 adds PRODUCER_FENCED. v4 is for brokers (KIP-890): it takes several transactions and can verify without adding. In v5, a
/// leader adds partitions for clients that do not add them themselves.
/// </summary>
internal sealed class AddPartitionsToTxnHandler(TransactionCoordinator transactions, Func<MetadataImage> image)
    : ApiHandler<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse>(AddPartitionsToTxnRequest.UpToV5)
{
    private const short FencedVersion = 2;
    private const short BatchedVersion = 4;
    private const short EpochBumpVersion = 5;
    private const short EpochBumpProtocol = 2;

    /// <summary>
    /// The longest wait of a broker's request for the previous transaction to end. A broker batches all its producers in one
    /// request, and one stuck transaction must not block the others.
    /// </summary>
    private const int MaxBrokerWaitMs = 10;

    public override async ValueTask<AddPartitionsToTxnResponse?> HandleAsync(AddPartitionsToTxnRequest request, RequestContext context)
    {
        if (context.ApiVersion < BatchedVersion)
        {
            return new AddPartitionsToTxnResponse
            {
                ResultsByTopicV3AndBelow = await HandleAsync(
                    request.V3AndBelowTransactionalId, request.V3AndBelowProducerId, request.V3AndBelowProducerEpoch, request.V3AndBelowTopics, false, context),
            };
        }

        // They run concurrently, because each may wait for its previous transaction to end.
        Task<List<TopicResult>>[] results =
        [
            .. request.Transactions.Select(each =>
                HandleAsync(each.TransactionalId, each.ProducerId, each.ProducerEpoch, each.Topics, each.VerifyOnly, context)),
        ];
        var response = new AddPartitionsToTxnResponse();
        for (int i = 0; i < results.Length; i++)
        {
            response.ResultsByTransaction.Add(new() { TransactionalId = request.Transactions[i].TransactionalId, TopicResults = await results[i] });
        }

        return response;
    }

    private async Task<List<TopicResult>> HandleAsync(
        string transactionalId, long producerId, short producerEpoch, List<Topic> topics, bool isVerifyOnly, RequestContext context)
    {
        TopicPartition[] partitions = [.. topics.SelectMany(topic => topic.Partitions.Select(partition => new TopicPartition(topic.Name, partition)))];
        TopicsImage known = image().Topics;
        bool isFromClient = context.ApiVersion < BatchedVersion;
        ErrorCode ErrorOf(TopicPartition partition) => isFromClient && TopicName.IsInternal(partition.Topic) ? ErrorCode.TopicAuthorizationFailed
            : known.Partition(partition) is null ? ErrorCode.UnknownTopicOrPartition
            : ErrorCode.None;
        if (Array.Exists(partitions, partition => ErrorOf(partition) != ErrorCode.None))
        {
            return Results(topics, partition => ErrorOf(partition) is not ErrorCode.None and var error ? error : ErrorCode.OperationNotAttempted);
        }

        var request = new PartitionsInTransaction(
            transactionalId, producerId, producerEpoch, partitions, context.ApiVersion >= EpochBumpVersion ? EpochBumpProtocol : (short)0);
        if (!isFromClient)
        {
            request = request with { MaxWaitMs = MaxBrokerWaitMs };
        }

        AddPartitionsResult answer = isVerifyOnly ? await transactions.VerifyPartitionsAsync(request) : await transactions.AddPartitionsAsync(request);
        return Results(topics, partition => TransactionCoordinator.ToClient(answer.Of(partition), context.ApiVersion >= FencedVersion));
    }

    private static List<TopicResult> Results(List<Topic> topics, Func<TopicPartition, ErrorCode> errorOf) => topics.ConvertAll(topic =>
    {
        var result = new TopicResult { Name = topic.Name };
        topic.Partitions.ForEach(partition => result.AddError(partition, errorOf(new TopicPartition(topic.Name, partition))));
        return result;
    });
}
