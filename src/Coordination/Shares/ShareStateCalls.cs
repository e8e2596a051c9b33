namespace Compat.Coordination.Shares;

/// <summary>A call to the share coordinator. A summary and a deletion need nothing more.</summary>
/// <param name="Id">The share partition.</param>
public record ShareStateCall(SharePartitionId Id);

/// <summary>Initializes the state of a share partition, or resets it to another offset.</summary>
/// <param name="Id">The share partition.</param>
/// <param name="StateEpoch">A reset raises it.</param>
/// <param name="StartOffset">The start offset; -1 leaves it to the group's settings.</param>
public sealed record ShareStateStart(SharePartitionId Id, int StateEpoch, long StartOffset) : ShareStateCall(Id);

/// <summary>Asks for the state of a share partition.</summary>
/// <param name="Id">The share partition.</param>
/// <param name="LeaderEpoch">The partition's leader epoch. The read fences earlier leaders.</param>
public sealed record ShareStateRead(SharePartitionId Id, int LeaderEpoch) : ShareStateCall(Id);

/// <summary>Changes the state of a share partition.</summary>
/// <param name="Id">The share partition.</param>
/// <param name="StateEpoch">The epoch that the leader has read.</param>
/// <param name="LeaderEpoch">The leader epoch of the partition.</param>
/// <param name="StartOffset">All records before it are finished.</param>
/// <param name="DeliveryCompleteCount">The number of finished records from the start offset on; -1 if the leader does not report it.</param>
/// <param name="Batches">The records whose state has changed.</param>
public sealed record ShareStateWrite(
    SharePartitionId Id, int StateEpoch, int LeaderEpoch, long StartOffset, int DeliveryCompleteCount, IReadOnlyList<DeliveredBatch> Batches) : ShareStateCall(Id);
