using Compat.Brokers.Cluster;
using Compat.Brokers.Requests;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Producing;

/// <summary>Prepares the partitions of a transactional Produce before its records are appended.</summary>
internal sealed class TransactionalProduce(PartitionLookup partitions, TransactionGate gate)
{
    private const short FirstWithTopicIds = 13;
    private const short AddingVersion = 12;
    private const short AbortableVersion = 11;

    /// <summary>Opens the partitions that a request writes to.</summary>
    /// <returns>The result for each partition that this broker led when the request began.</returns>
    public async ValueTask<Dictionary<Partition, ErrorCode>> EnterAsync(ProduceRequest request, RequestContext context)
    {
        short version = context.ApiVersion;
        List<(Partition Partition, ReadOnlyMemory<byte> Batch)> writes = Transactional(request, version);
        if (writes.Count == 0)
        {
            return [];
        }

        RecordBatchHeader first = RecordBatchHeader.Read(writes[0].Batch.Span);
        if (writes.Exists(write => RecordBatchHeader.Read(write.Batch.Span) is var other && (other.ProducerId, other.ProducerEpoch) != (first.ProducerId, first.ProducerEpoch)))
        {
            return ResultsOf(writes, ErrorCode.InvalidProducerIdMapping);
        }

        Dictionary<Partition, ErrorCode> results = ResultsOf(writes, ErrorCode.None);
        TransactionClient client = TransactionGate.ClientOf(context, AddingVersion, AbortableVersion);
        IReadOnlyDictionary<TopicPartition, ErrorCode> errors = await gate.EnterAsync(
            request.TransactionalId!, first.ProducerId, first.ProducerEpoch, results.Keys, client);
        foreach ((Partition partition, _) in writes)
        {
            if (errors.TryGetValue(partition.TopicPartition, out ErrorCode error))
            {
                results[partition] = ToProducer(error, client);
            }
        }

        return results;
    }

    /// <summary>The transactional batches for partitions that this broker leads.</summary>
    private List<(Partition Partition, ReadOnlyMemory<byte> Batch)> Transactional(ProduceRequest request, short version)
    {
        var writes = new List<(Partition Partition, ReadOnlyMemory<byte> Batch)>();
        foreach (ProduceRequest.TopicProduceData topic in request.TopicData)
        {
            foreach (ProduceRequest.PartitionProduceData data in topic.PartitionData)
            {
                ErrorCode found = version >= FirstWithTopicIds
                    ? partitions.Find(topic.TopicId, data.Index, out Partition? partition)
                    : partitions.Find(topic.Name, data.Index, out partition);
                ReadOnlyMemory<byte> records = data.Records.Memory;
                if (found == ErrorCode.None && records.Length >= RecordBatch.HeaderSize && RecordBatchHeader.Read(records.Span).IsTransactional)
                {
                    writes.Add((partition!, records));
                }
            }
        }

        return writes;
    }

    private static Dictionary<Partition, ErrorCode> ResultsOf(List<(Partition Partition, ReadOnlyMemory<byte> Batch)> writes, ErrorCode result)
    {
        var results = new Dictionary<Partition, ErrorCode>(writes.Count);
        foreach ((Partition partition, _) in writes)
        {
            results[partition] = result;
        }

        return results;
    }

    /// <summary>Maps transient errors to one that makes every client resend the batch to the same leader.</summary>
    private static ErrorCode ToProducer(ErrorCode error, TransactionClient client) => error switch
    {
        ErrorCode.NetworkException or ErrorCode.CoordinatorLoadInProgress or ErrorCode.CoordinatorNotAvailable or ErrorCode.NotCoordinator
            => ErrorCode.NotEnoughReplicas,
        ErrorCode.ConcurrentTransactions when client != TransactionClient.AddsByWriting => ErrorCode.NotEnoughReplicas,
        _ => error,
    };
}
