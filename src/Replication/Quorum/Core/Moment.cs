namespace Compat.Replication.Quorum.Core;

/// <summary>The current time, as the quorum sees it.</summary>
/// <param name="ElapsedMs">Milliseconds of a monotonic clock that pauses while this node writes its vote. All timeouts use it.</param>
/// <param name="UnixMs">Unix milliseconds, for records and reports.</param>
internal readonly record struct Moment(long ElapsedMs, long UnixMs);
