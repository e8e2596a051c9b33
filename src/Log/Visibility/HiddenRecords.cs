namespace Compat.Log;

/// <summary>The offset up to which records are due, and the first batch that is not. Immutable, so that readers see a consistent state.</summary>
/// <param name="Offset">All records before it are due.</param>
/// <param name="Timestamp">The maximum timestamp of the batch at that offset, ms since 1970; null if there is no batch yet.</param>
/// <param name="Cuts">The log's truncation count at that time.</param>
internal sealed record HiddenRecords(long Offset, long? Timestamp, int Cuts)
{
    /// <summary>Whether this state is still valid when records up to <paramref name="dueMs"/> are due.</summary>
    public bool HoldsAt(long dueMs, long highWatermark) => Timestamp is { } timestamp ? timestamp > dueMs : Offset >= highWatermark;
}
