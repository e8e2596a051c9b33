using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Clients.Tests.LostResponses;

/// <summary>The parts of the workloads, in their order.</summary>
internal enum Stage
{
    Start,

    /// <summary>The client has written or read its first records.</summary>
    Running,
    Abort,
    PeerJoins,
    PeerLeaves,
    End,
}

/// <summary>The request that a fault hits: the first one of its API, from a stage on, that meets the condition.</summary>
internal sealed record Target(ApiKey Api, string? Label = null, Stage From = Stage.Start)
{
    private const int JoinEpoch = 0;
    private const int All = TableCluster.Partitions;

    public static Target LaterProduce { get; } = new(ApiKey.Produce, "later", Stage.Running);

    public static Target AbortedProduce { get; } = new(ApiKey.Produce, "aborted", Stage.Abort);

    public static Target Abort { get; } = new(ApiKey.EndTxn, "abort", Stage.Abort);

    public static Target GroupLookup { get; } = new Target(ApiKey.FindCoordinator, "group")
        .WithRequest<FindCoordinatorRequest>(request => request.KeyType == 0);

    public static Target EpochCheck { get; } = new(ApiKey.OffsetForLeaderEpoch, From: Stage.Running);

    public static Target ThrottledFetch { get; } = new Target(ApiKey.Fetch, "throttled", Stage.Running)
        .WithResponse<FetchResponse>(response => response.ThrottleTimeMs > 0);

    public static Target FetchWithAborts { get; } = new Target(ApiKey.Fetch, "aborts")
        .WithResponse<FetchResponse>(response => response.Responses.SelectMany(topic => topic.Partitions).Any(each => each.AbortedTransactions?.Count > 1));

    /// <summary>A partition has committed offsets, but returns no record. Version 4 does not get the empty batch either.</summary>
    public static Target EmptyFetch { get; } = new Target(ApiKey.Fetch, "empty")
        .WithResponse<FetchResponse>(response => response.Responses.SelectMany(topic => topic.Partitions)
            .Any(each => each.LastStableOffset > 0 && each.Records.Size <= RecordBatch.HeaderSize));

    public static Target LaterFetch { get; } = new(ApiKey.Fetch, "later", Stage.Running);

    public static Target RestartJoin { get; } = new(ApiKey.JoinGroup, "restart", Stage.Running);

    public static Target RestartSync { get; } = new(ApiKey.SyncGroup, "restart", Stage.Running);

    public static Target RebalanceNotice { get; } = new Target(ApiKey.Heartbeat, "rebalance", Stage.PeerJoins)
        .WithResponse<HeartbeatResponse>(response => response.ErrorCode == ErrorCode.RebalanceInProgress);

    public static Target Rejoin { get; } = new(ApiKey.JoinGroup, "again", Stage.PeerJoins);

    public static Target Resync { get; } = new(ApiKey.SyncGroup, "again", Stage.PeerJoins);

    public static Target CanceledJoin { get; } = new Target(ApiKey.JoinGroup, "canceled", Stage.End)
        .WithResponse<JoinGroupResponse>(response => response.ErrorCode == ErrorCode.UnknownMemberId);

    public static Target Leave { get; } = new(ApiKey.LeaveGroup, From: Stage.End);

    public static Target ConsumerJoin { get; } = new(ApiKey.ConsumerGroupHeartbeat, "join");

    public static Target ConsumerConfirmation { get; } = new Target(ApiKey.ConsumerGroupHeartbeat, "confirmation")
        .WithRequest<ConsumerGroupHeartbeatRequest>(request => OwnedIn(request) == All);

    public static Target ConsumerIdle { get; } = new Target(ApiKey.ConsumerGroupHeartbeat, "idle")
        .WithRequest<ConsumerGroupHeartbeatRequest>(request => request.MemberEpoch > JoinEpoch && OwnedIn(request) is null);

    public static Target ConsumerRevocation { get; } = new Target(ApiKey.ConsumerGroupHeartbeat, "revocation", Stage.PeerJoins)
        .WithResponse<ConsumerGroupHeartbeatResponse>(response => AssignedIn(response) < All);

    public static Target ConsumerRelease { get; } = new Target(ApiKey.ConsumerGroupHeartbeat, "release", Stage.PeerJoins)
        .WithRequest<ConsumerGroupHeartbeatRequest>(request => OwnedIn(request) < All);

    public static Target ConsumerGrant { get; } = new Target(ApiKey.ConsumerGroupHeartbeat, "grant", Stage.PeerLeaves)
        .WithResponse<ConsumerGroupHeartbeatResponse>(response => AssignedIn(response) == All);

    public static Target ConsumerReturn { get; } = new(ApiKey.ConsumerGroupHeartbeat, "return", Stage.PeerJoins);

    public static Target ConsumerLeave { get; } = new Target(ApiKey.ConsumerGroupHeartbeat, "leave", Stage.End)
        .WithRequest<ConsumerGroupHeartbeatRequest>(request => request.MemberEpoch < JoinEpoch);

    public static Target ShareJoin { get; } = new(ApiKey.ShareGroupHeartbeat, "join");

    public static Target ShareIdle { get; } = new Target(ApiKey.ShareGroupHeartbeat, "idle")
        .WithRequest<ShareGroupHeartbeatRequest>(request => request.MemberEpoch > JoinEpoch);

    public static Target ShareRevocation { get; } = new Target(ApiKey.ShareGroupHeartbeat, "revocation", Stage.PeerJoins)
        .WithResponse<ShareGroupHeartbeatResponse>(response => AssignedIn(response) < All);

    public static Target ShareGrant { get; } = new Target(ApiKey.ShareGroupHeartbeat, "grant", Stage.PeerLeaves)
        .WithResponse<ShareGroupHeartbeatResponse>(response => AssignedIn(response) == All);

    public static Target ShareLeave { get; } = new Target(ApiKey.ShareGroupHeartbeat, "leave", Stage.End)
        .WithRequest<ShareGroupHeartbeatRequest>(request => request.MemberEpoch < JoinEpoch);

    public static Target ShareDelivery { get; } = new Target(ApiKey.ShareFetch, "records")
        .WithResponse<ShareFetchResponse>(response => response.Responses.SelectMany(topic => topic.Partitions).Any(each => each.AcquiredRecords.Count > 0));

    public static Target ShareAcceptance { get; } = new Target(ApiKey.ShareFetch, "acknowledgements")
        .WithRequest<ShareFetchRequest>(request => request.Topics.SelectMany(topic => topic.Partitions).Any(each => each.AcknowledgementBatches.Count > 0));

    public static Target ShareClose { get; } = new(ApiKey.ShareAcknowledge, From: Stage.End);

    public string Name => Label is null ? $"{Api}" : $"{Api}.{Label}";

    /// <summary>Whether only the response identifies it. A fault can then hit only the response.</summary>
    public bool NeedsResponse { get; private init; }

    public Func<ProxiedExchange, bool> Condition { get; private init; } = _ => true;

    public static implicit operator Target(ApiKey api) => new(api);

    private static int? OwnedIn(ConsumerGroupHeartbeatRequest request) => request.TopicPartitions?.Sum(topic => topic.Partitions.Count);

    private static int? AssignedIn(ConsumerGroupHeartbeatResponse response) => response.Assignment?.TopicPartitions.Sum(topic => topic.Partitions.Count);

    private static int? AssignedIn(ShareGroupHeartbeatResponse response) => response.Assignment?.TopicPartitions.Sum(topic => topic.Partitions.Count);

    private Target WithRequest<T>(Func<T, bool> condition)
        where T : IWireMessage<T> => this with { Condition = exchange => condition(exchange.Request<T>()) };

    private Target WithResponse<T>(Func<T, bool> condition)
        where T : IWireMessage<T> => this with { Condition = exchange => condition(exchange.Response<T>()), NeedsResponse = true };
}
