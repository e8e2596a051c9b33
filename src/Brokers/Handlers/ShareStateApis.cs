using Compat.Brokers.Requests;
using Compat.Coordination.Shares;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>The APIs by which brokers pass the state of share partitions to the share coordinator (KIP-932).</summary>
internal static class ShareStateApis
{
    /// <summary>Creates the handlers, in the order of their keys.</summary>
    public static ApiHandler[] Create(ShareCoordinator coordinator) =>
    [
        // A group coordinator creates the state of partitions that a share group is about to read.
        InitializeShareGroupStateRequest.UpToV0.Serve((request, _) => FillAsync(
            request.AddErrors(new(), ErrorCode.None),
            response => response.Results.SelectMany(topic => topic.Partitions),
            ShareStateMessages.CallsOf(request).Select(coordinator.StartAsync),
            (result, answer) => (result.ErrorCode, result.ErrorMessage) = (answer.ErrorCode, answer.ErrorMessage))),

        // A new partition leader loads the state, which fences earlier leaders.
        ReadShareGroupStateRequest.UpToV0.Serve((request, _) => FillAsync(
            request.AddErrors(new(), ErrorCode.None),
            response => response.Results.SelectMany(topic => topic.Partitions),
            ShareStateMessages.CallsOf(request).Select(coordinator.ReadAsync),
            Fill)),

        // A partition leader stores the group's progress. v1 counts the finished records after the start offset.
        WriteShareGroupStateRequest.UpToV1.Serve((request, _) => FillAsync(
            request.AddErrors(new(), ErrorCode.None),
            response => response.Results.SelectMany(topic => topic.Partitions),
            ShareStateMessages.CallsOf(request).Select(coordinator.WriteAsync),
            (result, answer) => (result.ErrorCode, result.ErrorMessage) = (answer.ErrorCode, answer.ErrorMessage))),
        DeleteShareGroupStateRequest.UpToV0.Serve((request, _) => FillAsync(
            request.AddErrors(new(), ErrorCode.None),
            response => response.Results.SelectMany(topic => topic.Partitions),
            ShareStateMessages.CallsOf(request).Select(coordinator.DeleteAsync),
            (result, answer) => (result.ErrorCode, result.ErrorMessage) = (answer.ErrorCode, answer.ErrorMessage))),

        // Reads the progress for display, without fencing. v1 counts the finished records after the start offset.
        ReadShareGroupStateSummaryRequest.UpToV1.Serve((request, _) => FillAsync(
            request.AddErrors(new(), ErrorCode.None),
            response => response.Results.SelectMany(topic => topic.Partitions),
            ShareStateMessages.CallsOf(request).Select(coordinator.SummarizeAsync),
            Fill)),
    ];

    /// <summary>Fills a response that mirrors its request with the coordinator's results, which are in the same order.</summary>
    private static async ValueTask<TResponse> FillAsync<TResponse, TResult>(
        TResponse response, Func<TResponse, IEnumerable<TResult>> resultsOf, IEnumerable<ValueTask<ShareStateResult>> calls, Action<TResult, ShareStateResult> fill)
    {
        // All calls start before the first is awaited, because the partitions may belong to different shards.
        List<ValueTask<ShareStateResult>> started = [.. calls];
        int next = 0;
        foreach (TResult result in resultsOf(response))
        {
            fill(result, await started[next++].ConfigureAwait(false));
        }

        return response;
    }

    private static void Fill(ReadShareGroupStateResponse.PartitionResult result, ShareStateResult answer)
    {
        (result.ErrorCode, result.ErrorMessage) = (answer.ErrorCode, answer.ErrorMessage);
        result.StateEpoch = answer.StateEpoch;
        result.StartOffset = answer.StartOffset;
        result.ReachedEpoch = answer.ReachedEpoch;
        result.StateBatches.AddRange(answer.Batches.Select(batch => new ReadShareGroupStateResponse.StateBatch
        {
            FirstOffset = batch.FirstOffset,
            LastOffset = batch.LastOffset,
            DeliveryState = (sbyte)batch.State,
            DeliveryCount = batch.DeliveryCount,
        }));
    }

    private static void Fill(ReadShareGroupStateSummaryResponse.PartitionResult result, ShareStateResult answer)
    {
        (result.ErrorCode, result.ErrorMessage) = (answer.ErrorCode, answer.ErrorMessage);
        result.StateEpoch = answer.StateEpoch;
        result.LeaderEpoch = answer.LeaderEpoch;
        result.StartOffset = answer.StartOffset;
        result.DeliveryCompleteCount = answer.DeliveryCompleteCount;
    }
}
