using Compat.Replication.Metadata;

namespace Compat.Brokers.Fetching;

/// <summary>What the read of an idle partition depends on, apart from the partition. If it changes, the session reads all its partitions.</summary>
/// <param name="ConnectionId">The request's connection.</param>
/// <param name="ApiVersion">The request's version.</param>
/// <param name="IsolationLevel">The request's isolation level.</param>
/// <param name="Replica">The follower; null for clients.</param>
/// <param name="ClientRack">The client's rack.</param>
/// <param name="Cluster">The brokers, with their epochs and racks.</param>
internal readonly record struct FetchConditions(
    long ConnectionId, short ApiVersion, sbyte IsolationLevel, FetchingReplica? Replica, string ClientRack, ClusterImage Cluster);
