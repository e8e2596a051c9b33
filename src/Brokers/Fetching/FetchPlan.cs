using Compat.Log;

namespace Compat.Brokers.Fetching;

/// <summary>A broker that fetches as a follower.</summary>
/// <param name="BrokerId">Its node.id.</param>
/// <param name="BrokerEpoch">The epoch of its registration (KIP-903); -1 if the request has none.</param>
/// <param name="ConnectionId">The connection it fetches over.</param>
internal readonly record struct FetchingReplica(int BrokerId, long BrokerEpoch, long ConnectionId);

/// <summary>The parameters of a Fetch.</summary>
/// <param name="Targets">The partitions to read, in order.</param>
/// <param name="Isolation">The offset at which reading ends.</param>
/// <param name="MinBytes">The number of bytes that completes the fetch before its timeout.</param>
/// <param name="MaxBytes">The size limit of the response. The first batch may exceed it.</param>
/// <param name="ApiVersion">The version of the request.</param>
internal sealed record FetchPlan(IReadOnlyList<FetchTarget> Targets, FetchIsolation Isolation, int MinBytes, int MaxBytes, short ApiVersion)
{
    private const short FirstWithRack = 11;

    /// <summary>The broker that fetches as a follower; null for clients.</summary>
    public FetchingReplica? Replica { get; init; }

    /// <summary>The client's rack; empty if the request has none.</summary>
    public string ClientRack { get; init; } = "";

    /// <summary>Whether a follower may serve the fetch. That needs a client that supports preferred read replicas (KIP-392).</summary>
    public bool MayReadFollowers => Replica is null && ApiVersion >= FirstWithRack;
}
