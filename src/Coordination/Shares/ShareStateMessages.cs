using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Shares;

/// <summary>Converts share coordinator calls to and from the requests between brokers.</summary>
public static class ShareStateMessages
{
    /// <summary>The calls of an InitializeShareGroupState request.</summary>
    public static IEnumerable<ShareStateStart> CallsOf(InitializeShareGroupStateRequest request) =>
        from topic in request.Topics
        from partition in topic.Partitions
        select new ShareStateStart(new(request.GroupId, topic.TopicId, partition.Partition), partition.StateEpoch, partition.StartOffset);

    /// <summary>The calls of a ReadShareGroupState request.</summary>
    public static IEnumerable<ShareStateRead> CallsOf(ReadShareGroupStateRequest request) =>
        from topic in request.Topics
        from partition in topic.Partitions
        select new ShareStateRead(new(request.GroupId, topic.TopicId, partition.Partition), partition.LeaderEpoch);

    /// <summary>The calls of a WriteShareGroupState request.</summary>
    public static IEnumerable<ShareStateWrite> CallsOf(WriteShareGroupStateRequest request) =>
        from topic in request.Topics
        from partition in topic.Partitions
        select new ShareStateWrite(
            new(request.GroupId, topic.TopicId, partition.Partition),
            partition.StateEpoch,
            partition.LeaderEpoch,
            partition.StartOffset,
            partition.DeliveryCompleteCount,
            [.. partition.StateBatches.Select(batch => new DeliveredBatch(batch.FirstOffset, batch.LastOffset, (DeliveryState)batch.DeliveryState, batch.DeliveryCount))]);

    /// <summary>The calls of a ReadShareGroupStateSummary request.</summary>
    public static IEnumerable<ShareStateCall> CallsOf(ReadShareGroupStateSummaryRequest request) =>
        from topic in request.Topics
        from partition in topic.Partitions
        select new ShareStateCall(new SharePartitionId(request.GroupId, topic.TopicId, partition.Partition));

    /// <summary>The calls of a DeleteShareGroupState request.</summary>
    public static IEnumerable<ShareStateCall> CallsOf(DeleteShareGroupStateRequest request) =>
        from topic in request.Topics
        from partition in topic.Partitions
        select new ShareStateCall(new SharePartitionId(request.GroupId, topic.TopicId, partition.Partition));

    /// <summary>Calls about one group as a request.</summary>
    internal static InitializeShareGroupStateRequest ToRequest(List<ShareStateStart> calls) => new()
    {
        GroupId = calls[0].Id.GroupId,
        Topics = ByTopic(calls, (topicId, ofTopic) => new InitializeShareGroupStateRequest.InitializeStateData
        {
            TopicId = topicId,
            Partitions = ofTopic.ConvertAll(call => new InitializeShareGroupStateRequest.PartitionData { Partition = call.Id.Partition, StateEpoch = call.StateEpoch, StartOffset = call.StartOffset }),
        }),
    };

    /// <summary>Calls about one group as a request.</summary>
    internal static ReadShareGroupStateRequest ToRequest(List<ShareStateRead> calls) => new()
    {
        GroupId = calls[0].Id.GroupId,
        Topics = ByTopic(calls, (topicId, ofTopic) => new ReadShareGroupStateRequest.ReadStateData
        {
            TopicId = topicId,
            Partitions = ofTopic.ConvertAll(call => new ReadShareGroupStateRequest.PartitionData { Partition = call.Id.Partition, LeaderEpoch = call.LeaderEpoch }),
        }),
    };

    /// <summary>Calls about one group as a request.</summary>
    internal static WriteShareGroupStateRequest ToRequest(List<ShareStateWrite> calls) => new()
    {
        GroupId = calls[0].Id.GroupId,
        Topics = ByTopic(calls, (topicId, ofTopic) => new WriteShareGroupStateRequest.WriteStateData
        {
            TopicId = topicId,
            Partitions = ofTopic.ConvertAll(call => new WriteShareGroupStateRequest.PartitionData
            {
                Partition = call.Id.Partition,
                StateEpoch = call.StateEpoch,
                LeaderEpoch = call.LeaderEpoch,
                StartOffset = call.StartOffset,
                DeliveryCompleteCount = call.DeliveryCompleteCount,
                StateBatches =
                [
                    .. call.Batches.Select(batch => new WriteShareGroupStateRequest.StateBatch
                    {
                        FirstOffset = batch.FirstOffset, LastOffset = batch.LastOffset, DeliveryState = (sbyte)batch.State, DeliveryCount = batch.DeliveryCount,
                    }),
                ],
            }),
        }),
    };

    /// <summary>Calls about one group as a request for summaries.</summary>
    internal static ReadShareGroupStateSummaryRequest ToSummaryRequest(List<ShareStateCall> calls) => new()
    {
        GroupId = calls[0].Id.GroupId,
        Topics = ByTopic(calls, (topicId, ofTopic) => new ReadShareGroupStateSummaryRequest.ReadStateSummaryData
        {
            TopicId = topicId,
            Partitions = ofTopic.ConvertAll(call => new ReadShareGroupStateSummaryRequest.PartitionData { Partition = call.Id.Partition }),
        }),
    };

    /// <summary>Calls about one group as a request for deletion.</summary>
    internal static DeleteShareGroupStateRequest ToDeleteRequest(List<ShareStateCall> calls) => new()
    {
        GroupId = calls[0].Id.GroupId,
        Topics = ByTopic(calls, (topicId, ofTopic) => new DeleteShareGroupStateRequest.DeleteStateData
        {
            TopicId = topicId,
            Partitions = ofTopic.ConvertAll(call => new DeleteShareGroupStateRequest.PartitionData { Partition = call.Id.Partition }),
        }),
    };

    /// <summary>The result for each partition of a response.</summary>
    internal static IEnumerable<PartitionStateResult> ResultsOf(InitializeShareGroupStateResponse response) =>
        from topic in response.Results
        from partition in topic.Partitions
        select new PartitionStateResult(topic.TopicId, partition.Partition, new ShareStateResult { ErrorCode = partition.ErrorCode, ErrorMessage = partition.ErrorMessage });

    /// <summary>The result for each partition of a response.</summary>
    internal static IEnumerable<PartitionStateResult> ResultsOf(ReadShareGroupStateResponse response) =>
        from topic in response.Results
        from partition in topic.Partitions
        select new PartitionStateResult(topic.TopicId, partition.Partition, new ShareStateResult
        {
            ErrorCode = partition.ErrorCode,
            ErrorMessage = partition.ErrorMessage,
            StateEpoch = partition.StateEpoch,
            StartOffset = partition.StartOffset,
            ReachedEpoch = partition.ReachedEpoch,
            Batches = [.. partition.StateBatches.Select(batch => new DeliveredBatch(batch.FirstOffset, batch.LastOffset, (DeliveryState)batch.DeliveryState, batch.DeliveryCount))],
        });

    /// <summary>The result for each partition of a response.</summary>
    internal static IEnumerable<PartitionStateResult> ResultsOf(WriteShareGroupStateResponse response) =>
        from topic in response.Results
        from partition in topic.Partitions
        select new PartitionStateResult(topic.TopicId, partition.Partition, new ShareStateResult { ErrorCode = partition.ErrorCode, ErrorMessage = partition.ErrorMessage });

    /// <summary>The result for each partition of a response.</summary>
    internal static IEnumerable<PartitionStateResult> ResultsOf(ReadShareGroupStateSummaryResponse response) =>
        from topic in response.Results
        from partition in topic.Partitions
        select new PartitionStateResult(topic.TopicId, partition.Partition, new ShareStateResult
        {
            ErrorCode = partition.ErrorCode,
            ErrorMessage = partition.ErrorMessage,
            StateEpoch = partition.StateEpoch,
            LeaderEpoch = partition.LeaderEpoch,
            StartOffset = partition.StartOffset,
            DeliveryCompleteCount = partition.DeliveryCompleteCount,
        });

    /// <summary>The result for each partition of a response.</summary>
    internal static IEnumerable<PartitionStateResult> ResultsOf(DeleteShareGroupStateResponse response) =>
        from topic in response.Results
        from partition in topic.Partitions
        select new PartitionStateResult(topic.TopicId, partition.Partition, new ShareStateResult { ErrorCode = partition.ErrorCode, ErrorMessage = partition.ErrorMessage });

    private static List<TTopic> ByTopic<TCall, TTopic>(List<TCall> calls, Func<Uuid, List<TCall>, TTopic> create)
        where TCall : ShareStateCall =>
        [.. calls.GroupBy(call => call.Id.TopicId).Select(topic => create(topic.Key, [.. topic]))];
}

/// <summary>One partition's part of a share coordinator's response.</summary>
internal sealed record PartitionStateResult(Uuid TopicId, int Partition, ShareStateResult Answer);
