using Compat.Brokers.Cluster;
using Compat.Brokers.Producing;
using Compat.Brokers.Requests;
using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>The private APIs of <c>compat save</c> and <c>compat restore</c> for a cluster of several processes.</summary>
internal static class BackupApis
{
    // Less than a client's default request.timeout.ms.
    private static TimeSpan Patience => TimeSpan.FromSeconds(25);

    /// <summary>Creates the handlers, in the order of their keys.</summary>
    public static ApiHandler[] Create(BackupHold hold, PartitionLookup partitions) =>
    [
        HoldForBackupRequest.UpToV0.Serve((request, _) => hold.HoldAsync(request)),
        LoadBatchesRequest.UpToV0.Serve(async (request, context) =>
            new LoadBatchesResponse { ErrorCode = await LoadAsync(request, partitions, context.ConnectionClosed) }),
    ];

    private static async Task<ErrorCode> LoadAsync(LoadBatchesRequest request, PartitionLookup partitions, CancellationToken cancellation)
    {
        // A restore first tries its right with an empty request. An error would show as this client's problem in the console.
        if (request.Topic.Length == 0 && request.Batches.IsEmpty)
        {
            return ErrorCode.None;
        }

        if (TopicName.IsInternal(request.Topic))
        {
            return ErrorCode.InvalidTopicException;
        }

        ErrorCode error = partitions.Find(request.Topic, request.Partition, out Partition? partition);
        if (error != ErrorCode.None)
        {
            return error;
        }

        if (!request.Batches.IsEmpty)
        {
            AppendResult result = partition!.AppendRestored(request.Batches.ToArray(), request.EndOffset);
            error = result.ErrorCode == ErrorCode.None
                ? await partition.WaitUntilCommittedAsync(result.LastOffset + 1, result.LeaderEpoch, Patience, cancellation)
                : result.ErrorCode;
        }

        if (error != ErrorCode.None || request.StartOffset <= 0)
        {
            return error;
        }

        (error, _) = partition!.DeleteRecordsBefore(request.StartOffset);
        return error == ErrorCode.None ? await partition.WaitUntilDeletedAsync(request.StartOffset, Patience, cancellation) : error;
    }
}
