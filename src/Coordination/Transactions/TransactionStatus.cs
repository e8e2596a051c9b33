namespace Compat.Coordination.Transactions;

/// <summary>The status of a transactional id. Records store the numbers, and the admin APIs show the names.</summary>
internal enum TransactionStatus : sbyte
{
    /// <summary>The producer has its id and epoch, and no transaction yet.</summary>
    Empty = 0,

    /// <summary>A transaction is open.</summary>
    Ongoing = 1,

    /// <summary>The transaction is committed, and its markers are being written.</summary>
    PrepareCommit = 2,

    /// <summary>The transaction is aborted, and its markers are being written.</summary>
    PrepareAbort = 3,

    /// <summary>The last transaction was committed.</summary>
    CompleteCommit = 4,

    /// <summary>The last transaction was aborted.</summary>
    CompleteAbort = 5,

    /// <summary>A transient state of Kafka's coordinator that is never logged. Only filters name it.</summary>
    Dead = 6,

    /// <summary>Like <see cref="Dead"/>.</summary>
    PrepareEpochFence = 7,
}
