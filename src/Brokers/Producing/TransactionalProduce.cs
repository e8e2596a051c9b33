using System.Collections.Immutable;
using Compat.Brokers.Cluster;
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

    private static readonly ImmutableDictionary<TopicPartition, ErrorCode> NoErrors = ImmutableDictionary<TopicPartition, ErrorCode>.Empty;

    /// <summary>Opens the partitions that a request writes to.</summary>
    /// <returns>The errors of those that cannot be written to.</returns>
    public async ValueTask<IReadOnlyDictionary<TopicPartition, ErrorCode>> EnterAsync(ProduceRequest request, short version)
    {
        List<(Partition Partition, ReadOnlyMemory<byte> Batch)> writes = Transactional(request, version);
        if (writes.Count == 0)
        {
            return NoErrors;
        }

        RecordBatchHeader first = RecordBatchHeader.Read(writes[0].Batch.Span);
        if (writes.Exists(write => RecordBatchHeader.Read(write.Batch.Span) is var other && (other.ProducerId, other.ProducerEpoch) != (first.ProducerId, first.ProducerEpoch)))
        {
            return writes.ToDictionary(write => write.Partition.TopicPartition, _ => ErrorCode.InvalidProducerIdMapping);
        }

        TransactionClient client = version >= AddingVersion ? TransactionClient.AddsByWriting
            : version >= AbortableVersion ? TransactionClient.KnowsAbortable
            : TransactionClient.Old;
        IReadOnlyDictionary<TopicPartition, ErrorCode> errors = await gate.EnterAsync(
            request.TransactionalId!, first.ProducerId, first.ProducerEpoch, [.. writes.Select(write => write.Partition)], client);
        return errors.Count == 0 ? errors : Refuse(writes, errors, client);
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

    private static Dictionary<TopicPartition, ErrorCode> Refuse(
        List<(Partition Partition, ReadOnlyMemory<byte> Batch)> writes, IReadOnlyDictionary<TopicPartition, ErrorCode> errors, TransactionClient client)
    {
        var refused = new Dictionary<TopicPartition, ErrorCode>();
        foreach ((Partition partition, ReadOnlyMemory<byte> batch) in writes)
        {
            if (errors.TryGetValue(partition.TopicPartition, out ErrorCode error))
            {
                ErrorCode answered = ToProducer(error, client);
                partition.NoteRefused(batch.Span, answered);
                refused[partition.TopicPartition] = answered;
            }
        }

        return refused;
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
