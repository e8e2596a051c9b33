namespace Compat.Coordination.Transactions;

/// <summary>The progress of comparing a loaded producer with the partitions.</summary>
internal enum SearchStatus
{
    /// <summary>Nothing is left to compare.</summary>
    Done,

    /// <summary>The producer's next request starts the search.</summary>
    Due,

    /// <summary>The producer's requests wait.</summary>
    Running,

    /// <summary>Some partitions were unreachable. The next InitProducerId searches again.</summary>
    Partial,
}
