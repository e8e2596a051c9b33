namespace Compat.Log;

/// <summary>The result of a ListOffsets lookup.</summary>
/// <param name="Timestamp">The record's timestamp, ms; -1 if only the offset was requested.</param>
/// <param name="Offset">The record's offset.</param>
/// <param name="LeaderEpoch">The leader epoch of its batch, -1 when it is not known.</param>
public readonly record struct OffsetByTimestamp(long Timestamp, long Offset, int LeaderEpoch);
