using Compat.Log.Segments;

namespace Compat.Log.Cleaning;

/// <summary>What to do with a batch, decided before its records are read.</summary>
/// <param name="DropsRecords">All its records are dropped.</param>
/// <param name="KeepsEmpty">The batch is retained even without records, because its header is still needed.</param>
/// <param name="IsObsoleteMarker">The batch is a marker whose transaction has no batches left, so it gets a delete horizon.</param>
/// <param name="Aborted">The transaction that it aborts, which must stay in the transaction index.</param>
internal readonly record struct RetentionDecision(
    bool DropsRecords, bool KeepsEmpty, bool IsObsoleteMarker, AbortedTransaction? Aborted);
