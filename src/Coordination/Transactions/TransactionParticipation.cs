using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Transactions;

/// <summary>Asks this broker's coordinator, or another one by AddPartitionsToTxn.</summary>
public sealed class TransactionParticipation : ITransactionParticipation
{
    private const short BatchedVersion = 4;
    private const short AddingVersion = 5;

    private readonly int _nodeId;
    private readonly TransactionCoordinator _coordinator;
    private readonly MetadataLoader _metadata;
    private readonly BrokerChannels _brokers;
    private readonly TimeSpan _requestTimeout;
    private readonly RequestBatcher<PartitionsInTransaction, PartitionsAnswer> _added;
    private readonly RequestBatcher<PartitionsInTransaction, PartitionsAnswer> _verified;

    /// <summary>Makes an asker.</summary>
    /// <param name="nodeId">node.id of this broker.</param>
    /// <param name="coordinator">The coordinator of this broker.</param>
    /// <param name="metadata">Who leads which partition.</param>
    /// <param name="brokers">The other brokers.</param>
    /// <param name="requestTimeout">How long one of them may take to answer.</param>
    public TransactionParticipation(
        int nodeId, TransactionCoordinator coordinator, MetadataLoader metadata, BrokerChannels brokers, TimeSpan requestTimeout)
    {
        _nodeId = nodeId;
        _coordinator = coordinator;
        _metadata = metadata;
        _brokers = brokers;
        _requestTimeout = requestTimeout;
        _added = new(request => request.Partitions.Count, (broker, requests) => SendAsync(broker, requests, isVerifyOnly: false));
        _verified = new(request => request.Partitions.Count, (broker, requests) => SendAsync(broker, requests, isVerifyOnly: true));
    }

    /// <inheritdoc/>
    public Task<PartitionsAnswer> AddAsync(PartitionsInTransaction request) => LeaderOf(request) switch
    {
        null => Task.FromResult(new PartitionsAnswer(ErrorCode.CoordinatorNotAvailable)),
        { } leader when leader == _nodeId => _coordinator.AddPartitionsAsync(request),
        { } leader => _added.SendAsync(leader, request),
    };

    /// <inheritdoc/>
    public Task<PartitionsAnswer> VerifyAsync(PartitionsInTransaction request) => LeaderOf(request) switch
    {
        null => Task.FromResult(new PartitionsAnswer(ErrorCode.CoordinatorNotAvailable)),
        { } leader when leader == _nodeId => _coordinator.VerifyPartitionsAsync(request).AsTask(),
        { } leader => _verified.SendAsync(leader, request),
    };

    private int? LeaderOf(PartitionsInTransaction request) =>
        _metadata.Image.Topics.Partition(new TopicPartition(_coordinator.Topic, _coordinator.PartitionFor(request.TransactionalId))) is { Leader: >= 0 } partition
            ? partition.Leader
            : null;

    private async Task<IReadOnlyList<PartitionsAnswer>> SendAsync(int brokerId, IReadOnlyList<PartitionsInTransaction> requests, bool isVerifyOnly)
    {
        // A request names a transactional id once.
        var answers = new Dictionary<PartitionsInTransaction, PartitionsAnswer>(ReferenceEqualityComparer.Instance);
        while (answers.Count < requests.Count)
        {
            PartitionsInTransaction[] next = [.. requests.Where(request => !answers.ContainsKey(request)).DistinctBy(request => request.TransactionalId)];
            foreach ((PartitionsInTransaction request, PartitionsAnswer answer) in next.Zip(await AskAsync(brokerId, next, isVerifyOnly).ConfigureAwait(false)))
            {
                answers.Add(request, answer);
            }
        }

        return [.. requests.Select(request => answers[request])];
    }

    private async Task<IReadOnlyList<PartitionsAnswer>> AskAsync(int brokerId, PartitionsInTransaction[] requests, bool isVerifyOnly)
    {
        using PeerAnswer<AddPartitionsToTxnResponse> answer = await _brokers.SendAsync(
            brokerId,
            PeerRequest.From(ApiKey.AddPartitionsToTxn, isVerifyOnly ? BatchedVersion : AddingVersion, _requestTimeout, _ => new AddPartitionsToTxnRequest
            {
                Transactions = [.. requests.Select(request => ToWire(request, isVerifyOnly))],
            })).ConfigureAwait(false);
        return [.. requests.Select(request => answer switch
        {
            // An old broker cannot be asked. It trusts its clients, and so does this one then.
            { Failure: PeerFailure.UnsupportedVersion } when isVerifyOnly => new PartitionsAnswer(ErrorCode.None),
            { IsAnswered: false } => new PartitionsAnswer(ErrorCode.NetworkException),
            { Response.ErrorCode: not ErrorCode.None } => new PartitionsAnswer(answer.Response.ErrorCode),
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

    private static PartitionsAnswer AnswerTo(PartitionsInTransaction request, AddPartitionsToTxnResponse response)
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
            return new PartitionsAnswer(ErrorCode.UnknownServerError);
        }

        ErrorCode error = results.Select(result => result.Error).FirstOrDefault(error => error is not (ErrorCode.None or ErrorCode.TransactionAbortable));
        return new PartitionsAnswer(error, [.. results.Where(result => result.Error == ErrorCode.TransactionAbortable).Select(result => result.Partition)]);
    }
}
