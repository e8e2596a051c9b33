using Compat.Client.Peers;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Transactions;

/// <summary>Calls the local coordinator, or a remote one with AddPartitionsToTxn.</summary>
/// <param name="nodeId">node.id of this broker.</param>
/// <param name="coordinator">The coordinator of this broker.</param>
/// <param name="brokers">The other brokers.</param>
/// <param name="requestTimeout">The timeout of a request to another broker.</param>
public sealed class TransactionParticipation(int nodeId, TransactionCoordinator coordinator, BrokerChannels brokers, TimeSpan requestTimeout) : ITransactionParticipation
{
    private const short BatchedVersion = 4;
    private const short AddingVersion = 5;

    private readonly RequestBatcher<PartitionsInTransaction, AddPartitionsResult> _added = Batcher(brokers, requestTimeout, isVerifyOnly: false);
    private readonly RequestBatcher<PartitionsInTransaction, AddPartitionsResult> _verified = Batcher(brokers, requestTimeout, isVerifyOnly: true);

    /// <inheritdoc/>
    public Task<AddPartitionsResult> AddAsync(PartitionsInTransaction request) => coordinator.StateTopic.LeaderOf(request.TransactionalId) switch
    {
        null => Task.FromResult(new AddPartitionsResult(ErrorCode.CoordinatorNotAvailable)),
        { } leader when leader == nodeId => coordinator.AddPartitionsAsync(request),
        { } leader => _added.SendAsync(leader, request),
    };

    /// <inheritdoc/>
    public Task<AddPartitionsResult> VerifyAsync(PartitionsInTransaction request) => coordinator.StateTopic.LeaderOf(request.TransactionalId) switch
    {
        null => Task.FromResult(new AddPartitionsResult(ErrorCode.CoordinatorNotAvailable)),
        { } leader when leader == nodeId => coordinator.VerifyPartitionsAsync(request).AsTask(),
        { } leader => _verified.SendAsync(leader, request),
    };

    private static RequestBatcher<PartitionsInTransaction, AddPartitionsResult> Batcher(BrokerChannels brokers, TimeSpan requestTimeout, bool isVerifyOnly) =>
        new(request => request.Partitions.Count, (brokerId, requests) => AskAsync(brokers, requestTimeout, brokerId, requests, isVerifyOnly), request => request.TransactionalId);

    private static async Task<IReadOnlyList<AddPartitionsResult>> AskAsync(
        BrokerChannels brokers, TimeSpan requestTimeout, int brokerId, IReadOnlyList<PartitionsInTransaction> requests, bool isVerifyOnly)
    {
        using PeerResult<AddPartitionsToTxnResponse> answer = await brokers.SendAsync(
            brokerId,
            PeerRequest.From(ApiKey.AddPartitionsToTxn, isVerifyOnly ? BatchedVersion : AddingVersion, requestTimeout, _ => new AddPartitionsToTxnRequest
            {
                Transactions = [.. requests.Select(request => ToWire(request, isVerifyOnly))],
            })).ConfigureAwait(false);
        return [.. requests.Select(request => answer switch
        {
            // An old broker does not support verification. It trusts its clients, so this broker does the same.
            { Failure: PeerFailure.UnsupportedVersion } when isVerifyOnly => new AddPartitionsResult(ErrorCode.None),
            { IsAnswered: false } => new AddPartitionsResult(ErrorCode.NetworkException),
            { Response.ErrorCode: not ErrorCode.None } => new AddPartitionsResult(answer.Response.ErrorCode),
            _ => AnswerTo(request, answer.Response),
        })];
    }

    private static AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction ToWire(PartitionsInTransaction request, bool isVerifyOnly) => new()
    {
        TransactionalId = request.TransactionalId,
        ProducerId = request.ProducerId,
        ProducerEpoch = request.ProducerEpoch,
        VerifyOnly = isVerifyOnly,
        Topics =
        [
            .. request.Partitions.GroupBy(partition => partition.Topic, partition => partition.Partition)
                .Select(topic => new AddPartitionsToTxnRequest.AddPartitionsToTxnTopic { Name = topic.Key, Partitions = [.. topic] }),
        ],
    };

    private static AddPartitionsResult AnswerTo(PartitionsInTransaction request, AddPartitionsToTxnResponse response)
    {
        (TopicPartition Partition, ErrorCode Error)[] results =
        [
            .. from transaction in response.ResultsByTransaction
               where transaction.TransactionalId == request.TransactionalId
               from topic in transaction.TopicResults
               from partition in topic.ResultsByPartition
               select (new TopicPartition(topic.Name, partition.PartitionIndex), partition.PartitionErrorCode),
        ];
        if (results.Length == 0)
        {
            return new AddPartitionsResult(ErrorCode.UnknownServerError);
        }

        ErrorCode error = results.Select(result => result.Error).FirstOrDefault(error => error is not (ErrorCode.None or ErrorCode.TransactionAbortable));
        return new AddPartitionsResult(error, [.. results.Where(result => result.Error == ErrorCode.TransactionAbortable).Select(result => result.Partition)]);
    }
}
