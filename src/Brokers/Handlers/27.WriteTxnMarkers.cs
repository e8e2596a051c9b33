using Compat.Brokers.Producing;
using Compat.Brokers.Requests;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// WriteTxnMarkers: ends transactions in partitions that this broker leads, for a transaction coordinator, which may be a
/// Kafka broker of the same cluster, or for an administrator (kafka-transactions.sh abort). Answered when the markers are
/// committed. v2 names the version of the transaction protocol (KIP-1228).
/// </summary>
internal sealed class WriteTxnMarkersHandler(TransactionEndings endings)
    : ApiHandler<WriteTxnMarkersRequest, WriteTxnMarkersResponse>(WriteTxnMarkersRequest.UpToV2)
{
    public override async ValueTask<WriteTxnMarkersResponse?> HandleAsync(WriteTxnMarkersRequest request, RequestContext context)
    {
        // All are appended before one is waited for: the time is that of the request.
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

        // Kafka's coordinator reads one result a producer.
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
