using Compat.Brokers.Cluster;
using Compat.Brokers.Requests;
using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>DescribeProducers: lists the idempotent and transactional producers in a partition's state (KIP-664).</summary>
internal sealed class DescribeProducersHandler(PartitionLookup partitions)
    : ApiHandler<DescribeProducersRequest, DescribeProducersResponse>(DescribeProducersRequest.UpToV0)
{
    public override ValueTask<DescribeProducersResponse?> HandleAsync(DescribeProducersRequest request, RequestContext context)
    {
        var response = new DescribeProducersResponse();
        foreach (DescribeProducersRequest.TopicRequest topic in request.Topics)
        {
            response.Topics.Add(new()
            {
                Name = topic.Name,
                Partitions = [.. topic.PartitionIndexes.Select(index => Describe(topic.Name, index))],
            });
        }

        return new(response);
    }

    private DescribeProducersResponse.PartitionResponse Describe(string topic, int index)
    {
        Partition? partition = null;
        // Followers respond too, so that the replicas of a partition can be compared.
        ErrorCode code = TopicName.IsValid(topic) ? partitions.FindReplica(topic, index, out partition) : ErrorCode.InvalidTopicException;
        return new()
        {
            PartitionIndex = index,
            ErrorCode = code,
            ErrorMessage = code == ErrorCode.None ? null : ErrorCodes.Message(code),
            ActiveProducers = code == ErrorCode.None ? [.. partition!.Log.ActiveProducers().Select(Describe)] : [],
        };
    }

    private static DescribeProducersResponse.ProducerState Describe(ProducerDescription producer) => new()
    {
        ProducerId = producer.ProducerId,
        ProducerEpoch = producer.ProducerEpoch,
        LastSequence = producer.LastSequence,
        LastTimestamp = producer.LastTimestamp,
        CoordinatorEpoch = producer.CoordinatorEpoch,
        CurrentTxnStartOffset = producer.TransactionStartOffset,
        DeletedSequence = producer.DeletedSequence,
    };
}
