using Compat.Brokers.Cluster;
using Compat.Brokers.Requests;
using Compat.Log;
using Compat.Log.Checkpoints;
using Compat.Log.Configuration;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// DeleteRecords: advances the log start offset (KIP-107); -1 means the high watermark. Readers lose the records immediately, and
/// the disk space is freed by whole segments. The response waits until every replica that is live or may lead next has stored the new offset.
/// </summary>
internal sealed class DeleteRecordsHandler(PartitionLookup partitions)
    : ApiHandler<DeleteRecordsRequest, DeleteRecordsResponse>(DeleteRecordsRequest.UpToV2)
{
    public override async ValueTask<DeleteRecordsResponse?> HandleAsync(DeleteRecordsRequest request, RequestContext context)
    {
        TimeSpan timeout = TimeSpan.FromMilliseconds(Math.Max(request.TimeoutMs, 0));
        var response = new DeleteRecordsResponse();

        List<Deletion> deletions = [];
        foreach (DeleteRecordsRequest.DeleteRecordsTopic topic in request.Topics)
        {
            response.Topics.Add(new() { Name = topic.Name, Partitions = topic.Partitions.ConvertAll(partition => Start(topic.Name, partition, deletions)) });
        }

        // All deletions start before the first is awaited, because they share a checkpoint and the request's timeout.
        HashSet<PartitionLog> failed = await StartOffsets.StoreAsync(deletions.ConvertAll(deletion => deletion.Partition.Log)).WaitAsync(context.ConnectionClosed);
        await Task.WhenAll(deletions.ConvertAll(deletion => FinishAsync(deletion, !failed.Contains(deletion.Partition.Log), timeout, context.ConnectionClosed)));
        return response;
    }

    private DeleteRecordsResponse.DeleteRecordsPartitionResult Start(string topic, DeleteRecordsRequest.DeleteRecordsPartition wanted, List<Deletion> deletions)
    {
        var result = new DeleteRecordsResponse.DeleteRecordsPartitionResult { PartitionIndex = wanted.PartitionIndex, LowWatermark = -1 };
        result.ErrorCode = partitions.Find(topic, wanted.PartitionIndex, out Partition? partition);
        if (partition is null)
        {
            return result;
        }

        (result.ErrorCode, long start) = Delete(partition, wanted.Offset);
        if (result.ErrorCode == ErrorCode.None)
        {
            deletions.Add(new Deletion(partition, start, result));
        }

        return result;
    }

    private static async Task FinishAsync(Deletion deletion, bool isStored, TimeSpan timeout, CancellationToken cancellation)
    {
        (Partition partition, long start, DeleteRecordsResponse.DeleteRecordsPartitionResult result) = deletion;
        result.ErrorCode = isStored ? await partition.WaitUntilDeletedAsync(start, timeout, cancellation) : ErrorCode.KafkaStorageError;
        result.LowWatermark = result.ErrorCode == ErrorCode.None ? start : -1;
    }

    private static (ErrorCode Code, long Start) Delete(Partition partition, long offset)
    {
        if (TopicName.IsInternal(partition.TopicPartition.Topic))
        {
            return (ErrorCode.InvalidTopicException, -1);
        }

        // In a topic that is only compacted, records are removed only by newer records with the same key.
        LogConfig config = partition.Log.Config;
        return config.CleanupCompact && !config.CleanupDelete ? (ErrorCode.PolicyViolation, -1) : partition.DeleteRecordsBefore(offset);
    }

    private sealed record Deletion(Partition Partition, long Start, DeleteRecordsResponse.DeleteRecordsPartitionResult Result);
}
