using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Faults;

/// <summary>The responses of faults that fail a whole request.</summary>
internal static class FaultResponses
{
    /// <summary>The APIs that support such a response.</summary>
    public static IReadOnlyList<ApiKey> Apis { get; } =
    [
        ApiKey.Produce, ApiKey.Fetch, ApiKey.ListOffsets, ApiKey.OffsetCommit, ApiKey.OffsetFetch, ApiKey.FindCoordinator, ApiKey.JoinGroup, ApiKey.Heartbeat,
        ApiKey.LeaveGroup, ApiKey.SyncGroup, ApiKey.CreateTopics, ApiKey.DeleteTopics, ApiKey.InitProducerId, ApiKey.AddPartitionsToTxn, ApiKey.AddOffsetsToTxn,
        ApiKey.EndTxn, ApiKey.TxnOffsetCommit, ApiKey.ConsumerGroupHeartbeat, ApiKey.ShareGroupHeartbeat, ApiKey.ShareFetch, ApiKey.ShareAcknowledge,
        ApiKey.StreamsGroupHeartbeat,
    ];

    /// <summary>Whether requests of an API can be answered with an error.</summary>
    public static bool Exist(ApiKey? api) => api is { } key && Apis.Contains(key);

    /// <summary>The response; null for a request that gets none.</summary>
    public static object? To(object request, short version, ErrorCode error) => request switch
    {
        ProduceRequest { Acks: 0 } => null,

        // Clients act on the errors of partitions. A fetch that names none gets a session error, and its client names them in the next one.
        FetchRequest { Topics.Count: > 0 } fetch => fetch.AddErrors(new(), error),

        // Faults have no message. In these responses that is an empty string.
        CreateTopicsRequest or FindCoordinatorRequest => ((IRequest)request).ErrorResponse(version, error, ""),
        _ => ((IRequest)request).ErrorResponse(version, error),
    };
}
