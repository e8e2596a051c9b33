using Compat.Brokers.Cluster;
using Compat.Brokers.Requests;
using Compat.Log.Configuration;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// DeleteRecords: advances the log start offset (KIP-107); -1 means the high watermark. Readers lose the records immediately, and
/// the disk space is freed by whole segments. The response waits until all live replicas have advanced too.
/// </summary>
internal sealed class DeleteRecordsHandler(PartitionLookup partitions)
    : ApiHandler<DeleteRecordsRequest, DeleteRecordsResponse>(DeleteRecordsRequest.UpToV2)
{
    public override async ValueTask<DeleteRecordsResponse?> HandleAsync(DeleteRecordsRequest request, RequestContext context)
    {
        TimeSpan timeout = TimeSpan.FromMilliseconds(Math.Max(request.TimeoutMs, 0));
        var response = new DeleteRecordsResponse();

        // All deletions start before the first is awaited, because the timeout is that of the whole request.
        var deleting = request.Topics.ConvertAll(topic => Task.WhenAll(topic.Partitions.ConvertAll(partition => DeleteAsync(topic.Name, partition, timeout, context.ConnectionClosed))));
        for (int i = 0; i < deleting.Count; i++)
        {
            response.Topics.Add(new() { Name = request.Topics[i].Name, Partitions = [.. await deleting[i]] });
        }

        return response;
    }

    private async Task<DeleteRecordsResponse.DeleteRecordsPartitionResult> DeleteAsync(
        string topic, DeleteRecordsRequest.DeleteRecordsPartition wanted, TimeSpan timeout, CancellationToken cancellation)
    {
        var result = new DeleteRecordsResponse.DeleteRecordsPartitionResult { PartitionIndex = wanted.PartitionIndex, LowWatermark = -1 };
        result.ErrorCode = partitions.Find(topic, wanted.PartitionIndex, out Partition? partition);
        if (partition is null)
        {
            return result;
        }

        (result.ErrorCode, long start) = Delete(partition, wanted.Offset);
        if (result.ErrorCode == ErrorCode.None && partition.LowWatermark < start)
        {
            result.ErrorCode = await partition.WaitUntilDeletedAsync(start, timeout, cancellation);
        }

        result.LowWatermark = result.ErrorCode == ErrorCode.None ? partition.LowWatermark : -1;
        return result;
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
}
