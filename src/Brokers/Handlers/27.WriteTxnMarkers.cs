using Compat.Brokers.Producing;
using Compat.Brokers.Requests;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// WriteTxnMarkers: appends transaction markers to partitions that this broker leads, and responds when they are committed. The
/// sender is a transaction coordinator, possibly an Apache Kafka broker, or kafka-transactions.sh abort. v2 adds the transaction
/// version (KIP-1228).
/// </summary>
internal sealed class WriteTxnMarkersHandler(TransactionEndings endings)
    : ApiHandler<WriteTxnMarkersRequest, WriteTxnMarkersResponse>(WriteTxnMarkersRequest.UpToV2)
{
    public override async ValueTask<WriteTxnMarkersResponse?> HandleAsync(WriteTxnMarkersRequest request, RequestContext context)
    {
        // All appends start before the first is awaited, so that their waits overlap.
        List<Ending> ending =
        [
            .. from marker in request.Markers
               let end = new TransactionEnd(
                   marker.ProducerId, marker.ProducerEpoch, marker.CoordinatorEpoch, marker.TransactionResult, marker.TransactionVersion)
               from topic in marker.Topics
               from partition in topic.PartitionIndexes
               select new Ending(marker.ProducerId, topic.Name, partition, endings.AppendAsync(new TopicPartition(topic.Name, partition), end, context.ConnectionClosed)),
        ];
        var response = new WriteTxnMarkersResponse();

        // Kafka's coordinator expects one result per producer.
        foreach (IGrouping<long, Ending> producer in ending.GroupBy(each => each.ProducerId))
        {
            var result = new WriteTxnMarkersResponse.WritableTxnMarkerResult { ProducerId = producer.Key };
            response.Markers.Add(result);
            foreach (IGrouping<string, Ending> topic in producer.GroupBy(each => each.Topic))
            {
                result.Topics.Add(new() { Name = topic.Key });
                foreach (Ending each in topic)
                {
                    result.Topics[^1].Partitions.Add(new() { PartitionIndex = each.Partition, ErrorCode = await each.Outcome });
                }
            }
        }

        return response;
    }

    private sealed record Ending(long ProducerId, string Topic, int Partition, Task<ErrorCode> Outcome);
}
