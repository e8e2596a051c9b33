namespace Compat.Log;

/// <summary>The offset up to which a reader may see a log.</summary>
public enum FetchIsolation
{
    /// <summary>All appended records, for followers and for replaying a local log.</summary>
    LogEnd,

    /// <summary>Committed records: <c>read_uncommitted</c>.</summary>
    HighWatermark,

    /// <summary>Committed records below the last stable offset: <c>read_committed</c>.</summary>
    TransactionCommitted,
}
