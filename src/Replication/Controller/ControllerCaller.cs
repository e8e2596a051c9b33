namespace Compat.Replication.Controller;

/// <summary>What some decisions need to know about the sender of a request.</summary>
/// <param name="Requester">The sender's principal, for delegation tokens.</param>
/// <param name="ConnectionId">The connection of a broker's heartbeat; null for this process.</param>
/// <param name="Quota">Decides whether the sender may create or delete a number of partitions; null for no limit.</param>
public sealed record ControllerCaller(Requester Requester = default, long? ConnectionId = null, Func<int, bool>? Quota = null);
