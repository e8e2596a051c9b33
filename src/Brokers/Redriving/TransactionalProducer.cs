using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Redriving;

/// <summary>
/// Writes to several partitions in transactions, in the form that brokers from Kafka 2.5 to the newest know: each partition is added before it is written.
/// </summary>
internal sealed class TransactionalProducer(ClusterClient cluster, string transactionalId)
{
    private const short AllInSync = -1;
    private const int TimeoutMs = 30_000;

    private readonly Dictionary<TopicPartition, int> _sequences = [];
    private long _producerId;
    private short _epoch;

    /// <summary>Begins anew: what it, or another process with its id, has written since the last commit is aborted, and the other process is fenced.</summary>
    public async Task InitializeAsync()
    {
        _sequences.Clear();
        using PeerAnswer<InitProducerIdResponse> answer = await AskAsync(
            ApiKey.InitProducerId, 0, 5, new InitProducerIdRequest { TransactionalId = transactionalId, TransactionTimeoutMs = TimeoutMs }, response => response.ErrorCode);
        ThrowIfFailed(answer.Response.ErrorCode);
        (_producerId, _epoch) = (answer.Response.ProducerId, answer.Response.ProducerEpoch);
    }

    /// <summary>Makes partitions part of the transaction; the first one that is refused, if any.</summary>
    public async Task<(TopicPartition Partition, ErrorCode Error)?> AddAsync(IReadOnlyCollection<TopicPartition> partitions)
    {
        var request = new AddPartitionsToTxnRequest
        {
            V3AndBelowTransactionalId = transactionalId,
            V3AndBelowProducerId = _producerId,
            V3AndBelowProducerEpoch = _epoch,
            V3AndBelowTopics =
            [
                .. partitions.GroupBy(partition => partition.Topic, partition => partition.Partition)
                    .Select(topic => new AddPartitionsToTxnRequest.AddPartitionsToTxnTopic { Name = topic.Key, Partitions = [.. topic] }),
            ],
        };
        using PeerAnswer<AddPartitionsToTxnResponse> answer = await AskAsync(
            ApiKey.AddPartitionsToTxn, 0, 3, request, response => Refusal(response)?.Error is { } error and not ErrorCode.UnknownTopicOrPartition ? error : ErrorCode.None);
        (TopicPartition Partition, ErrorCode Error)? refusal = Refusal(answer.Response);
        if (refusal is { } refused && IsLost(refused.Error))
        {
            ThrowIfFailed(refused.Error);
        }

        return refusal;
    }

    /// <summary>Writes records to a partition of the transaction.</summary>
    public async Task<ErrorCode> WriteAsync(TopicPartition partition, IReadOnlyCollection<StoredRecord> records)
    {
        int sequence = _sequences.GetValueOrDefault(partition);
        using var builder = new RecordBatchBuilder
        {
            ProducerId = _producerId,
            ProducerEpoch = _epoch,
            BaseSequence = sequence,
            IsTransactional = true,
            Compression = Compression.Of(records.Max(record => record.Compression)),
        };
        foreach (StoredRecord record in records)
        {
            builder.Append(record.Timestamp, record.Key, record.Value, [.. record.Headers]);
        }

        var request = new ProduceRequest
        {
            TransactionalId = transactionalId,
            Acks = AllInSync,
            TimeoutMs = TimeoutMs,
            TopicData = [new() { Name = partition.Topic, PartitionData = [new() { Index = partition.Partition, Records = builder.Build() }] }],
        };

        // From version 12 on a write adds its partition to the transaction.
        using PeerAnswer<ProduceResponse> answer = await cluster.AskLeaderAsync(
            partition, new PeerRequest<ProduceResponse>(ApiKey.Produce, 3, 11, _ => request, 2 * ClusterClient.RequestTimeout), ErrorOf);
        ErrorCode error = ErrorOf(answer.Response);
        if (IsLost(error))
        {
            ThrowIfFailed(error);
        }

        _sequences[partition] = RecordBatch.IncrementSequence(sequence, records.Count);
        return error;

        static ErrorCode ErrorOf(ProduceResponse response) => response.Responses[0].PartitionResponses[0].ErrorCode;
    }

    /// <summary>Commits what was written since the last commit.</summary>
    public async Task CommitAsync()
    {
        using PeerAnswer<EndTxnResponse> answer = await AskAsync(
            ApiKey.EndTxn,
            0,
            4,
            new EndTxnRequest { TransactionalId = transactionalId, ProducerId = _producerId, ProducerEpoch = _epoch, Committed = true },
            response => response.ErrorCode);
        ThrowIfFailed(answer.Response.ErrorCode);
    }

    /// <summary>Whether the transaction is no longer this process's.</summary>
    private static bool IsLost(ErrorCode error) =>
        error is ErrorCode.ProducerFenced or ErrorCode.InvalidProducerEpoch or ErrorCode.InvalidProducerIdMapping or ErrorCode.InvalidTxnState or ErrorCode.UnknownProducerId
            or ErrorCode.OutOfOrderSequenceNumber;

    private static (TopicPartition Partition, ErrorCode Error)? Refusal(AddPartitionsToTxnResponse response)
    {
        // Partitions that are refused keep the others out.
        foreach (AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult topic in response.ResultsByTopicV3AndBelow)
        {
            foreach (AddPartitionsToTxnResponse.AddPartitionsToTxnPartitionResult partition in topic.ResultsByPartition)
            {
                if (partition.PartitionErrorCode is not (ErrorCode.None or ErrorCode.OperationNotAttempted))
                {
                    return (new TopicPartition(topic.Name, partition.PartitionIndex), partition.PartitionErrorCode);
                }
            }
        }

        return null;
    }

    private void ThrowIfFailed(ErrorCode error)
    {
        if (error != ErrorCode.None)
        {
            throw new RedriveException(IsLost(error)
                ? "another process sends the same dead letters back, or a transaction took too long; what was committed stays, the rest is left for the next run"
                : $"transactional id {transactionalId}: {error.Message()}");
        }
    }

    private Task<PeerAnswer<TResponse>> AskAsync<TResponse>(ApiKey key, short minVersion, short maxVersion, IRequest<TResponse> request, Func<TResponse, ErrorCode> errorOf)
        where TResponse : class, IWireMessage<TResponse> =>
        cluster.AskCoordinatorAsync(transactionalId, new PeerRequest<TResponse>(key, minVersion, maxVersion, _ => request, ClusterClient.RequestTimeout), errorOf);
}
